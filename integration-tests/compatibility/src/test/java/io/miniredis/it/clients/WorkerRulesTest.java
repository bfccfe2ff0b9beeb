package io.miniredis.it.clients;

import static java.util.stream.Collectors.joining;

import io.miniredis.it.MiniRedisProcess;
import io.miniredis.it.PythonPackage;
import io.miniredis.it.docs.DocPage;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.ErrorReply;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs {@code worker-rules.txt}, which explains its notation, against the worker of each client.
 */
@Timeout(300)
@Tag("external")
class WorkerRulesTest {
  private static final String RULES =
      "integration-tests/compatibility/src/test/resources/worker-rules.txt";

  /** Less than the minute for which a client would repeat a put that ignores its timeout. */
  private static final Duration PATIENCE = Duration.ofSeconds(45);

  private static final Map<Client, ChildProcess> PROGRAMS = new EnumMap<>(Client.class);
  private static ChildProcess server;
  private static String uri;
  private static TestClient control;

  private String lastFault = "";
  private String lastReply = "";

  enum Client {
    JAVA,
    PYTHON
  }

  @BeforeAll
  static void startServer() {
    server = Launcher.of(MiniRedisProcess.quickJava(), "test-server").separateErrors().start();
    do {
      uri = server.nextLine();
    } while (!uri.startsWith("redis"));
    control = new TestClient(URI.create(uri).getPort());
  }

  @AfterAll
  static void stopAll() {
    PROGRAMS.values().forEach(ChildProcess::close);
    control.close();
    server.close();
  }

  static Stream<Arguments> rules() throws IOException {
    List<Named<List<String>>> rules = new ArrayList<>();
    for (String line : Files.readAllLines(DocPage.ROOT.resolve(RULES))) {
      if (line.startsWith(" ")) {
        rules.getLast().getPayload().add(line.strip());
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        rules.add(Named.of(line, new ArrayList<>()));
      }
    }
    return Stream.of(Client.values())
        .flatMap(client -> rules.stream().map(rule -> Arguments.of(client, rule)));
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("rules")
  void aWorkerFollows(Client client, List<String> rule) {
    control.call("TEST.RESET");
    control.call("TEST.CLOCK", "FREEZE");
    ChildProcess program = PROGRAMS.computeIfAbsent(client, WorkerRulesTest::start);
    boolean isReusable = false;
    try {
      rule.forEach(line -> run(program, line));
      isReusable = program.isAlive() && send(program, "reset").equals("ok");
    } finally {
      if (!isReusable) {
        PROGRAMS.remove(client);
        program.kill();
      }
    }
  }

  private static ChildProcess start(Client client) {
    Launcher launcher =
        switch (client) {
          case JAVA -> Launcher.mainClass(RuleWorker.class, uri);
          case PYTHON ->
              PythonPackage.newestPython(PythonPackage.SOURCE.resolve("tests/rule_worker.py"), uri);
        };
    return launcher.separateErrors().timeout(PATIENCE).start();
  }

  private void run(ChildProcess program, String line) {
    String[] parts = line.split(" -> ", 2);
    if (parts.length == 2) {
      try {
        Await.patiently(line, () -> replies(program, parts[0], parts[1]));
      } catch (AssertionError e) {
        throw new AssertionError(line + ", but the last reply was: " + lastReply, e);
      }
    } else if (line.equals("refused")) {
      Await.until(
          "a store is repeated", () -> (Long) control.call("TEST.FAULT", "HITS", lastFault) >= 3);
    } else if (line.equals("sigterm")) {
      program.terminate();
    } else if (line.equals("exited")) {
      program.awaitExit();
    } else if (line.startsWith("TEST.FAULT ADD")) {
      lastFault = send(program, line);
    } else {
      send(program, line);
    }
  }

  private boolean replies(ChildProcess program, String request, String patterns) {
    try {
      lastReply = send(program, request);
    } catch (ErrorReply e) {
      lastReply = e.toString();
      return false;
    }
    return Stream.of(patterns.split(" & ", -1))
        .allMatch(each -> Pattern.compile("(?<![\\w-])" + each + "\\b").matcher(lastReply).find());
  }

  private static String send(ChildProcess program, String line) {
    if (Character.isLowerCase(line.charAt(0))) {
      return program.write(line + "\n").nextLine();
    }
    return flatten(
        control.call(Stream.of(line.split(" ", -1)).map(word -> word.replace('_', ' ')).toArray()));
  }

  private static String flatten(@Nullable Object reply) {
    return reply instanceof List<?> list
        ? list.stream().map(WorkerRulesTest::flatten).collect(joining(" "))
        : String.valueOf(reply);
  }
}
