package io.miniredis.cluster.chaos;

import static io.miniredis.cluster.chaos.ChaosCluster.find;
import static io.miniredis.cluster.chaos.ClientThreads.isError;
import static io.miniredis.testkit.Await.patiently;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.joining;

import io.miniredis.cluster.testing.RespClient;
import io.miniredis.testkit.Directories;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * The program behind {@code integration-tests/scripts/full-disks}: a replication group with the
 * default settings, on three equal disks that fill up.
 */
public final class FullDisks implements Closeable {
  private static final int VALUE_BYTES = 48_000;
  private static final int DELETED = -1;

  private final List<NodeProcess> nodes = new ArrayList<>();
  private final int diskMegabytes;
  private final int overwrittenKeys;
  private final Map<String, Integer> acknowledged = new LinkedHashMap<>(); // versions by key
  private final List<String> added = new ArrayList<>();
  private int version;
  private RespClient leader;

  FullDisks(Path directory, int diskMegabytes, int dataMegabytes) throws IOException {
    this.diskMegabytes = diskMegabytes;
    overwrittenKeys = dataMegabytes * 1_000_000 / VALUE_BYTES;
    for (int i = 0; i < ChaosCluster.GROUP_SIZE; i++) {
      NodeProcess node = new NodeProcess(directory, false);
      node.heapMegabytes = NodeProcess.HEAP_MEGABYTES + 2 * diskMegabytes;
      node.mountDisk(diskMegabytes);
      nodes.add(node);
    }
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  public static void main(String[] args) throws IOException {
    Path directory = Files.createTempDirectory("full-disks");
    long nanos = SECONDS.toNanos(Integer.parseInt(args[2]));
    try (var group =
        new FullDisks(directory, Integer.parseInt(args[0]), Integer.parseInt(args[1]))) {
      try {
        group.restart();
        group.overwrite(1 + Integer.parseInt(args[2]) / 75, nanos * 3 / 5);
        group.growUntilRefused();
        group.stayFull(nanos / 5);
        group.restart();
        group.stayFull(nanos / 5);
        group.deleteAndResume();
        group.restartOnFilledDisks();
        group.fillDiskOfLeader();
        group.check();
      } catch (AssertionError | RuntimeException e) {
        System.out.println(
            "the logs are in " + Files.writeString(directory.resolve("log"), group.logs()));
        throw e;
      }
    }
    Directories.delete(directory);
  }

  /** Kills all members, and starts them. */
  void restart() throws IOException {
    nodes.forEach(NodeProcess::kill);
    String members = nodes.stream().map(node -> node.address.toString()).collect(joining(","));
    for (NodeProcess node : nodes) {
      node.start(
          List.of("--cluster-nodes", members, "--cluster-port", "" + node.address.busPort()));
    }
    awaitReady();
    report("all members have started");
  }

  /** Writes the same keys, at an even pace, until they add up to several disks. */
  void overwrite(int disks, long nanos) {
    long count = (long) disks * (diskMegabytes << 20) / VALUE_BYTES;
    long began = System.nanoTime();
    for (long i = 0; i < count; i++) {
      String reply = set("key" + version % overwrittenKeys);
      require(!isError(reply), "an overwrite was refused: " + reply);
      LockSupport.parkNanos(began + nanos / count * i - System.nanoTime());
    }
    report(
        count * VALUE_BYTES / 1_000_000 + " MB were overwritten, and no write was refused", began);
  }

  void growUntilRefused() {
    while (!add().contains("disk-full")) {
      require(added.size() < (diskMegabytes << 20) / VALUE_BYTES, "the data exceeds the disk");
    }
    awaitAlarms(true);
    report(
        "writes are refused at "
            + (overwrittenKeys + added.size()) * (long) VALUE_BYTES / 1_000_000
            + " MB of data");
  }

  /** Shows for a while that writes are refused, and that all members are ready and read. */
  void stayFull(long nanos) {
    awaitAlarms(true);
    long began = System.nanoTime();
    do {
      require(add().startsWith("-OOM"), "a write that adds data was not refused");
      awaitReady();
      for (NodeProcess node : nodes) {
        patiently(node.address + " reads", () -> node.call("GET key0").length() == VALUE_BYTES);
      }
      LockSupport.parkNanos(Math.min(nanos, MILLISECONDS.toNanos(500)));
    } while (System.nanoTime() - began < nanos);
    delete(1);
    report("writes stay refused, while reads and DEL work", began);
  }

  void deleteAndResume() {
    delete(added.size());
    awaitWrites();
    report("writes have resumed after deletions");
  }

  /** Another program takes all space of all disks, also what the members leave when they exit. */
  void restartOnFilledDisks() throws IOException {
    nodes.forEach(NodeProcess::kill);
    for (NodeProcess node : nodes) {
      node.disk.fill();
    }
    restart();
    delete("key1");
    check();
    for (NodeProcess node : nodes) {
      node.disk.free();
    }
    report("reads and DEL work after a start on disks without a free byte");
  }

  /** The member with the full disk falls behind, and must catch up by a snapshot. */
  void fillDiskOfLeader() throws IOException {
    awaitWrites();
    NodeProcess full = find(nodes, NodeProcess::leads);
    full.disk.fill();
    overwrite(1, 0);
    full.disk.free();
    awaitAlarms(false);
    awaitReady();
    report("the majority has gone on while one disk was full, and that member has caught up");
  }

  /** Compares every member with the acknowledged writes. */
  void check() {
    for (NodeProcess node : nodes) {
      patiently(node.address + " has all acknowledged writes", () -> hasAllWrites(node));
    }
    report("no member has exited, and no acknowledged write is lost");
  }

  private boolean hasAllWrites(NodeProcess node) {
    try (RespClient client = new RespClient(node.address.port(), ClientThreads.PATIENT_MILLIS)) {
      for (var write : acknowledged.entrySet()) {
        String reply = client.call("GET " + write.getKey());
        if (isError(reply)) {
          return false;
        }
        require(
            reply.equals(value(write.getValue())), write.getKey() + " is wrong on " + node.address);
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private String add() {
    String key = "added" + version;
    String reply = set(key);
    if (!isError(reply)) {
      added.add(key);
    }
    return reply;
  }

  private String set(String key) {
    String reply = write("SET " + key + " " + value(++version));
    if (!isError(reply)) {
      acknowledged.put(key, version);
    }
    return reply;
  }

  private void delete(int count) {
    for (int i = 0; i < count; i++) {
      delete(added.removeLast());
    }
  }

  private void delete(String key) {
    String reply = write("DEL " + key);
    require(!isError(reply), "DEL was refused: " + reply);
    acknowledged.put(key, DELETED);
  }

  /** A value that does not compress. */
  private static String value(int version) {
    byte[] bytes = new byte[version == DELETED ? 0 : VALUE_BYTES / 4 * 3];
    new Random(version).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  /** Repeats a command until the leader has run it, or has refused it for lack of space. */
  private String write(String command) {
    AtomicReference<String> reply = new AtomicReference<>();
    patiently(
        "the leader answers",
        () -> {
          reply.set(callLeader(command));
          boolean isFinal = !isError(reply.get()) || reply.get().matches("-(OOM|MISCONF) .*");
          if (!isFinal) {
            disconnect();
          }
          return isFinal;
        });
    return reply.get();
  }

  private String callLeader(String command) {
    try {
      if (leader == null) {
        nodes.forEach(node -> require(node.isRunning(), node.address + " has exited"));
        int port = find(nodes, NodeProcess::leads).address.port();
        leader = new RespClient(port, ClientThreads.PATIENT_MILLIS);
      }
      return leader.call(command);
    } catch (IOException e) {
      return "-" + e;
    }
  }

  private void disconnect() {
    if (leader != null) {
      leader.close();
      leader = null;
    }
  }

  private void awaitReady() {
    nodes.forEach(node -> patiently(node.address + " is ready", node::isReady));
  }

  private void awaitAlarms(boolean areActive) {
    for (NodeProcess node : nodes) {
      patiently(
          node.address + (areActive ? " has the alarm" : " has no alarm"),
          () -> node.hasAlarm("disk-full") == areActive);
    }
  }

  private void awaitWrites() {
    awaitAlarms(false);
    patiently("writes resume", () -> !isError(write("SET resumed yes")));
  }

  private static void report(String result, long beganNanos) {
    report(result + " in " + NANOSECONDS.toSeconds(System.nanoTime() - beganNanos) + " s");
  }

  private static void report(String result) {
    System.out.println(result);
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new AssertionError(otherwise);
    }
  }

  String logs() {
    return nodes.stream()
        .map(node -> "The log of " + node.address + ":\n" + node.log())
        .collect(joining());
  }

  @Override
  public void close() {
    disconnect();
    nodes.forEach(NodeProcess::close);
  }
}
