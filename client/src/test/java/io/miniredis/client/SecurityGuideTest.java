package io.miniredis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The users of docs/guides/security.md can do what that page says, also with this client. {@code
 * AclRecipesTest} looks for effects that the page excludes.
 */
class SecurityGuideTest {
  @TempDir private static Path directory;
  private static MiniRedis server;

  @BeforeAll
  static void startWithTheUsersOfTheGuide() throws IOException {
    Path users =
        Files.write(
            directory.resolve("users.acl"),
            Files.readAllLines(Path.of("../docs/guides/security.md")).stream()
                .filter(line -> line.startsWith("user "))
                .toList());
    server = MiniRedis.builder().port(0).config("aclfile", users.toString()).start();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static MiniRedisQueues connect(String user) {
    return MiniRedisQueues.connect(
        "redis://" + user + ":" + user + "-password@127.0.0.1:" + server.port());
  }

  @ParameterizedTest
  @CsvSource({
    "app, SET shop:1 x, true",
    "app, PUBLISH shop:news x, true",
    "app, EVAL return(1) 0, true",
    "app, SCRIPT LOAD return(1), true",
    "app, INFO server, true",
    "app, GET other:1, false",
    "app, PUBLISH other x, false",
    "app, FLUSHALL, false",
    "app, FUNCTION FLUSH, false",
    "app, SCRIPT FLUSH, false",
    "app, KEYS *, false",
    "app, Q.GET jobs:x, false",
    "app, DEL jobs:x, false",
    "app, EVAL return(redis.call(unpack(ARGV))) 2 shop:1 jobs:x Q.PUT jobs:x y, true",
    "app, CONFIG GET requirepass, false",
    "app, CLIENT KILL ID 1, false",
    "worker, Q.PUT jobs:x y, false",
    "worker, Q.PURGE jobs:x, false",
    "worker, Q.GET other, false",
    "worker, DEL jobs:x, false",
    "worker, GET shop:1, false",
    "operator, CONFIG SET hz 11, true",
    "operator, CLIENT LIST, true",
    "operator, ACL DRYRUN app FLUSHALL, true",
    "operator, ACL SAVE, true",
    "operator, SLOWLOG GET, true",
    "operator, LASTSAVE, true",
    "operator, GET shop:1, false",
    "operator, FLUSHALL, false",
    "operator, MONITOR, false",
    "operator, SYNC, false",
    "operator, REPLICAOF 127.0.0.1 1, false"
  })
  void aUserHasThePermissionsOfItsRole(String user, String command, boolean allowed) {
    try (TestClient client = new TestClient("127.0.0.1", server.port())) {
      assertThat(client.send("PING")).startsWith("-NOAUTH");
      assertThat(client.send("AUTH", user, user + "-password")).isEqualTo("+OK");

      String reply = client.send(command.split(" "));

      if (allowed) {
        assertThat(reply).doesNotStartWith("-");
      } else {
        assertThat(reply).startsWith("-NOPERM");
      }
    }
  }

  @Test
  void aWorkerPausesRetriesAndCompletesAJobOfTheApplication() throws Exception {
    server.execute("ACL", "LOG", "RESET");
    AtomicInteger attempts = new AtomicInteger();
    try (MiniRedisQueues app = connect("app");
        MiniRedisQueues workers = connect("worker")) {
      app.queue("jobs:emails", Codec.string()).put("to: you");
      try (Worker worker =
          Worker.builder(
                  workers.queue("jobs:emails", Codec.string()),
                  job -> {
                    if (attempts.incrementAndGet() == 1) {
                      throw RetryLaterException.pauseQueue(Duration.ofMillis(1));
                    }
                  })
              .start()) {
        Await.patiently("the second attempt", () -> attempts.get() == 2);
      }
    }

    assertThat(server.execute("Q.LEN", "jobs:emails").number()).isZero();
    assertThat(server.execute("ACL", "LOG").list()).isEmpty();
  }

  @Test
  void aFlowRunsOnAQueueThatItsOwnerHasDeclared() throws Exception {
    server.execute("ACL", "LOG", "RESET");
    Consumer<QueueDefinition<String>> definition =
        it -> it.options(QueueOptions.defaults().withDeadLetter("jobs:dead")).ownSchedules("");
    try (MiniRedisQueues app = connect("app");
        MiniRedisQueues parents = connect("steps");
        MiniRedisQueues owner = connect("owner")) {
      Queue<String> reports = parents.queue("jobs:reports", Codec.string());
      Queue<String> pages = owner.queue("jobs:pages", Codec.string());
      try (Declaration declaration = pages.declare(definition)) {
        declaration.applied().join();
      }
      app.queue("jobs:reports", Codec.string()).put("report");
      try (Worker parent =
              Worker.builder(
                      reports,
                      job -> {
                        Steps steps = job.steps();
                        steps.run("plan", () -> {});
                        steps.sleep("pause", Duration.ofMillis(1));
                        steps.gather(
                            "render",
                            Children.of(
                                parents.queue("jobs:pages", Codec.string()), List.of("a", "b")));
                      })
                  .start();
          Worker child = Worker.builder(pages, job -> {}).start()) {
        Await.patiently("the report is done", () -> reports.admin().info().totalDone() == 1);
      }
    }

    assertThat(server.execute("ACL", "LOG").list()).isEmpty();
  }
}
