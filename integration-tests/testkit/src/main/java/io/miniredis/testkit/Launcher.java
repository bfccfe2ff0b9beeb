package io.miniredis.testkit;

import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Starts the child processes of all tests.
 *
 * <p>An argument may be any object. A collection or an array stands for its elements, and anything
 * else for its {@code toString()}.
 *
 * <p>A child does not inherit the variables with which the user's shell configures JVMs, the server
 * or redis-cli. They would change what is tested, and a JVM also reports them in its output.
 */
public final class Launcher {
  /** The class path of this JVM. */
  public static final String CLASS_PATH = System.getProperty("java.class.path");

  /** The home directory of this JVM's JDK. */
  public static final Path JDK = Path.of(System.getProperty("java.home"));

  private static final List<String> FAST_START =
      List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:MetaspaceSize=256m");

  private static final List<String> JVM_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private final ProcessBuilder builder = new ProcessBuilder().redirectErrorStream(true);
  private Duration timeout = Duration.ofMinutes(2);
  private String input = "";

  /** The exit status and the output of a process. */
  public record Result(int status, String output) {}

  private Launcher() {
    builder.environment().keySet().removeIf(Launcher::isUsersSetting);
  }

  private static boolean isUsersSetting(String variable) {
    return JVM_VARIABLES.contains(variable)
        || variable.startsWith("MINI_REDIS_")
        || variable.startsWith("REDISCLI_");
  }

  /**
   * The {@code -D} options that the user's shell gives to all JVMs. A child that downloads
   * something, such as Maven, needs them for the user's proxy and trust store.
   */
  public static String usersSystemProperties() {
    Pattern option = Pattern.compile("(\"[^\"]*\"|'[^']*'|\\S)+");
    return JVM_VARIABLES.stream()
        .flatMap(name -> option.matcher(System.getenv().getOrDefault(name, "")).results())
        .map(MatchResult::group)
        .filter(word -> word.matches("[\"']?-D.*"))
        .collect(Collectors.joining(" "));
  }

  /** A program and its arguments. */
  public static Launcher of(Object... command) {
    return new Launcher().arguments(command);
  }

  /** A JVM of this JDK, with flags for a fast start. */
  public static Launcher java(Object... arguments) {
    return of(JDK.resolve("bin").resolve("java"), FAST_START, arguments);
  }

  /** The main method of a class, in a JVM with the class path of this one. */
  public static Launcher mainClass(Class<?> program, Object... arguments) {
    return java("-cp", CLASS_PATH, program.getName(), arguments);
  }

  /** The class path of this JVM, without the entries that contain one of these texts. */
  public static String classPathWithout(String... texts) {
    return Stream.of(CLASS_PATH.split(File.pathSeparator))
        .filter(entry -> Stream.of(texts).noneMatch(entry::contains))
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** A class path of only the jars and directories that these classes come from. */
  public static String classPathOf(Class<?>... types) {
    return Stream.of(types)
        .map(type -> type.getProtectionDomain().getCodeSource().getLocation().toString())
        .map(location -> Path.of(URI.create(location)).toString())
        .distinct()
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** Appends arguments to the command line. */
  public Launcher arguments(Object... arguments) {
    for (Object argument : arguments) {
      if (argument instanceof Collection<?> several) {
        arguments(several.toArray());
      } else if (argument instanceof Object[] several) {
        arguments(several);
      } else {
        builder.command().add(argument.toString());
      }
    }
    return this;
  }

  /** The command line so far. */
  public List<String> command() {
    return List.copyOf(builder.command());
  }

  /** Sets the working directory. */
  public Launcher directory(Path directory) {
    builder.directory(directory.toFile());
    return this;
  }

  /** Adds environment variables. */
  public Launcher environment(Map<String, String> variables) {
    builder.environment().putAll(variables);
    return this;
  }

  /** Removes all environment variables, also the inherited ones. */
  public Launcher clearEnvironment() {
    builder.environment().clear();
    return this;
  }

  /** Keeps standard error out of the output. Failure messages still show it. */
  public Launcher separateErrors() {
    builder.redirectErrorStream(false);
    return this;
  }

  /** Sets the limit of each wait for the process; the default is two minutes. */
  public Launcher timeout(Duration limit) {
    timeout = limit;
    return this;
  }

  /** Sets the standard input for {@link #run} and {@link #tryRun}. */
  public Launcher input(String text) {
    input = text;
    return this;
  }

  /**
   * Starts the process, which the caller must close.
   *
   * @throws java.io.UncheckedIOException if the program does not exist
   */
  public ChildProcess start() {
    return ChildProcess.start(builder, timeout);
  }

  /** Runs the process to its end, and returns its output. Fails unless the exit status is 0. */
  public String run() {
    try (ChildProcess process = start()) {
      process.write(input).closeInput();
      process.awaitExit(0);
      return process.output();
    }
  }

  /** Runs the process to its end, whatever its exit status. */
  public Result tryRun() {
    try (ChildProcess process = start()) {
      process.write(input).closeInput();
      return new Result(process.awaitExit(), process.output());
    }
  }
}
