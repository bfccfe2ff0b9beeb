package io.miniredis.server.cluster.gather;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.LongRequests;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.GroupState;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.OtherGroups;
import io.miniredis.server.engine.client.GatherStep;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.memory.MemoryReservation;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.StableErrors;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.HashSlot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs a client's command on the leaders of all shards, and returns its reply. The work blocks, so
 * it must not run on an event loop.
 *
 * <p>Each shard's partial result names the slots that it covers and the digest of its {@link
 * SharedDefinitions}, such as search index schemas. The results are merged only if each slot is
 * covered exactly once and all digests are equal. Otherwise the query is retried for a few seconds,
 * just as a command with keys waits for an election, and then fails.
 */
public final class Coordinator implements OtherGroups {
  private static final long MAX_WAIT_MILLIS = 5000;
  private static final long RETRY_MILLIS = 20;
  private static final long MAX_RETRY_MILLIS = 200;

  private final ClusterView view;
  private final LongRequests requests;
  private final ControlLoop loop;
  private final RequestRunner runner;
  private final SharedDefinitions definitions;
  private final StrayKeys strayKeys;
  private final Config config;
  private final MemoryBudget memory;

  @SuppressWarnings("ArrayRecordComponent") // parts are never compared
  private record Part(SlotSet slots, long digest, byte[] reply) {}

  public Coordinator(
      ClusterView view,
      LongRequests requests,
      ControlLoop loop,
      RequestRunner runner,
      SharedDefinitions definitions,
      StrayKeys strayKeys,
      Config config,
      MemoryBudget memory) {
    this.view = view;
    this.requests = requests;
    this.loop = loop;
    this.runner = runner;
    this.definitions = definitions;
    this.strayKeys = strayKeys;
    this.config = config;
    this.memory = memory;
    requests.handleBlocking(
        ClusterRpc.Request.COORDINATE, in -> coordinate(in.flag(), ClientRequest.read(in)));
    requests.handleBlocking(ClusterRpc.Request.QUERY_PART, in -> part(ClientRequest.read(in)));
    requests.handleBlocking(ClusterRpc.Request.DEFINE, in -> defineHere(ClientRequest.read(in)));
    requests.handleBlocking(ClusterRpc.Request.DELETE_OWN, in -> deleteOwn(ClientRequest.read(in)));
  }

  @Override
  public boolean haveSlots() {
    return view.state().handoff != null || view.topology().hasOtherGroups();
  }

  @Override
  public Callable<byte[]> prepare(Plan plan, Call call) {
    ClientRequest request = ClientRequest.of(call);
    return () ->
        switch (plan) {
          case QUERY -> retrying(true, () -> onOwnLeader(true, request));
          case FORWARD -> retrying(false, () -> onOwnLeader(false, request));
          case DESCRIBE -> retrying(true, () -> atHome(request));
          case DEFINE -> define(request);
          case DELETE -> delete(request);
        };
  }

  /**
   * Runs a command that changes cluster-wide definitions, such as FT.CREATE, on the shard that owns
   * slot 0, and then makes the other shards copy them. A shard that does not answer copies them
   * later.
   */
  private byte[] define(ClientRequest request) {
    byte[] reply = retrying(false, () -> atHome(request));
    catchUpAll();
    return reply;
  }

  /**
   * Runs a command that changes cluster-wide definitions and also deletes keys, such as
   * FT.DROPINDEX DD. All shards must be reachable.
   */
  private byte[] delete(ClientRequest request) {
    // First checks that all shards answer, so that none deletes keys while another is down.
    retrying(true, () -> askAll(ClusterRpc.Request.CATCH_UP, out -> out.flag(false)));
    retrying(true, () -> askAll(ClusterRpc.Request.DELETE_OWN, request::write))
        .forEach(RequestRunner::checked);
    return define(request);
  }

  // ---- queries

  private byte[] onOwnLeader(boolean gathers, ClientRequest request) {
    GroupInfo own = view.topology().own();
    return RequestRunner.checked(
        own.leader().equals(view.self())
            ? coordinate(gathers, request)
            : await(
                own,
                send(
                    own,
                    ClusterRpc.Request.COORDINATE,
                    out -> out.flag(gathers).value(request::write))));
  }

  private byte[] coordinate(boolean gathers, ClientRequest request) {
    if (!gathers) {
      return runner.run(request, GatherStep.NONE);
    }
    try (MemoryReservation lease = memory.open(MemoryPurpose.WORKING)) {
      List<Part> parts = new ArrayList<>();
      for (byte[] response : askAll(ClusterRpc.Request.QUERY_PART, request::write)) {
        lease.growForCopy(2L * response.length);
        WireReader in = new WireReader(response);
        parts.add(new Part(SlotSet.read(in), in.number(), in.bytes()));
      }
      checkCoverage(parts);
      if (parts.stream().mapToLong(Part::digest).distinct().count() > 1) {
        askAll(ClusterRpc.Request.CATCH_UP, out -> out.flag(false));
        throw RequestRunner.NOT_READY;
      }
      parts.replaceAll(
          part -> new Part(part.slots, part.digest, content(RequestRunner.checked(part.reply))));
      return runner.run(request, new GatherStep.Merge(parts.stream().map(Part::reply).toList()));
    }
  }

  private void checkCoverage(List<Part> parts) {
    SlotSet covered = parts.stream().map(Part::slots).reduce(SlotSet.EMPTY, SlotSet::plus);
    SlotSet assigned = view.topology().assigned();
    if (!assigned.minus(covered).isEmpty()
        || parts.stream().mapToInt(part -> part.slots.size()).sum() != covered.size()) {
      throw RequestRunner.NOT_READY;
    }
    if (!covered.equals(SlotSet.ALL) && config.isOn(Settings.CLUSTER_REQUIRE_FULL_COVERAGE)) {
      throw CommandError.of("CLUSTERDOWN Hash slot not served");
    }
  }

  private static byte[] content(byte[] bulk) {
    int start = 0;
    while (bulk[start] != '\n') {
      start++;
    }
    return Arrays.copyOfRange(bulk, start + 1, bulk.length - 2);
  }

  /**
   * Runs this shard's part of a query that spans all shards. It leaves out the slots that are being
   * handed to another shard, because that shard may already serve them. The result is discarded if
   * this shard's slots changed while the query ran, even if they changed back.
   */
  private byte[] part(ClientRequest request) {
    long slotVersion = view.slotVersion();
    GroupState state = view.state();
    long digest = definitions.digest();
    SlotSet hidden = strayKeys.hiddenSlots(state);
    byte[] reply =
        runner.run(
            request,
            new GatherStep.Part(
                hidden.isEmpty() ? null : key -> hidden.contains(HashSlot.of(key))));
    if (slotVersion != view.slotVersion() || digest != definitions.digest()) {
      throw RequestRunner.NOT_READY;
    }
    return state.servedSlots().write(new WireWriter()).number(digest).bytes(reply).toBytes();
  }

  // ---- definitions

  private byte[] atHome(ClientRequest request) {
    GroupInfo home = view.topology().owner(SharedDefinitions.HOME_SLOT);
    if (home == null) {
      throw CommandError.of("CLUSTERDOWN Hash slot not served");
    }
    return RequestRunner.checked(
        await(home, send(home, ClusterRpc.Request.DEFINE, request::write)));
  }

  private byte[] defineHere(ClientRequest request) {
    if (!definitions.isHome()) {
      throw RequestRunner.NOT_READY;
    }
    byte[] reply = runner.run(request, GatherStep.NONE);
    if (!definitions.isHome()) {
      throw CommandError.of("CLUSTERDOWN Slot 0 has moved; " + StableErrors.OUTCOME_UNKNOWN);
    }
    return reply;
  }

  /**
   * Runs a command such as FT.DROPINDEX DD on this shard, to delete its keys. The shard with slot 0
   * skips this and runs the command last, in {@link #define}. The other shards copy its index
   * definitions, and would otherwise drop the index without deleting their keys.
   */
  private byte[] deleteOwn(ClientRequest request) {
    if (view.state().group.slots().contains(SharedDefinitions.HOME_SLOT)) {
      return SharedReplies.OK;
    }
    loop.await(definitions::catchUp);
    return runner.run(request, GatherStep.NONE);
  }

  /**
   * Makes all shards copy the search index definitions from the shard with slot 0, and waits until
   * they have built the indexes.
   */
  private void catchUpAll() {
    List<CompletableFuture<byte[]>> responses =
        view.topology().groups().stream()
            .map(group -> send(group, ClusterRpc.Request.CATCH_UP, out -> out.flag(true)))
            .toList();
    responses.forEach(response -> response.exceptionally(failure -> new byte[0]).join());
  }

  // ---- requests

  /**
   * Sends a request to the leaders of all shards, and returns their responses. A shard without
   * slots need not answer, because it has keys only during CLUSTER SETSLOT.
   */
  private List<byte[]> askAll(ClusterRpc.Request request, Consumer<WireWriter> arguments) {
    Map<GroupInfo, CompletableFuture<byte[]>> pending = new LinkedHashMap<>();
    // Accounts for the memory of the responses that are held until the slowest shard has answered.
    MemoryReservation early = memory.open(MemoryPurpose.WORKING);
    try {
      for (GroupInfo group : view.topology().groups()) {
        pending.put(group, counted(send(group, request, arguments), early));
      }
      List<byte[]> responses = new ArrayList<>();
      pending.forEach((group, response) -> {
        if (!group.slots().isEmpty()
            || response.handle((bytes, failure) -> failure == null).join()) {
          responses.add(await(group, response));
        }
      });
      return responses;
    } finally {
      for (CompletableFuture<byte[]> response : pending.values()) {
        // This also releases responses that arrive late.
        var unused = response.whenComplete((bytes, failure) -> early.close());
      }
    }
  }

  private static CompletableFuture<byte[]> counted(
      CompletableFuture<byte[]> response, MemoryReservation lease) {
    return response.thenApply(bytes -> {
      lease.grow(HeapSize.ofBytes(bytes.length));
      return bytes;
    });
  }

  private CompletableFuture<byte[]> send(
      GroupInfo group, ClusterRpc.Request request, Consumer<WireWriter> arguments) {
    return view.topology().hasFailed(group.leader())
        ? CompletableFuture.failedFuture(new IOException("the master has failed"))
        : requests.send(group.leader(), request, arguments);
  }

  private static byte[] await(GroupInfo group, CompletableFuture<byte[]> response) {
    try {
      return response.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof CommandError error) {
        throw error;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw CommandError.of(
        "CLUSTERDOWN The shard of " + group.leader().endpoint() + " is unreachable");
  }

  /**
   * Runs work, and retries it while a shard is changing its master or its slots.
   *
   * @param idempotent whether work with an unknown outcome may be retried too
   */
  private <T> T retrying(boolean idempotent, Supplier<T> work) {
    long deadline =
        loop.nanos()
            + TimeUnit.MILLISECONDS.toNanos(
                Math.min(MAX_WAIT_MILLIS, config.number(Settings.CLUSTER_NODE_TIMEOUT)));
    for (int attempt = 0; ; attempt++) {
      try {
        return work.get();
      } catch (CommandError e) {
        String code = CommandError.codeOf(e.line());
        boolean passes = code.equals("TRYAGAIN") || (idempotent && code.equals("CLUSTERDOWN"));
        if (!passes || (attempt > 0 && loop.nanos() - deadline > 0) || hasFailedGroup()) {
          throw e;
        }
        long pause = Math.min(attempt * RETRY_MILLIS, MAX_RETRY_MILLIS);
        loop.await(() -> loop.delay(pause));
      }
    }
  }

  /** Whether all members of a shard with slots have failed, so that retrying is pointless. */
  private boolean hasFailedGroup() {
    Topology topology = view.topology();
    return topology.groups().stream()
        .anyMatch(group ->
            !group.slots().isEmpty() && group.members().stream().allMatch(topology::hasFailed));
  }
}
