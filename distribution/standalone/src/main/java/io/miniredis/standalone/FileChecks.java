package io.miniredis.standalone;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.persistence.AofCheck;
import io.miniredis.server.persistence.snapshot.RdbCheck;
import io.miniredis.server.wiring.AllCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The command lines of {@code check-rdb} and {@code check-aof}, also under the names of Redis. */
final class FileChecks {
  private FileChecks() {}

  static boolean isProgram(String word) {
    return word.matches("(redis-)?check-(rdb|aof)");
  }

  /**
   * Runs the program that the first word names.
   *
   * @return whether its exit status is 0
   */
  static boolean run(List<String> words, String version) {
    String program = words.get(0);
    List<String> args = words.subList(1, words.size());
    if (args.equals(List.of("-v")) || args.equals(List.of("--version"))) {
      System.out.println(version.replace("Redis server", program));
      return true;
    }
    boolean asRedis = program.startsWith("redis-");
    return program.endsWith("rdb") ? checkRdb(args, asRedis) : checkAof(args, asRedis);
  }

  private static boolean checkRdb(List<String> args, boolean asRedis) {
    if (args.size() != 1) {
      System.err.println("usage: mini-redis check-rdb FILE");
      return false;
    }
    RdbCheck.Verdict verdict = RdbCheck.verdict(Path.of(args.get(0)), System.out::println);
    if (asRedis && verdict != RdbCheck.Verdict.DAMAGED) {
      System.out.println("\\o/ RDB looks OK! \\o/");
      return true;
    }
    return verdict == RdbCheck.Verdict.VALID;
  }

  private static boolean checkAof(List<String> args, boolean asRedis) {
    AofCheck.Task task = aofTask(args, asRedis);
    if (task == null && asRedis) {
      System.out.println(
          "Usage: redis-check-aof [--fix|--truncate-to-timestamp $timestamp]"
              + " <file.manifest|file.aof>");
      return false;
    }
    if (task == null) {
      System.err.println(
          "usage: mini-redis check-aof [--fix | --truncate-to-timestamp SECONDS] FILE");
      return false;
    }
    Path file = Path.of(args.get(args.size() - 1));
    CommandTable commands = asRedis ? null : AllCommands.table();
    return new AofCheck(task, commands, System.out::println, FileChecks::confirms).check(file);
  }

  private static AofCheck.@Nullable Task aofTask(List<String> args, boolean asRedis) {
    if (args.size() == 1) {
      return AofCheck.Task.check();
    }
    if (args.size() == 2 && args.get(0).equals("--fix")) {
      return AofCheck.Task.fix();
    }
    if (args.size() != 3
        || !args.get(0).equals("--truncate-to-timestamp")
        || !args.get(1).matches("[0-9]{1,18}")) {
      return null;
    }
    long seconds = Long.parseLong(args.get(1));
    return asRedis && seconds == 0 ? AofCheck.Task.check() : AofCheck.Task.truncate(seconds);
  }

  private static boolean confirms(String prompt) {
    System.out.print(prompt);
    System.out.flush();
    try {
      int answer = System.in.read();
      return answer == 'y' || answer == 'Y';
    } catch (IOException e) {
      return false;
    }
  }
}
