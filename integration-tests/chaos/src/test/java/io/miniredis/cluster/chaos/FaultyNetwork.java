package io.miniredis.cluster.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import io.miniredis.cluster.bus.BusService;
import io.miniredis.cluster.raft.RaftCodec;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.testkit.TcpProxy;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Proxies in front of the bus ports, which cut a node off from the others but not from clients. */
final class FaultyNetwork implements Closeable {
  static final int MTU = 1400;

  private record Frame(long id, byte[] payload) {
    static Frame read(DataInputStream in) throws IOException {
      byte[] payload = new byte[in.readInt()];
      long id = in.readLong();
      in.readFully(payload);
      return new Frame(id, payload);
    }

    void write(Socket to) throws IOException {
      synchronized (to) {
        to.getOutputStream()
            .write(
                ByteBuffer.allocate(12 + payload.length)
                    .putInt(payload.length)
                    .putLong(id)
                    .put(payload)
                    .array());
      }
    }
  }

  private record Route(
      NodeAddress sender,
      NodeAddress receiver,
      boolean carriesRaftRequests,
      boolean carriesRaftResponses) {}

  private final List<TcpProxy> proxies = new ArrayList<>();
  private volatile NodeAddress isolated;
  private volatile boolean forging;
  private NodeAddress withWrongMtu;
  private volatile Set<NodeAddress> resetLink = Set.of();
  private final Map<Socket, Route> connections = new ConcurrentHashMap<>();

  /** Forwards the announced bus port of a node to the port that it listens on. */
  void proxy(NodeAddress node, int realPort) {
    proxies.add(new TcpProxy(node.busPort(), realPort, (from, to) -> connect(from, to, node)));
  }

  /** Holds back all frames from and to a node. As with TCP, they arrive late after the cut. */
  synchronized void isolate(NodeAddress node) {
    isolated = node;
    notifyAll();
  }

  /** Also acknowledges a leader's entries, so that its replies leave without a commit. */
  synchronized void isolateAndAcknowledge(NodeAddress leader) {
    // On a busy machine, loading these classes takes longer than the leader waits for an answer.
    RaftCodec.decode(acknowledgement(0));

    forging = true;
    isolated = leader;
    notifyAll();
  }

  /** Holds back the large frames of a node, and so all that follow them on their connections. */
  synchronized void dropLargePackets(NodeAddress sender) {
    withWrongMtu = sender;
  }

  /** Closes the connections between two nodes, and all new ones. */
  void reset(NodeAddress one, NodeAddress other) throws IOException {
    resetLink = Set.of(one, other);
    for (var connection : connections.entrySet()) {
      if (isReset(connection.getValue())) {
        connection.getKey().close();
      }
    }
  }

  private boolean isReset(Route route) {
    return resetLink.containsAll(List.of(route.sender, route.receiver));
  }

  private synchronized void awaitMtu(Frame frame, Route route) throws InterruptedException {
    while (frame.payload.length > MTU && route.sender.equals(withWrongMtu)) {
      wait();
    }
  }

  synchronized void heal() {
    withWrongMtu = null;
    resetLink = Set.of();
    isolated = null;
    forging = false;
    notifyAll();
  }

  private TcpProxy.Directions connect(Socket accepted, Socket target, NodeAddress receiver)
      throws IOException {
    Frame greeting = Frame.read(new DataInputStream(accepted.getInputStream()));
    greeting.write(target);
    String[] words = new String(greeting.payload, UTF_8).split(" ");
    NodeAddress sender = NodeAddress.parse(words[2]);
    BusService service = BusService.valueOf(words[1]);
    boolean raft = service == BusService.RAFT || service == BusService.HEARTBEAT;
    return new TcpProxy.Directions(
        () -> forward(accepted, target, new Route(sender, receiver, raft, false)),
        () -> forward(target, accepted, new Route(receiver, sender, false, raft)));
  }

  private void forward(Socket from, Socket to, Route route)
      throws IOException, InterruptedException {
    DataInputStream in = new DataInputStream(new BufferedInputStream(from.getInputStream()));
    connections.put(from, route);
    try {
      while (!isReset(route)) {
        Frame frame = Frame.read(in);
        if (!forge(frame, from, route)) {
          awaitHealing(route);
          awaitMtu(frame, route);
          frame.write(to);
        }
      }
    } finally {
      connections.remove(from);
      awaitHealing(route); // a close does not cross the cut either
    }
  }

  /** Real acknowledgements pass beside the forged ones, since the leader takes them in order. */
  private synchronized void awaitHealing(Route route) throws InterruptedException {
    while (!(forging && route.sender.equals(isolated) && route.carriesRaftRequests)
        && !(forging && route.receiver.equals(isolated) && route.carriesRaftResponses)
        && (route.sender.equals(isolated) || route.receiver.equals(isolated))) {
      wait(); // a long cut holds hundreds of threads
    }
  }

  private boolean forge(Frame frame, Socket leader, Route route) throws IOException {
    if (!forging || !route.sender.equals(isolated) || !route.carriesRaftRequests || frame.id == 0) {
      return false;
    }
    if (frame.payload.length > 0 // a follower's keepalive is empty
        && RaftCodec.decode(frame.payload) instanceof AppendEntriesRequest request) {
      new Frame(frame.id, acknowledgement(request.getTerm())).write(leader);
    }
    return true;
  }

  private static byte[] acknowledgement(long term) {
    return RaftCodec.encode(
        AppendEntriesResponse.newBuilder().setTerm(term).setSuccess(true).build());
  }

  @Override
  public void close() {
    proxies.forEach(TcpProxy::close);
  }
}
