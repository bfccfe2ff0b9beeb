package io.miniredis.cluster.chaos;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.miniredis.cluster.testing.Addresses;
import io.miniredis.cluster.testing.RespClient;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.testkit.Build;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Directories;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.SmallDisk;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A machine that runs a server in a process of its own. */
final class NodeProcess {
  static final int HEAP_MEGABYTES = 128;
  private static final String JVM_FLAGS =
      "-XX:-UsePerfData -Dio.netty.leakDetection.level=simple --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow"
          + " -Dslf4j.provider=io.miniredis.standalone.logging.LogProvider -Dslf4j.internal.verbosity=WARN";

  final NodeAddress address;
  final int leaderPort = FreePorts.next();
  final int sentinelPort = FreePorts.next();
  final int metricsPort = FreePorts.next();
  final int realBusPort = FreePorts.next();

  volatile String ip = "127.0.0.1";

  /** The words that run a program on this machine, if it is part of a {@link VirtualNetwork}. */
  List<String> onMachine = List.of();

  // for the next start
  int heapMegabytes = HEAP_MEGABYTES;
  Build build = Build.current();
  boolean hasFakeClock;

  /** Null until {@link #mountDisk}. */
  SmallDisk disk;

  private final Path directory;
  private final Path clockFile;
  private final Path hostsFile;
  private final String status; // the command that reports the state
  private final List<ChildProcess> runs = new CopyOnWriteArrayList<>();

  NodeProcess(Path parent, boolean hasSlots) {
    this(parent, hasSlots, Addresses.next());
  }

  /** If the address has a name, {@link FaultyDns} must resolve it. */
  NodeProcess(Path parent, boolean hasSlots, NodeAddress address) {
    this.address = address;
    status = hasSlots ? "CLUSTER INFO" : "INFO cluster";
    directory = parent.resolve(address.port() + "/data");
    hostsFile = FaultyDns.hostsFile(parent);
    clockFile = parent.resolve(address.port() + ".clock");
  }

  void start(List<String> settings) throws IOException {
    List<String> server =
        Launcher.java("-Xmx" + heapMegabytes + "m", JVM_FLAGS.split(" "), "-cp", build.classPath())
            .arguments(address.hasName() ? "-Djdk.net.hosts.file=" + hostsFile : List.of())
            .arguments("io.miniredis.standalone.Main", "--dir", Files.createDirectories(directory))
            .arguments("--bind", ip, "--port", address.port())
            .arguments(
                "--cluster-port", onMachine.isEmpty() ? realBusPort : address.busPort(), settings)
            .command();
    runs.add(
        Launcher.of(onMachine, server).environment(hasFakeClock ? fakeClock() : Map.of()).start());
  }

  /** The bytes that it has of a snapshot which it is copying or writing. */
  long incompleteSnapshotBytes() {
    return directory.resolve("raft/snapshots/temp/state").toFile().length();
  }

  /** Whether it has a complete snapshot on its disk. */
  boolean hasSnapshot() {
    String[] names = directory.resolve("raft/snapshots").toFile().list();
    return names != null && Arrays.stream(names).anyMatch(name -> name.startsWith("snapshot_"));
  }

  private Map<String, String> fakeClock() {
    return Map.of(
        "LD_PRELOAD", "/usr/$LIB/faketime/libfaketimeMT.so.1",
        "FAKETIME_TIMESTAMP_FILE", clockFile.toString(),
        "FAKETIME_CACHE_DURATION", "1",
        "FAKETIME_DONT_FAKE_MONOTONIC", "1",
        "FAKETIME_FORCE_MONOTONIC_FIX", "0");
  }

  /** Sets the offset of a fake clock, such as {@code +2h}. The process sees it within a second. */
  void shiftClock(String offset) throws IOException {
    Path next = Files.writeString(clockFile.resolveSibling("next.clock"), offset);
    Files.move(next, clockFile, ATOMIC_MOVE);
  }

  /** Gives it a disk of its own, before its first start. */
  void mountDisk(int megabytes) throws IOException {
    disk = new SmallDisk(directory.getParent(), megabytes);
  }

  /** Kills it, and unmounts its disk. */
  synchronized void close() {
    kill();
    if (disk != null) {
      disk.close();
      disk = null;
    }
  }

  /** Makes every write to a file fail, until the next start. */
  void breakDisk() {
    Launcher.of("prlimit", "--pid", runs.getLast().pid(), "--fsize=0").run();
  }

  /** Lets it open nothing more, until the result runs. */
  Runnable exhaustDescriptors() {
    long pid = runs.getLast().pid();
    String limit =
        Launcher.of("prlimit", "--pid", pid, "--nofile", "--output=SOFT", "--noheadings")
            .run()
            .strip();
    Launcher.of("prlimit", "--pid", pid, "--nofile=3:").run();
    return () -> Launcher.of("prlimit", "--pid", pid, "--nofile=" + limit + ":").tryRun();
  }

  /** The body of a page of its metrics port; empty unless it answers with 200. */
  String get(String path) {
    try {
      URLConnection request =
          URI.create("http://" + ip + ":" + metricsPort + path).toURL().openConnection();
      request.setConnectTimeout(2000);
      request.setReadTimeout(2000);
      try (InputStream in = request.getInputStream()) {
        return new String(in.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException e) {
      return "";
    }
  }

  boolean isRunning() {
    return !runs.isEmpty() && runs.getLast().isAlive();
  }

  void kill() {
    runs.forEach(ChildProcess::kill);
  }

  void terminate() {
    runs.getLast().terminate().awaitExit(0);
  }

  void signal(String name) {
    runs.getLast().signal(name);
  }

  /** The output of all runs. */
  String log() {
    return runs.stream().map(ChildProcess::output).collect(Collectors.joining());
  }

  void emptyDisk() throws IOException {
    Directories.delete(directory);
  }

  /** The reply to a command; an error if the node does not answer. */
  String call(String command) {
    return call(0, command);
  }

  String call(int database, String command) {
    if (!isRunning()) {
      throw new AssertionError(address + " has exited by itself");
    }
    try (RespClient client = new RespClient(ip, address.port(), 10_000)) {
      String selected = client.call("SELECT " + database);
      return ClientThreads.isError(selected) ? selected : client.call(command);
    } catch (IOException e) {
      return "-" + e;
    }
  }

  /** A number of {@code INFO} or {@code CLUSTER INFO}; -1 if the node does not answer. */
  long number(String field) {
    String info = call(field.startsWith("cluster_") ? status : "INFO");
    Matcher line = Pattern.compile("(?m)^" + field + ":(-?\\d+)").matcher(info);
    return line.find() ? Long.parseLong(line.group(1)) : -1;
  }

  boolean hasAlarm(String name) {
    return Pattern.compile("state=\\S*" + name + "[^,]*myself=yes")
        .matcher(call("CLUSTER MEMBERS"))
        .find();
  }

  /** Whether a new connection to {@code leader-port} reaches a leader. */
  boolean relays() {
    try (RespClient client = new RespClient(ip, leaderPort, 10_000)) {
      return client.call("INFO replication").contains("role:master");
    } catch (IOException e) {
      return false;
    }
  }

  boolean leads() {
    return number("cluster_raft_leader") == 1;
  }

  boolean isReady() {
    String info = call(status);
    return info.contains("_state:ok") && info.contains("cluster_raft_caught_up:1");
  }
}
