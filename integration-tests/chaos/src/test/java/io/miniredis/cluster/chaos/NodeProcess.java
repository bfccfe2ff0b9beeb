package io.miniredis.cluster.chaos;

import static io.miniredis.testkit.Await.patiently;

import io.miniredis.cluster.testing.Addresses;
import io.miniredis.cluster.testing.RespClient;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.testkit.Directories;
import io.miniredis.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A server in a process of its own, with the class path of this one. */
final class NodeProcess {
  private static final String JVM_FLAGS =
      "-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData"
          + " --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow"
          + " -Dslf4j.provider=io.miniredis.standalone.logging.LogProvider -Dslf4j.internal.verbosity=WARN";

  final NodeAddress address = Addresses.next();
  final int realBusPort = FreePorts.next();
  final Path log;
  private final Path directory;
  private final String status; // the command that reports the state
  private volatile Process process;

  NodeProcess(Path parent, boolean hasSlots) {
    status = hasSlots ? "CLUSTER INFO" : "INFO cluster";
    directory = parent.resolve(String.valueOf(address.port()));
    log = parent.resolve(address.port() + ".log");
  }

  void start(List<String> settings) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(JVM_FLAGS.split(" ")));
    command.addAll(
        List.of("-cp", System.getProperty("java.class.path"), "io.miniredis.standalone.Main"));
    command.addAll(List.of("--port", "" + address.port(), "--cluster-port", "" + realBusPort));
    command.addAll(
        List.of("--bind", address.host(), "--dir", Files.createDirectories(directory).toString()));
    command.addAll(settings);
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
  }

  void kill() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  void terminate() {
    process.destroy();
    patiently(address + " has ended", () -> !process.isAlive());
  }

  void signal(String name) throws IOException {
    if (new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
            .start()
            .onExit()
            .join()
            .exitValue()
        != 0) {
      throw new IOException("Cannot send " + name + " to " + address);
    }
  }

  void emptyDisk() throws IOException {
    Directories.delete(directory);
  }

  /** The reply to a command; an error if the node does not answer. */
  String call(String command) {
    return call(0, command);
  }

  String call(int database, String command) {
    if (!process.isAlive()) {
      throw new AssertionError(address + " has ended by itself; see " + log);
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
