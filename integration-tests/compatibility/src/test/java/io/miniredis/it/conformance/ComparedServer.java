package io.miniredis.it.conformance;

import io.miniredis.server.ServerClock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One server of a comparison: a permanent connection for administration, and the connections and
 * saved values of the current case.
 */
final class ComparedServer implements AutoCloseable {
  private static final Pattern VARIABLE = Pattern.compile("\\$([a-z]+)");
  private static final Pattern SLEEP = Pattern.compile("DEBUG SLEEP (\\d+\\.\\d+)");
  private static final long FIXED_NOW_MILLIS = 1_500_000_000_000L;
  private static final long ABOUT_NOW_MILLIS = 60_000;
  private static final int MAX_SCAN_STEPS = 10_000;
  private static final long MAX_WAIT_NANOS = 5_000_000_000L;

  /** How many repetitions of a command are sent before their replies are read. */
  private static final int PIPELINE_LENGTH = 50;

  private static final List<List<String>> RESET =
      Stream.of(
              "CLIENT UNPAUSE",
              "FLUSHALL",
              "ACL SETUSER default reset on nopass ~* &* +@all",
              "ACL LOG RESET",
              "SLOWLOG RESET",
              "LATENCY RESET",
              "FUNCTION FLUSH",
              "SCRIPT FLUSH",
              "ACL USERS")
          .map(ArgumentSplitter::split)
          .toList();

  private final Optional<ServerClock> clock;
  private final int port;
  private final int timeoutMillis;
  private final Map<String, RawConnection> connections = new HashMap<>();
  private final Map<String, String> variables = new HashMap<>();
  private final Map<String, String> settingsBefore = new HashMap<>();
  private RawConnection admin;
  private int protocol = 2;
  private @Nullable ComparedServer replica;
  private Predicate<Step> isForReplica = step -> false;

  ComparedServer(TestServer server) throws IOException {
    clock = server.clock();
    port = server.port();
    timeoutMillis = server.timeoutMillis();
    admin = new RawConnection(port, timeoutMillis);
  }

  /** Sends some steps to a replica of this server, once that has all earlier writes. */
  void readFrom(ComparedServer ownReplica, Predicate<Step> steps) {
    replica = ownReplica;
    isForReplica = steps;
  }

  /** Runs a case in one protocol. Returns the outcomes of its steps, up to the first failure. */
  List<Outcome> run(Case test, int respVersion) throws IOException {
    return run(test, respVersion, test.settings());
  }

  /** Runs a case with other settings than its own. */
  List<Outcome> run(Case test, int respVersion, Map<String, String> settings) throws IOException {
    List<Outcome> out = new ArrayList<>();
    try {
      begin(respVersion, settings);
      if (test.isTimed() && !test.needsRunningClock()) {
        clock.ifPresent(ServerClock::freeze);
      }
      for (Step step : test.steps()) {
        out.add(outcome(step));
        if (out.getLast().failure() != null) {
          break;
        }
      }
      return out;
    } catch (IOException e) {
      reconnect();
      throw new IOException(test.place() + " could not begin", e);
    } finally {
      clock.ifPresent(ServerClock::unfreeze);
      end();
    }
  }

  /** Sets the value of {@code $name} for the rest of the case. */
  void define(String name, String value) {
    variables.put(name, value);
  }

  /** Runs one step, between {@link #begin} and {@link #end}. */
  Outcome outcome(Step step) {
    try {
      Stream<Reply> replies = run(step).stream().map(RawConnection.Answer::reply);
      if (step instanceof Step.Reading reading && reading.modifiers().near() > 0) {
        replies = replies.map(reply -> reply.mapText(this::atFixedTime));
      }
      return new Outcome(step, replies.toList(), null);
    } catch (IOException | IllegalStateException e) {
      return new Outcome(step, List.of(), String.valueOf(e.getMessage()));
    }
  }

  /** Shifts a Unix time in milliseconds that is about now, so that it is equal on any day. */
  private String atFixedTime(String text) {
    if (!text.matches("\\d{13}")) {
      return text;
    }
    long now = clock.map(ServerClock::millis).orElseGet(System::currentTimeMillis);
    long distance = Long.parseLong(text) - now;
    return Math.abs(distance) < ABOUT_NOW_MILLIS ? "" + (FIXED_NOW_MILLIS + distance) : text;
  }

  private void elapse(Duration time) {
    clock.filter(ServerClock::isFrozen).ifPresent(frozen -> frozen.advance(time));
  }

  /**
   * Empties the server, applies {@code settings}, and drops connections and values of the previous
   * case.
   */
  void begin(int respVersion, Map<String, String> settings) throws IOException {
    protocol = respVersion;
    reset();
    configure(settings);
    if (replica != null) {
      replica.protocol = respVersion;
      replica.configure(settings);
    }
  }

  private void configure(Map<String, String> settings) throws IOException {
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      Reply now = admin.call("CONFIG", "GET", setting.getKey()).reply();
      if (now.items() == null || now.list().isEmpty()) {
        throw new IOException("the server replies " + now + " to CONFIG GET " + setting.getKey());
      }
      settingsBefore.put(setting.getKey(), now.list().get(1).string());
      requireOk("CONFIG", "SET", setting.getKey(), setting.getValue());
    }
  }

  /** Removes the data, and the users, functions, scripts and statistics, which survive FLUSHALL. */
  private void reset() throws IOException {
    List<RawConnection.Answer> answers = admin.callAll(RESET);
    for (int i = 0; i < RESET.size(); i++) {
      if (answers.get(i).reply().type() == '-') {
        throw new IOException(
            "the server replies " + answers.get(i).reply() + " to " + RESET.get(i));
      }
    }
    for (Reply user : answers.getLast().reply().list()) {
      if (!user.string().equals("default")) {
        admin.call("ACL", "DELUSER", user.string());
      }
    }
  }

  /** Closes the connections of the case and restores the settings. */
  void end() throws IOException {
    if (replica != null) {
      replica.end();
    }
    for (RawConnection rawConnection : connections.values()) {
      rawConnection.close();
    }
    connections.clear();
    variables.clear();
    Map<String, String> restore = Map.copyOf(settingsBefore);
    settingsBefore.clear();
    for (Map.Entry<String, String> setting : restore.entrySet()) {
      requireOk("CONFIG", "SET", setting.getKey(), setting.getValue());
    }
  }

  /** Publishes an empty message. */
  void publish(String channel) throws IOException {
    admin.call("PUBLISH", channel, "");
  }

  /** Replaces the administration connection after an error. */
  private void reconnect() throws IOException {
    admin.close();
    admin = new RawConnection(port, timeoutMillis);
  }

  /** Runs a step; returns its replies, or an empty list if it reads none. */
  private List<RawConnection.Answer> run(Step step) throws IOException {
    if (replica != null && isForReplica.test(step)) {
      admin.callAll(List.of(List.of("PUBLISH", "sync", ""), List.of("WAIT", "1", "0")));
      replica.variables.putAll(variables);
      List<RawConnection.Answer> answers = replica.run(step);
      if (step instanceof Step.Waits) {
        replica.awaitBlockedOnKeys();
      }
      variables.putAll(replica.variables);
      return answers;
    }
    RawConnection rawConnection = connection(step.conn());
    return switch (step) {
      case Step.Command command -> command(rawConnection, command);
      case Step.Read read -> {
        List<RawConnection.Answer> answers = new ArrayList<>();
        for (int i = 0; i < read.count(); i++) {
          answers.add(kept(read.modifiers(), rawConnection.read()));
        }
        yield answers;
      }
      case Step.Raw raw -> {
        try {
          rawConnection.sendRaw(raw.bytes());
        } catch (IOException closed) {
          yield List.of(); // the next steps read earlier replies
        }
        yield List.of();
      }
      case Step.Send send -> {
        rawConnection.send(filled(send.words()));
        yield List.of();
      }
      case Step.Waits waits -> {
        rawConnection.send(filled(waits.words()));
        awaitClient(rawConnection, line -> line.matches(".* flags=\\w*b.*"), "does not wait");
        yield List.of();
      }
      case Step.Leaves leaves -> {
        String address = rawConnection.address();
        rawConnection.close();
        awaitNoClient(address);
        yield List.of();
      }
      case Step.Elapse elapse -> {
        elapse(elapse.time());
        yield List.of();
      }
      case Step.Closed closed -> require(rawConnection.closes(), "the connection is still open");
      case Step.Cut cut -> require(rawConnection.drainsToItsEnd(), "the connection is still open");
      case Step.Silent silent -> require(rawConnection.silent(), "a reply is there");
    };
  }

  /** A read that waits for its member to catch up shows as blocked too, before it has run. */
  private void awaitBlockedOnKeys() throws IOException {
    long deadline = System.nanoTime() + MAX_WAIT_NANOS;
    do {
      admin.call("DBSIZE");
    } while (admin.call("INFO", "clients").reply().string().contains("total_blocking_keys:0")
        && System.nanoTime() - deadline < 0);
  }

  /** Waits until CLIENT LIST shows this client in the expected state. */
  private void awaitClient(
      RawConnection rawConnection, Predicate<String> condition, String otherwise)
      throws IOException {
    String address = rawConnection.address();
    awaitClients(
        lines -> lines.stream().filter(l -> isOf(l, address)).anyMatch(condition), otherwise);
  }

  /** Waits until CLIENT LIST contains no client with this address. */
  private void awaitNoClient(String address) throws IOException {
    awaitClients(lines -> lines.stream().noneMatch(l -> isOf(l, address)), "is still there");
  }

  private static boolean isOf(String line, String address) {
    return line.contains(" addr=" + address + " ");
  }

  private void awaitClients(Predicate<List<String>> condition, String otherwise)
      throws IOException {
    long deadline = System.nanoTime() + MAX_WAIT_NANOS;
    while (!condition.test(admin.call("CLIENT", "LIST").reply().string().lines().toList())) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("the client " + otherwise);
      }
    }
  }

  private static List<RawConnection.Answer> require(boolean holds, String otherwise)
      throws IOException {
    if (!holds) {
      throw new IOException(otherwise);
    }
    return List.of();
  }

  private List<RawConnection.Answer> command(RawConnection rawConnection, Step.Command command)
      throws IOException {
    Modifiers modifiers = command.modifiers();
    if (modifiers.scan()) {
      return List.of(scan(rawConnection, command.words()));
    }
    List<RawConnection.Answer> answers = new ArrayList<>();
    List<List<String>> pipeline = new ArrayList<>();
    for (int i = 0; i < modifiers.repeat(); i++) {
      variables.put("i", Integer.toString(i));
      pipeline.add(filled(command.words()));
      if (pipeline.size() == PIPELINE_LENGTH
          || i == modifiers.repeat() - 1
          || modifiers.save() != null) {
        rawConnection.callAll(pipeline).forEach(answer -> answers.add(kept(modifiers, answer)));
        pipeline.clear();
      }
    }
    variables.remove("i");
    Matcher sleep = SLEEP.matcher(String.join(" ", command.words()));
    if (sleep.matches()) {
      elapse(Duration.parse("PT" + sleep.group(1) + "S"));
    }
    return answers;
  }

  private RawConnection.Answer scan(RawConnection rawConnection, List<String> words)
      throws IOException {
    List<Reply> found = new ArrayList<>();
    variables.put("cursor", "0");
    for (int i = 0; i < MAX_SCAN_STEPS; i++) {
      RawConnection.Answer answer = rawConnection.call(filled(words));
      if (answer.reply().items() == null) {
        return answer;
      }
      String cursor = answer.reply().list().get(0).string();
      found.addAll(answer.reply().list().get(1).list());
      if (cursor.equals("0")) {
        variables.remove("cursor");
        return new RawConnection.Answer(Reply.aggregate('*', found), "");
      }
      variables.put("cursor", cursor);
    }
    throw new IOException("the scan does not end");
  }

  private RawConnection.Answer kept(Modifiers modifiers, RawConnection.Answer answer) {
    if (modifiers.save() != null && answer.reply().text() != null) {
      variables.put(modifiers.save(), answer.reply().string());
    }
    return answer;
  }

  private List<String> filled(List<String> words) {
    if (variables.isEmpty()) {
      return words;
    }
    return words.stream()
        .map(word ->
            word.indexOf('$') < 0
                ? word
                : VARIABLE
                    .matcher(word)
                    .replaceAll(found ->
                        Matcher.quoteReplacement(
                            variables.getOrDefault(found.group(1), found.group()))))
        .toList();
  }

  private RawConnection connection(String conn) throws IOException {
    RawConnection rawConnection = connections.get(conn);
    if (rawConnection == null) {
      rawConnection = new RawConnection(port, timeoutMillis);
      connections.put(conn, rawConnection);
      if (protocol == 3) {
        rawConnection.call("HELLO", "3");
      }
    }
    return rawConnection;
  }

  private void requireOk(String... words) throws IOException {
    Reply reply = admin.call(words).reply();
    if (!reply.toString().equals("+OK")) {
      throw new IOException("the server replies " + reply + " to " + String.join(" ", words));
    }
  }

  @Override
  public void close() throws IOException {
    admin.close();
  }
}
