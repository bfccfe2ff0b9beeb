package io.miniredis.orders;

import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.DatabaseServer;
import io.miniredis.testkit.Directories;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** PostgreSQL behind PgBouncer, a replication group and two instances, each in a process. */
final class Deployment implements AutoCloseable {
  private static final Path SERVER_JAR =
      Path.of("../../distribution/standalone/target/mini-redis.jar");
  private static final Path LOGS = Path.of("target/logs");
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  final List<Program> nodes = new ArrayList<>();
  final List<Program> instances = new ArrayList<>();
  final JdbcTemplate database;

  private final List<Integer> ports = Stream.generate(FreePorts::next).limit(3).toList();
  private final SingleConnectionDataSource connection;
  private final DatabaseServer postgres = DatabaseServer.postgres();
  private final DatabaseServer pooler = postgres.pgbouncer(3 * Rush.CONNECTIONS);

  /** A process that can be started again. */
  static final class Program {
    private final String name;
    private final Launcher launcher;
    private final List<ChildProcess> runs = new ArrayList<>();

    Program(String name, Launcher launcher) {
      this.name = name;
      this.launcher = launcher.timeout(PATIENCE);
    }

    void start() {
      runs.add(launcher.start());
    }

    ChildProcess process() {
      return runs.getLast();
    }

    /** Returns all runs before this one. */
    Stream<ChildProcess> earlierRuns() {
      return runs.subList(0, runs.size() - 1).stream();
    }
  }

  /**
   * Starts only the database and its pooler.
   *
   * @param isLazy whether both instances have lazy connections, and not only the second
   */
  Deployment(Path directory, List<String> properties, boolean isLazy) throws IOException {
    connection = new SingleConnectionDataSource(postgres.url(), true);
    database = new JdbcTemplate(connection);
    database.execute("CREATE TABLE demand AS SELECT 0 AS orders, FALSE AS rush");
    database.execute("CREATE TABLE visits (id BIGSERIAL PRIMARY KEY)");
    database.execute(
        "CREATE TABLE customers AS SELECT id, 0 AS orders FROM generate_series(0, "
            + (OrderService.CUSTOMERS - 1)
            + ") id");
    database.execute("CREATE TABLE orders (id INT PRIMARY KEY)");
    database.execute(
        "CREATE TABLE runs (run SERIAL, id INT, customer INT, position INT, found INT)");

    List<Integer> buses = Stream.generate(FreePorts::next).limit(3).toList();
    List<String> members = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      members.add("127.0.0.1:" + ports.get(i) + "@" + buses.get(i));
    }
    for (int i = 0; i < 3; i++) {
      Path data = Files.createDirectories(directory.resolve("node-" + i));
      nodes.add(
          new Program(
              "node-" + i,
              Launcher.java("-Xmx256m", "-jar", SERVER_JAR, "--dir", data, "--bind", "127.0.0.1")
                  .arguments("--port", ports.get(i), "--cluster-port", buses.get(i))
                  .arguments("--cluster-nodes", String.join(",", members))
                  .arguments("--cluster-secret", "orders")));
    }
    for (int share = 0; share < 2; share++) {
      String fetch = isLazy || share == 1 ? "lazy" : "eager";
      instances.add(
          new Program(
              "instance-" + share,
              Launcher.mainClass(OrderApplication.class, "--share=" + share, properties)
                  .arguments(
                      "--spring.datasource.url=" + pooler.url(),
                      "--spring.datasource.connection-fetch=" + fetch,
                      "--spring.data.redis.masterreplica.nodes=" + addresses())));
    }
  }

  String addresses() {
    return String.join(",", ports.stream().map(port -> "127.0.0.1:" + port).toList());
  }

  void crashDatabase() {
    postgres.crash();
    postgres.restart();
    connection.resetConnection();
  }

  /** Waits for a condition. Meanwhile it starts the instances that have died, as a supervisor. */
  void await(String description, BooleanSupplier condition) throws InterruptedException {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > PATIENCE.toNanos()) {
        throw new AssertionError("waited " + PATIENCE + " until " + description + "; see " + LOGS);
      }
      for (Program instance : instances) {
        if (!instance.process().isAlive()) {
          instance.start();
        }
      }
      Thread.sleep(100);
    }
  }

  /** Waits until a node leads, and all have caught up. */
  Program leader() throws InterruptedException {
    while (true) {
      await(
          "all nodes have caught up",
          () -> ports.stream().allMatch(port -> state(port).contains("cluster_raft_caught_up:1")));
      Optional<Integer> leader =
          ports.stream().filter(port -> state(port).contains("cluster_raft_leader:1")).findAny();
      if (leader.isPresent()) {
        return nodes.get(ports.indexOf(leader.get()));
      }
    }
  }

  private static String state(int port) {
    try (TestClient client = new TestClient(port)) {
      return client.send("INFO", "cluster");
    } catch (UncheckedIOException down) {
      return "";
    }
  }

  @Override
  public void close() throws IOException {
    List<Program> all = Stream.concat(instances.stream(), nodes.stream()).toList();
    all.forEach(program -> program.runs.forEach(ChildProcess::kill));
    connection.destroy();
    pooler.close();
    postgres.close();
    if (Files.exists(LOGS)) {
      Directories.delete(LOGS);
    }
    Files.createDirectories(LOGS);
    for (Program program : all) {
      Files.write(
          LOGS.resolve(program.name + ".log"),
          program.runs.stream().map(ChildProcess::output).toList());
    }
  }
}
