package io.miniredis.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.TcpProxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The sections "Start" of docs/guides/high-availability.md and cluster.md. The machines a, b and c
 * are directories, each with ports of its own. {@code ComposeFilesTest} starts the containers.
 */
@SuppressWarnings("NullAway.Init")
@Tag("external")
class StartSectionsTest {
  private static final List<String> GROUP =
      DocPage.of("guides/high-availability.md").blocks("Start");
  private static final List<String> CLUSTER = DocPage.of("guides/cluster.md").blocks("Start");
  private static final List<String> MACHINES = List.of("a", "b", "c");

  @TempDir Path directory;
  private final List<TcpProxy> nat = new ArrayList<>();
  private PageShell shell;

  @BeforeEach
  void openAShell() {
    shell = new PageShell(directory);
    // The tests repeat their commands, so an election does no harm.
    shell.run("export MINI_REDIS_CLUSTER_ELECTION_TIMEOUT=1000; openssl rand -hex 32 > secret");
  }

  @AfterEach
  void killAll() {
    shell.close();
    nat.forEach(TcpProxy::close);
  }

  @Test
  void noBlockIsLeftOut() {
    assertThat(GROUP).hasSize(2);
    assertThat(CLUSTER).hasSize(3);
  }

  @Test
  void theScriptStartsAGroup() {
    List<String> lines = GROUP.get(0).lines().toList();

    runScript(lines.get(0), "The replication group is ready");

    shell.await(lines.get(1), "OK");
    shell.await(lines.get(2), "mymaster");
  }

  @Test
  void theScriptStartsACluster() {
    List<String> lines = CLUSTER.get(0).lines().toList();

    runScript(lines.get(0), "The cluster is ready");

    shell.await(lines.get(2), "OK");
  }

  @Test
  void threeMachinesFormAGroup() {
    for (int i = 0; i < MACHINES.size(); i++) {
      runOn(
          i,
          ("export MINI_REDIS_PORT=" + (7000 + i) + "\n" + GROUP.get(1))
              .replace("a:6379,b:6379,c:6379", "127.0.0.1:7000,127.0.0.1:7001,127.0.0.1:7002")
              .replace("26379", "" + (7200 + i))
              .replace("6380", "" + (7100 + i)));
    }

    shell.await("redis-cli -a ... -p 7101 SET key value", "OK");
    shell.await("redis-cli -p 7202 SENTINEL MASTERS", "mymaster");
  }

  @Test
  void threeMachinesFormACluster() {
    for (int i = 0; i < MACHINES.size(); i++) {
      runOn(
          i,
          CLUSTER
              .get(1)
              .replace("--port 7000", "--port " + (7000 + i))
              .replace("a:7000,b:7000,c:7000", "127.0.0.1:7000,127.0.0.1:7001,127.0.0.1:7002"));
    }

    shell.await("redis-cli -a ... -c -p 7001 SET key value", "OK");
  }

  @Test
  void threeMachinesFormAClusterBehindANat() {
    String commands = CLUSTER.get(2);
    for (int i = 0; i < MACHINES.size(); i++) {
      nat.add(new TcpProxy(shell.port(7000 + i)));
      nat.add(new TcpProxy(shell.port(7100 + i)));
      String outer = "127.0.0.1:" + nat.get(2 * i).port() + "@" + nat.get(2 * i + 1).port();
      commands = commands.replace(MACHINES.get(i) + ":30001@30002", outer);
    }
    for (int i = 0; i < MACHINES.size(); i++) {
      runOn(
          i,
          commands
              .replace("--port 6379", "--port " + (7000 + i))
              .replace("--cluster-port 16379", "--cluster-port " + (7100 + i))
              .replace("-ip a", "-ip 127.0.0.1")
              .replace("-port 30001", "-port " + nat.get(2 * i).port()));
    }

    shell.await("redis-cli -a ... -c -p " + nat.get(0).port() + " SET key value", "OK");
  }

  /** The script runs until Ctrl-C, so a reader types the other lines into a second terminal. */
  private void runScript(String line, String ready) {
    shell.installClusterScript();
    shell.run("{ " + line + "\n} > script.log 2>&1 &");
    shell.await("cat script.log", ready);
  }

  private void runOn(int machine, String commands) {
    String name = MACHINES.get(machine);
    String local = commands.replace("/etc/mini-redis/cluster-secret", "$PWD/../secret");
    shell.run("mkdir %s; (cd %s; ln -s ../bin\n%s) &".formatted(name, name, local));
  }
}
