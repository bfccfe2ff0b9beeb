package io.miniredis.it.fuzzers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.miniredis.cluster.bus.BusService;
import io.miniredis.cluster.bus.TcpBus;
import io.miniredis.cluster.raft.RaftCodec;
import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterMetadata;
import io.miniredis.server.cluster.topology.ConfigVersion;
import io.miniredis.server.cluster.topology.GroupInfo;
import io.miniredis.server.cluster.topology.SlotSet;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/**
 * The cluster bus. A stranger sends each input as raw bytes, which must reach no handler. Then a
 * member sends it as a message of Raft and as gossip, which must be decoded or refused.
 *
 * <p>No node acts on the messages: it trusts its members, and would connect to any address in them.
 */
final class BusTarget extends Target {

  private static final String REFUSED = "refused";

  private final NodeAddress address = freeAddress();
  private final AtomicInteger handled = new AtomicInteger();
  private final TcpBus node;
  private final TcpBus member;

  BusTarget() {
    Config config = new Config();
    config.put(Settings.CLUSTER_SECRET, "secret");
    try {
      node = new TcpBus(config, address);
      member = new TcpBus(config, freeAddress());
      node.serve(BusService.RAFT, message -> handle(message, BusTarget::recodeRaft));
      node.start(message -> handle(message, BusTarget::recodeGossip));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    node.endQuarantine();
  }

  private static NodeAddress freeAddress() {
    return new NodeAddress("127.0.0.1", FreePorts.next(), FreePorts.next());
  }

  private static byte[] recodeRaft(byte[] message) {
    return RaftCodec.encode(RaftCodec.decode(message));
  }

  private static byte[] recodeGossip(byte[] message) {
    return new WireWriter().value(ClusterMetadata.read(new WireReader(message))::write).toBytes();
  }

  /** A runtime exception is a refusal. What was accepted must be readable when it is passed on. */
  private CompletableFuture<byte[]> handle(byte[] message, UnaryOperator<byte[]> recode) {
    handled.incrementAndGet();
    byte[] passedOn;
    try {
      passedOn = recode.apply(message);
    } catch (RuntimeException e) {
      passedOn = null;
    }
    return CompletableFuture.completedFuture(
        passedOn == null ? REFUSED.getBytes(ISO_8859_1) : recode.apply(passedOn));
  }

  @Override
  boolean isText() {
    return false;
  }

  @Override
  List<String> seeds() {
    String greeting = frame(0, "mini-redis-bus/1 NODE 127.0.0.1:7000@17000 nonce");
    var users = new ConfigVersion("group", 1, 2);
    NodeAddress leader = new NodeAddress("127.0.0.1", 7000, 17000);
    var group = new GroupInfo("group", 1, 1, SlotSet.range(5, 900), leader, List.of(leader), users);
    var gossip = new ClusterMetadata(Map.of("group", group), Set.of("id"), Map.of("new", "old"), 1);
    var entries =
        AppendEntriesRequest.newBuilder()
            .setGroupId("group")
            .setServerId("127.0.0.1:7000")
            .setPeerId("127.0.0.1:7001")
            .setTerm(2)
            .setPrevLogTerm(1)
            .setPrevLogIndex(5)
            .setCommittedIndex(4)
            .addEntries(EntryMeta.newBuilder().setTerm(2).setType(EntryType.ENTRY_TYPE_DATA));
    return List.of(
        greeting,
        greeting + frame(0, "p".repeat(32)) + frame(1, "request"),
        new String(new WireWriter().value(gossip::write).toBytes(), ISO_8859_1),
        new String(RaftCodec.encode(entries.build()), ISO_8859_1));
  }

  private static String frame(long id, String payload) {
    ByteBuffer header = ByteBuffer.allocate(Integer.BYTES + Long.BYTES);
    return new String(header.putInt(payload.length()).putLong(id).array(), ISO_8859_1) + payload;
  }

  @Override
  void run(String input) {
    handled.set(0);
    sendAsStranger(input);
    if (handled.get() > 0) {
      throw new Finding("a stranger's message has reached a handler");
    }
    for (BusService service : List.of(BusService.RAFT, BusService.NODE)) {
      CompletableFuture<byte[]> response = new CompletableFuture<>();
      member.send(
          address, service, input.getBytes(ISO_8859_1), TimeUnit.HOURS.toMillis(1), response);
      Throwable failure = response.handle((bytes, error) -> error).join();
      if (failure != null) {
        throw new Finding("a message for " + service + " has failed: " + failure);
      }
    }
  }

  private void sendAsStranger(String bytes) {
    TestClient stranger = new TestClient(address.busPort()).timeout(Duration.ZERO);
    try {
      stranger.writeRaw(bytes);
      stranger.endOutput();
      stranger.readToEnd();
    } catch (UncheckedIOException closedByNode) {
      // as it should be
    } finally {
      stranger.reset();
    }
  }

  @Override
  public void close() {
    member.close();
    node.close();
  }
}
