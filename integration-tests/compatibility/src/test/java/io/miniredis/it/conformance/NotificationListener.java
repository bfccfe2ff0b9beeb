package io.miniredis.it.conformance;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Runs cases on a server and returns their keyspace notifications. Ignores the replies. */
final class NotificationListener implements AutoCloseable {
  /** All classes of events, without E, which would repeat them. */
  private static final String CLASSES = "KAnmoc";

  /**
   * Case files that close the listener's connection, have no room for it, use random keys, or read
   * and compare other classes of events themselves.
   */
  private static final Set<String> LEFT_OUT =
      Set.of(
          "connection/limits",
          "hash/subkey-notifications",
          "pubsub/subscriber",
          "server/maxmemory",
          "server/shutdown");

  private static final String END = "the-end-of-a-case";

  private final ComparedServer server;
  private final RawConnection subscriber;

  NotificationListener(TestServer server) throws IOException {
    this.server = new ComparedServer(server);
    subscriber = new RawConnection(server.port());
    subscriber.call("PSUBSCRIBE", "__key*__:*");
    subscriber.call("SUBSCRIBE", END);
  }

  /** Whether the events of a case are compared: not if they depend on the moment of an expiry. */
  static boolean covers(Case test) {
    return test.isCompared()
        && !LEFT_OUT.contains(test.file())
        && test.steps().stream().noneMatch(step -> step.text().contains("DEBUG SLEEP"));
  }

  /** Returns the notifications during a case, in its oldest protocol: channel and message. */
  List<String> received(Case test) throws IOException {
    Map<String, String> settings = new HashMap<>(test.settings());
    settings.put("notify-keyspace-events", CLASSES);
    server.run(test, test.protocols().contains(2) ? 2 : 3, settings);
    server.publish(END);
    List<String> out = new ArrayList<>();
    while (true) {
      List<Reply> message = subscriber.read().reply().list();
      if (message.get(0).string().equals("message")) {
        return out;
      }
      out.add(
          ArgumentSplitter.quote(message.get(2).string())
              + " "
              + ArgumentSplitter.quote(message.get(3).string()));
    }
  }

  @Override
  public void close() throws IOException {
    subscriber.close();
    server.close();
  }
}
