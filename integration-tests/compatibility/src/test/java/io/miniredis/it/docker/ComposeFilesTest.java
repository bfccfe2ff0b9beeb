package io.miniredis.it.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.docs.DocPage;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.ServerImage;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts the compose files of a group and of a cluster, and kills the leader's container. */
@SuppressWarnings("NullAway.Init") // each test starts its project
@Tag("external")
class ComposeFilesTest {
  private static final List<Integer> NODES = List.of(0, 1, 2);
  private static final int PORT = 7000;
  private static final int LEADER_PORT = 7100;
  private static final int CONSOLE_PORT = 7300;
  private static final int SENTINEL_PORT = 7200;

  private static String image;

  @TempDir Path directory;
  private ComposeProject project;

  @BeforeAll
  static void findImage() {
    image = ServerImage.build();
  }

  @Test
  void aGroupSurvivesTheLossOfItsLeaderWhichReturnsWithAnotherAddress() throws IOException {
    with(
        "docker-compose.replication-group.yml",
        () -> {
          for (int node : NODES) {
            await(LEADER_PORT + node, "SADD nodes " + node, ":");
          }
          int leader = find(node -> isAnnouncedBy(0, node));
          int survivor = (leader + 1) % NODES.size();
          String address = project.address(service(leader));

          project.compose("kill " + service(leader));

          await(LEADER_PORT + survivor, "SADD nodes after", ":");
          find(node -> node != leader && isAnnouncedBy(survivor, node));
          try (TestClient console = new TestClient(project.port(CONSOLE_PORT + survivor))) {
            console.writeRaw("GET / HTTP/1.0\r\nHost: localhost\r\n\r\n");
            assertThat(console.readToEnd()).contains("Mini-Redis");
          }
          project.compose("run -d " + service(leader) + " busybox sleep 600"); // takes the address
          project.compose("start " + service(leader));
          assertThat(project.address(service(leader))).isNotEqualTo(address);
          await(PORT + leader, "SCARD nodes", ":4");
          await(LEADER_PORT + leader, "SCARD nodes", ":4");
          assertThat(project.compose("exec -T node-1 redis-cli -h redis SCARD nodes"))
              .isEqualTo("4");

          await(PORT + survivor, "BACKUP CREATE", "/data/backups/backup-");
          assertThat(send(PORT + survivor, "INFO persistence")).contains("interval_sec:3600");
          project.compose("kill " + service(survivor));
          assertThat(
                  project.compose("run --rm " + service(survivor) + " restore backups --replace"))
              .contains("Restored /data/backups/backup-", "1 keys");
        });
  }

  @Test
  void theCommandsOfTheDeploymentPageSurviveTheLossOfAContainer() throws IOException {
    project = new ComposeProject("docker-compose.replication-group.yml", image, directory);
    try (ComposeProject running = project) {
      assertThat(
              running.runPage(
                  DocPage.of("guides/docker.md").block("High availability with Compose")))
          .endsWith("value");
    }
  }

  @Test
  @Tag("nightly")
  void thePasswordOfAGroupChangesAsThePageSays() throws IOException {
    List<String> steps = DocPage.of("guides/passwords.md").blocks("Compose");
    project = new ComposeProject("docker-compose.replication-group.yml", image, directory);
    try (ComposeProject running = project) {
      running.runPage(
          """
          old=first new=second
          export MINI_REDIS_REQUIREPASS=$old MINI_REDIS_CLUSTER_SECRET=bus
          docker compose -f distribution/standalone/docker-compose.replication-group.yml up -d
          until REDISCLI_AUTH=$old redis-cli -e -p 7100 SET key value; do sleep 1; done
          """
              + String.join("", steps));

      for (int node : NODES) {
        await(PORT + node, "AUTH first", "-WRONGPASS");
        await(PORT + node, "AUTH second", "+OK");
      }
    }
  }

  @Test
  @Tag("nightly")
  void aClusterSurvivesTheLossOfItsLeader() throws IOException {
    with(
        "docker-compose.cluster.yml",
        () -> {
          int leader = find(node -> send(PORT + node, "SET key value").equals("+OK"));

          project.compose("kill " + service(leader));

          find(node -> send(PORT + node, "GET key").equals("value"));
          find(node -> send(PORT + node, "GET key").matches("-MOVED \\d+ 127.0.0.1:\\d+"));
        });
  }

  private void with(String file, Runnable test) throws IOException {
    project = new ComposeProject(file, image, directory);
    try {
      project.compose("up --detach --no-build");
      test.run();
    } catch (AssertionError e) {
      System.out.println(project.compose("logs"));
      throw e;
    } finally {
      project.close();
    }
  }

  /** Whether a Sentinel names the published port of a node, and that node leads. */
  private boolean isAnnouncedBy(int sentinel, int node) {
    return send(SENTINEL_PORT + sentinel, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")
            .equals("[127.0.0.1 " + project.port(PORT + node) + "]")
        && send(PORT + node, "ROLE").startsWith("[master");
  }

  private static String service(int node) {
    return "node-" + (node + 1);
  }

  private static int find(IntPredicate wanted) {
    AtomicInteger node = new AtomicInteger();
    Await.patiently(
        "a node qualifies", () -> wanted.test(node.updateAndGet(n -> (n + 1) % NODES.size())));
    return node.get();
  }

  private void await(int port, String command, String reply) {
    Await.patiently(command + " on " + port, () -> send(port, command).startsWith(reply));
  }

  private String send(int port, String command) {
    try (TestClient client = new TestClient(project.port(port))) {
      return client.send(command.split(" "));
    } catch (UncheckedIOException e) {
      return "-" + e;
    }
  }
}
