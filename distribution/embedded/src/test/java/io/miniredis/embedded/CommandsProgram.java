package io.miniredis.embedded;

import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.wiring.Server;
import io.miniredis.server.wiring.StartOptions;
import io.miniredis.testkit.TestClient;

/**
 * Runs each argument as a command, and prints the reply. The server has an append-only file, and
 * believes that its container has the MiB of the system property {@code container}.
 */
final class CommandsProgram {
  private CommandsProgram() {}

  public static void main(String[] commands) {
    StartOptions options =
        StartOptions.forTests()
            .set("dir", System.getProperty("directory"))
            .set("appendonly", "yes")
            .heapLimits(
                HeapLimits.ofEmbedded(30 << 20)
                    .within(Long.getLong("container") << 20, "the limit"));
    try (Server server = Server.start(options.copyForEmbedding());
        TestClient client = new TestClient(server.port())) {
      for (String command : commands) {
        String[] words = command.split(" ");
        System.out.println(words[0] + " " + client.send(words));
        while (client
            .send("INFO", "persistence")
            .matches("(?s).*aof_rewrite_(in_progress|scheduled):1.*")) {
          Thread.yield();
        }
      }
    }
  }
}
