package io.miniredis.standalone;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.standalone.logging.ServerLoggerFactory;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Runs the server in the background (setting {@code daemonize}).
 *
 * <p>A JVM cannot fork, so it starts a second one with the same flags, in a session of its own. The
 * daemon gets the settings on its standard input, since a pipe among their sources can be read only
 * once. Until it is ready, it shares the caller's standard output, and the first JVM relays its
 * standard error. Then it writes {@link #READY} there and closes all three streams, and the first
 * JVM exits.
 */
final class Daemon {
  static final String DEFAULT_PID_FILE = "/var/run/redis.pid";

  private static final String PROPERTY = "mini-redis.daemon";
  private static final String READY = "\0ready";
  private static final List<String> FLAG_VARIABLES =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  /** Commands that run a program in a new session, under the same process id. macOS has Perl. */
  private static final List<List<String>> NEW_SESSION =
      List.of(
          List.of("setsid"),
          List.of("perl", "-MPOSIX", "-e", "setsid; exec { $ARGV[0] } @ARGV; die $!"));

  private Daemon() {}

  /** Whether this process is the one in the background. */
  static boolean isThisProcess() {
    return Boolean.getBoolean(PROPERTY);
  }

  /** False for the first process of a container, whose exit kills all others. */
  static boolean canOutliveThisProcess() {
    return ProcessHandle.current().pid() != 1;
  }

  /**
   * Starts the daemon, and waits until it is ready or has exited.
   *
   * @param args the arguments of this process, which only the process list needs
   * @param file the file that CONFIG REWRITE writes
   * @return the exit status for this process
   */
  static int start(List<String> args, @Nullable Path file, List<ConfigDirective> directives) {
    if (File.separatorChar == '\\') {
      throw new ConfigException(
          "daemonize is not supported on Windows: set 'daemonize no', and run the server as a"
              + " service");
    }
    Process daemon = spawn(args);
    send(daemon, file, directives);
    try (BufferedReader errors = daemon.errorReader(StandardCharsets.UTF_8)) {
      for (String line = errors.readLine(); line != null; line = errors.readLine()) {
        if (line.endsWith(READY)) {
          return 0;
        }
        System.err.println(line);
      }
    } catch (IOException e) {
      daemon.destroy();
      throw new UncheckedIOException(e);
    }
    int status = daemon.onExit().join().exitValue();
    System.err.println(
        "mini-redis: the server exited with status " + status + " before it was ready");
    return Math.max(1, status);
  }

  private static Process spawn(List<String> args) {
    List<String> failures = new ArrayList<>();
    for (List<String> prefix : NEW_SESSION) {
      List<String> command = new ArrayList<>(prefix);
      command.addAll(javaCommand());
      command.addAll(args);
      try {
        return new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.INHERIT).start();
      } catch (IOException e) {
        failures.add(e.getMessage());
      }
    }
    throw new ConfigException(
        "daemonize needs setsid or perl on the PATH: " + String.join("; ", failures));
  }

  /** The command of this JVM, up to the program's arguments. */
  private static List<String> javaCommand() {
    List<String> command =
        new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments());
    for (String variable : FLAG_VARIABLES) { // the daemon inherits these
      for (String flag : System.getenv().getOrDefault(variable, "").split("\\s+", -1)) {
        command.remove(flag);
      }
    }
    command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-D" + PROPERTY + "=true");
    String classPath = System.getProperty("java.class.path");
    if (System.getProperty("sun.java.command", "").startsWith(classPath)) {
      command.addAll(List.of("-jar", classPath)); // its manifest allows native access
    } else {
      command.addAll(List.of("-cp", classPath, "io.miniredis.standalone.Main"));
    }
    return command;
  }

  private static void send(Process daemon, @Nullable Path file, List<ConfigDirective> directives) {
    try (DataOutputStream out = new DataOutputStream(daemon.getOutputStream())) {
      write(out, Objects.toString(file, ""));
      out.writeInt(directives.size());
      for (ConfigDirective directive : directives) {
        write(out, directive.where());
        write(out, directive.name());
        out.writeInt(directive.args().size());
        for (String argument : directive.args()) {
          write(out, argument);
        }
        out.writeBoolean(directive.isOfConfigFile());
        write(out, directive.valueFile());
      }
    } catch (IOException e) {
      daemon.destroy(); // it has exited already, and its output says why
    }
  }

  /** In the daemon: reads the settings that {@link #start} has sent. */
  static Config receiveConfig() {
    try (DataInputStream in = new DataInputStream(System.in)) {
      String file = read(in);
      List<ConfigDirective> directives = new ArrayList<>();
      for (int left = in.readInt(); left > 0; left--) {
        String where = read(in);
        String name = read(in);
        List<String> args = new ArrayList<>();
        for (int words = in.readInt(); words > 0; words--) {
          args.add(read(in));
        }
        directives.add(new ConfigDirective(where, name, args, in.readBoolean(), read(in)));
      }
      Config config = new Config(file.isEmpty() ? null : Path.of(file));
      config.load(directives);
      if (config.get(Settings.PIDFILE).isEmpty()) {
        config.put(Settings.PIDFILE, DEFAULT_PID_FILE);
      }
      return config;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes characters as they are: those that stand for invalid bytes have no encoding. */
  private static void write(DataOutputStream out, String text) throws IOException {
    out.writeInt(text.length());
    out.writeChars(text);
  }

  private static String read(DataInputStream in) throws IOException {
    char[] text = new char[in.readInt()];
    for (int i = 0; i < text.length; i++) {
      text[i] = in.readChar();
    }
    return new String(text);
  }

  /**
   * In the daemon: lets the caller go on.
   *
   * @param logFile also gets the standard error from now on; if empty, the log is discarded
   */
  static void detach(String logFile) {
    ServerProcess.flushLogs();
    if (logFile.isEmpty() && LoggerFactory.getILoggerFactory() instanceof ServerLoggerFactory log) {
      log.discard();
    }
    PrintStream toCaller = System.err;
    if (!logFile.isEmpty()) {
      System.setErr(new PrintStream(new Appender(Path.of(logFile)), true, StandardCharsets.UTF_8));
    }
    System.out.close(); // the JDK points a closed standard stream at /dev/null
    toCaller.println(READY);
    toCaller.close();
  }

  /** Opens the file for each write, so that it may be rotated. */
  private static final class Appender extends OutputStream {
    private final Path file;

    Appender(Path file) {
      this.file = file;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      try (OutputStream out = Files.newOutputStream(file, CREATE, APPEND)) {
        out.write(bytes, offset, length);
      }
    }
  }
}
