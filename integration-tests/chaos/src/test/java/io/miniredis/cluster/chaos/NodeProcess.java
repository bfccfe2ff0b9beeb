package io.miniredis.cluster.chaos;

import io.miniredis.cluster.testing.Addresses;
import io.miniredis.cluster.testing.RespClient;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Directories;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** A server in a process of its own, with the class path of this one. */
final class NodeProcess {
  private static final String JVM_FLAGS =
      "-Xmx256m -XX:-UsePerfData"
          + " --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow"
          + " -Dslf4j.provider=io.miniredis.standalone.logging.LogProvider -Dslf4j.internal.verbosity=WARN";

  final NodeAddress address = Addresses.next();
  final int realBusPort = FreePorts.next();

  private final Path directory;
  private final String status; // the command that reports the state
  private final List<ChildProcess> runs = new CopyOnWriteArrayList<>();

  NodeProcess(Path parent, boolean hasSlots) {
    status = hasSlots ? "CLUSTER INFO" : "INFO cluster";
    directory = parent.resolve(String.valueOf(address.port()));
  }

  void start(List<String> settings) throws IOException {
    runs.add(
        Launcher.java(JVM_FLAGS.split(" "), "-cp", Launcher.CLASS_PATH)
            .arguments("io.miniredis.standalone.Main", "--dir", Files.createDirectories(directory))
            .arguments("--bind", address.host(), "--port", address.port())
            .arguments("--cluster-port", realBusPort, settings)
            .start());
  }

  void kill() {
    runs.forEach(ChildProcess::kill);
  }

  void terminate() {
    runs.getLast().terminate().awaitExit();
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
    if (!runs.getLast().isAlive()) {
      throw new AssertionError(address + " has exited by itself");
    }
    try (RespClient client = new RespClient(address.port(), 10_000)) {
      String selected = client.call("SELECT " + database);
      return ClientThreads.isError(selected) ? selected : client.call(command);
    } catch (IOException e) {
      return "-" + e;
    }
  }

  boolean leads() {
    return call(status).contains("cluster_raft_leader:1");
  }

  boolean isReady() {
    String info = call(status);
    return info.contains("_state:ok") && info.contains("cluster_raft_caught_up:1");
  }
}
