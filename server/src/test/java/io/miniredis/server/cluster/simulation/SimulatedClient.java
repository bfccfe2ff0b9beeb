package io.miniredis.server.cluster.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.net.SimulatedTransport;
import io.miniredis.testkit.ReplyText;
import io.miniredis.testkit.TestClient;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to a node. Commands are space-separated words, and replies are {@link
 * ReplyText}. It has no timeout, so that a hanging command is detected.
 */
final class SimulatedClient implements SimulatedTransport.Peer {
  /** The placeholder for each reply that was lost because the connection closed. */
  static final String CLOSED = "closed";

  private record Request(
      List<String> commands, List<String> replies, Consumer<List<String>> onReplies) {}

  private final Simulation simulation;
  private final SimulatedNode node;
  private final SimulatedTransport.@Nullable Socket socket;
  private final Deque<Runnable> onTheWire = new ArrayDeque<>();
  private final Deque<Request> unanswered = new ArrayDeque<>();
  private final StringBuilder input = new StringBuilder();
  private boolean isOpen;

  /** Gets the messages of a subscription. */
  Consumer<String> onPush = reply -> {};

  SimulatedClient(Simulation simulation, SimulatedNode node) {
    this.simulation = simulation;
    this.node = node;
    isOpen = node.isRunning() && !simulation.network.blockedPorts.contains(node.address);
    socket = isOpen ? node.server().transport().connect(this) : null;
    if (isOpen) {
      node.clients.add(this);
    }
  }

  boolean isOpen() {
    return isOpen;
  }

  /** The oldest pipeline that lacks a reply; null if there is none. */
  @Nullable List<String> unanswered() {
    return unanswered.isEmpty() ? null : unanswered.element().commands;
  }

  /** Sends a pipeline. The callback runs later. */
  void send(List<String> commands, Consumer<List<String>> onReplies) {
    simulation.trace.add("client to", node.address, commands);
    unanswered.add(new Request(commands, new ArrayList<>(), onReplies));
    SimulatedTransport.Socket server = socket;
    if (server == null || !isOpen) {
      closed();
    } else {
      StringBuilder bytes = new StringBuilder();
      commands.forEach(command -> bytes.append(TestClient.encode(command.split(" "))));
      travel(() -> server.receive(bytes.toString().getBytes(ISO_8859_1)));
    }
  }

  /** Sends a pipeline. The result is empty until it has all replies. */
  List<String> begin(String... commands) {
    List<String> replies = new ArrayList<>();
    send(List.of(commands), replies::addAll);
    return replies;
  }

  /** Runs the simulation until all replies have arrived, and returns the last. */
  String call(String... commands) {
    List<String> replies = begin(commands);
    simulation.runUntil(node + " answers " + List.of(commands), () -> !replies.isEmpty());
    return replies.getLast();
  }

  void disconnect() {
    if (socket != null) {
      travel(socket::hangUp);
    }
  }

  /** Delivers data after a random delay but in order, as TCP does. */
  private void travel(Runnable arrival) {
    onTheWire.add(arrival);
    simulation.after(simulation.random.nextInt(2), () -> onTheWire.remove().run());
  }

  @Override
  public void received(byte[] bytes) {
    travel(() -> {
      input.append(new String(bytes, ISO_8859_1));
      for (int end = endOfReply(0); end >= 0; end = endOfReply(0)) {
        String reply = ReplyText.of(input.substring(0, end).getBytes(ISO_8859_1));
        input.delete(0, end);
        answer(reply);
      }
    });
  }

  /**
   * The index just after the RESP2 reply that begins at {@code from}; -1 if the reply is
   * incomplete.
   */
  private int endOfReply(int from) {
    int line = input.indexOf("\r\n", from);
    if (line < 0) {
      return -1;
    }
    char type = input.charAt(from);
    int count = type == '$' || type == '*' ? Integer.parseInt(input, from + 1, line, 10) : -1;
    int end = line + 2;
    if (type == '$' && count >= 0) {
      return end + count + 2 <= input.length() ? end + count + 2 : -1;
    }
    for (int i = 0; i < count && end >= 0; i++) {
      end = endOfReply(end);
    }
    return end;
  }

  private void answer(String reply) {
    Request request = unanswered.peek();
    if (request == null) {
      simulation.trace.add(node.address, "pushes", reply);
      onPush.accept(reply);
      return;
    }
    request.replies.add(reply);
    if (request.replies.size() == request.commands.size()) {
      unanswered.remove();
      simulation.trace.add(node.address, "answers", request.commands, "with", request.replies);
      request.onReplies.accept(request.replies);
    }
  }

  @Override
  public void closed() {
    node.clients.remove(this);
    travel(() -> {
      isOpen = false;
      while (!unanswered.isEmpty()) {
        answer(CLOSED);
      }
    });
  }
}
