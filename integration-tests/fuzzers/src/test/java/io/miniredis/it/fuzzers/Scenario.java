package io.miniredis.it.fuzzers;

import io.miniredis.testkit.TestClient;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Commands that depend on replies, on time, or on other clients.
 *
 * <ul>
 *   <li>{@code <id>} is the job that {@code Q.GET} has delivered last. {@code <delivery>} is the
 *       number of the last delivery of the job that a command names, or else of any job. No
 *       mutation could guess these 16 digits.
 *   <li>The line {@code elapse 5000} advances the clock by so many milliseconds.
 *   <li>After {@code c2:} to {@code c9:} comes a command of another client, which never reads. It
 *       stays blocked or subscribed until the end, and then drops its connection.
 * </ul>
 *
 * <p>All other commands are pipelined, and the connection is reset where the pipeline must end.
 */
final class Scenario {

  private static final String ID = "<id>";
  private static final String DELIVERY = "<delivery>";
  private static final Pattern JOB =
      Pattern.compile("\\[([^\\s\\[]++) (\\S++) \\S++ :\\d++ :(\\d++)");
  private static final Pattern CLIENT = Pattern.compile("c[2-9]:");
  private static final Pattern MILLIS = Pattern.compile("\\d{1,9}");

  /** Timers may be due every millisecond, and each costs time. */
  private static final long MAX_ELAPSED_MILLIS = 120_000;

  /**
   * Commands that would reach outside the server, stop it, or lock the fuzzer out. A script with a
   * loop cannot be killed once it has written, so {@link LuaTarget} has those. A million nils from
   * ARGETRANGE take seconds, but only with Jazzer's instrumentation.
   */
  private static final Pattern LEFT_OUT =
      Pattern.compile(
          "(?is)(SHUTDOWN|DEBUG|MIGRATE|REPLICAOF|SLAVEOF|FAILOVER|P?SYNC|REPLCONF|(BG)?SAVE"
              + "|BGREWRITEAOF|BACKUP|CLIENT (PAUSE|KILL)|ACL \\w+USER.*default"
              + "|CONFIG SET(?! (\\w+-max-[\\w-]+|notify-keyspace-events) \\S+$)"
              + "|ARGETRANGE \\S+ \\d{1,7} \\d{6,7}$"
              + "|(EVAL|SCRIPT|FUNCTION).*(while|repeat|for)).*");

  private final ServerTarget target;
  private final List<List<String>> pipeline = new ArrayList<>();
  private final List<String> replies = new ArrayList<>();
  private final Map<String, TestClient> others = new HashMap<>();
  private final Map<List<String>, String> deliveries = new HashMap<>(); // by key and ID
  private String lastId = "1";
  private String lastDelivery = "1";
  private long millisLeft = MAX_ELAPSED_MILLIS;

  private Scenario(ServerTarget target) {
    this.target = target;
  }

  /** Returns the replies to the first client. */
  static List<String> play(ServerTarget target, List<List<String>> lines) {
    Scenario scenario = new Scenario(target);
    try {
      boolean needsJobs =
          lines.stream().anyMatch(words -> words.contains(ID) || words.contains(DELIVERY));
      for (List<String> words : lines) {
        scenario.play(words);
        if (needsJobs && words.get(0).equalsIgnoreCase("Q.GET")) {
          scenario.flush();
        }
      }
      scenario.flush();
      return scenario.replies;
    } finally {
      scenario.others.values().forEach(TestClient::reset);
    }
  }

  private void play(List<String> words) {
    boolean isOthers = words.size() > 1 && CLIENT.matcher(words.get(0)).matches();
    List<String> command = filledIn(isOthers ? words.subList(1, words.size()) : words);
    if (LEFT_OUT.matcher(String.join(" ", command)).matches()) {
      return;
    }
    if (isOthers) {
      flush();
      writeAs(words.get(0), command);
    } else if (words.size() == 2
        && words.get(0).equals("elapse")
        && MILLIS.matcher(words.get(1)).matches()) {
      flush();
      long millis = Math.min(millisLeft, Long.parseLong(words.get(1)));
      millisLeft -= millis;
      target.server.clock().advance(Duration.ofMillis(millis));
    } else {
      pipeline.add(command);
    }
  }

  private List<String> filledIn(List<String> command) {
    List<String> words = new ArrayList<>(command);
    words.replaceAll(word -> word.equals(ID) ? lastId : word);
    String delivery =
        words.size() < 3
            ? lastDelivery
            : deliveries.getOrDefault(words.subList(1, 3), lastDelivery);
    words.replaceAll(word -> word.equals(DELIVERY) ? delivery : word);
    return words;
  }

  private void writeAs(String name, List<String> command) {
    TestClient client = others.computeIfAbsent(name, none -> connect());
    try {
      client.write(command.toArray(String[]::new));
    } catch (UncheckedIOException closedByServer) {
      others.remove(name).close();
    }
    target.exchange(List.of()); // the server's only event loop has then read the command
  }

  private TestClient connect() {
    TestClient client = new TestClient(target.server.port()).timeout(Duration.ZERO);
    client.send("PING"); // waits until the server has accepted it
    return client;
  }

  private void flush() {
    if (pipeline.isEmpty()) {
      return;
    }
    for (String reply : target.send(pipeline)) {
      replies.add(reply);
      for (var job = JOB.matcher(reply); job.find(); ) {
        lastId = job.group(2);
        lastDelivery = job.group(3);
        deliveries.put(List.of(job.group(1), lastId), lastDelivery);
      }
    }
    pipeline.clear();
  }
}
