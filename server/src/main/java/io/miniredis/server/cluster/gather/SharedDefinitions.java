package io.miniredis.server.cluster.gather;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.control.Sequence;
import io.miniredis.server.cluster.gossip.ClusterView;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.cluster.group.ReplicatedKeyspace;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.cluster.rpc.LongRequests;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.Topology;
import io.miniredis.server.engine.Extensions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the definitions of extensions, such as search indexes, the same on all shards.
 *
 * <p>The shard that has slot 0 is their <em>home</em>: every change runs there first. Each other
 * shard compares a digest with the home's, and turns the difference into commands in its own log.
 * It does so after each change, once per second, and when a query finds that it is behind. So a
 * shard that is new or was down needs no history. A shard also catches up before it takes over slot
 * 0.
 */
public final class SharedDefinitions {
  public static final int HOME_SLOT = 0;

  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ClusterView view;
  private final GroupMember member;
  private final LongRequests requests;
  private final ControlLoop loop;
  private final ReplicatedKeyspace keyspace;
  private final Extensions extensions;
  private final Runnable catchUpSoon;
  private volatile Digest digest = new Digest(0, 0);
  private final Sequence catchUps;
  private long triedNanos;

  private record Digest(long version, long value) {}

  public SharedDefinitions(
      ClusterView view,
      GroupMember member,
      LongRequests requests,
      ControlLoop loop,
      ReplicatedKeyspace keyspace,
      Extensions extensions) {
    this.view = view;
    this.member = member;
    this.requests = requests;
    this.loop = loop;
    this.keyspace = keyspace;
    this.extensions = extensions;
    catchUps = new Sequence(loop);
    catchUpSoon = loop.coalescing(this::catchUp);
    triedNanos = loop.nanos();
    requests.handleAsync(ClusterRpc.Request.DEFINITIONS, in -> export(in.number()));
    requests.handleAsync(
        ClusterRpc.Request.CATCH_UP,
        in ->
            catchUp()
                .thenCompose(done ->
                    in.flag()
                        ? Futures.withoutResult(loop.adopt(extensions.rebuilt()))
                        : Futures.done())
                .thenApply(done -> new byte[0]));
  }

  /** Whether this shard owns slot 0, and is not about to hand it over. */
  boolean isHome() {
    return view.state().serves(HOME_SLOT);
  }

  /**
   * Returns a hash of the cluster-wide definitions, such as search indexes, that does not depend on
   * their order. It may wait for locks.
   */
  long digest() {
    if (digest.version != extensions.version()) {
      member.exclusively(() ->
          digest =
              new Digest(
                  extensions.version(),
                  extensions.definitions().keySet().stream()
                      .mapToLong(SharedDefinitions::hash)
                      .sum()));
    }
    return digest.value;
  }

  private CompletableFuture<Long> currentDigest() {
    Digest last = digest;
    return last.version == extensions.version()
        ? CompletableFuture.completedFuture(last.value)
        : loop.computeExclusively(this::digest);
  }

  /**
   * Hashes a definition (the words of a command such as FT.CREATE) identically on all nodes. The
   * server's usual hash function has a different seed in each process.
   */
  private static long hash(List<String> definition) {
    return UUID.nameUUIDFromBytes(encode(List.of(definition))).getLeastSignificantBits();
  }

  /**
   * Completes with the committed definitions, such as search indexes, encoded for another shard.
   * The result is empty if their hash equals {@code known}, the hash that the other shard has.
   */
  private CompletableFuture<byte[]> export(long known) {
    if (member.serving() == null || !view.state().group.slots().contains(HOME_SLOT)) {
      throw RequestRunner.NOT_READY;
    }
    WireWriter out = new WireWriter();
    Runnable list =
        () -> out.list(extensions.definitions().keySet(), words -> out.list(words, out::text));
    return currentDigest()
        .thenCompose(own -> own == known ? Futures.done() : member.commit(list))
        .thenApply(done -> out.toBytes());
  }

  /**
   * Updates this shard's definitions, such as search indexes, to match those of the shard with slot
   * 0. Fails if this node is not the leader, or that shard does not answer.
   */
  public CompletableFuture<Void> catchUp() {
    return catchUps.run(this::fetch);
  }

  private CompletableFuture<Void> fetch() {
    Topology topology = view.topology();
    GroupInfo home = topology.owner(HOME_SLOT);
    if (home == null || home.equals(topology.own())) {
      return Futures.done();
    }
    return currentDigest()
        .thenCompose(own ->
            loop.adopt(
                requests.send(
                    home.leader(), ClusterRpc.Request.DEFINITIONS, out -> out.number(own))))
        .thenCompose(response -> {
          WireReader in = new WireReader(response);
          return in.isAtEnd()
              ? Futures.done()
              : member.commit(() -> adopt(new LinkedHashSet<>(in.list(() -> in.list(in::text)))));
        });
  }

  private void adopt(Set<List<String>> wanted) {
    if (view.state().group.slots().contains(HOME_SLOT)) {
      // This shard has taken over slot 0 meanwhile, so its own definitions are now authoritative.
      return;
    }
    // The commands that remove unwanted definitions, in reverse order of their creation.
    Deque<List<String>> removals = new ArrayDeque<>();
    extensions
        .definitions()
        .forEach((definition, state) -> {
          if (!wanted.contains(definition)) {
            removals.push(state.removal(definition));
          }
        });
    keyspace.execute(encode(new LinkedHashSet<>(removals)));
    wanted.removeAll(extensions.definitions().keySet());
    keyspace.execute(encode(wanted));
  }

  private static byte[] encode(Collection<List<String>> commands) {
    ReplyWriter out = new ReplyWriter();
    for (List<String> words : commands) {
      out.array(words.size());
      words.forEach(word -> out.bulk(word.getBytes(StandardCharsets.ISO_8859_1)));
    }
    return out.toBytes();
  }

  public void tick() {
    if (loop.nanos() - triedNanos >= INTERVAL_NANOS && member.serving() != null && !isHome()) {
      triedNanos = loop.nanos();
      catchUpSoon.run();
    }
  }
}
