package io.miniredis.embedded;

import io.miniredis.server.CommandException;
import io.miniredis.server.MiniRedis;

/** Runs each argument as a command, on a server with an append-only file, and prints the reply. */
final class CommandsProgram {
  private CommandsProgram() {}

  public static void main(String[] commands) {
    try (MiniRedis server =
        MiniRedis.builder()
            .config("dir", System.getProperty("directory"))
            .config("appendonly", "yes")
            .start()) {
      for (String command : commands) {
        String[] words = command.split(" ");
        System.out.println(words[0] + " " + reply(server, words));
        while (server
            .execute("INFO", "persistence")
            .text()
            .matches("(?s).*aof_rewrite_(in_progress|scheduled):1.*")) {
          Thread.yield();
        }
      }
    }
  }

  private static Object reply(MiniRedis server, String[] words) {
    try {
      return server.execute(words);
    } catch (CommandException e) {
      return e.getMessage();
    }
  }
}
