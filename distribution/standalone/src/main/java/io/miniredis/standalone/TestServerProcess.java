package io.miniredis.standalone;

import io.miniredis.server.Journal;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.config.CommandLine;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.wiring.Server;
import io.miniredis.server.wiring.StartOptions;
import io.miniredis.standalone.logging.ServerLoggerFactory;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.LoggerFactory;

/**
 * {@code mini-redis test-server}: the server of {@link MiniRedis#start()} as a process, for tests
 * in other languages. It prints its URI when it is ready, and exits with its parent.
 *
 * <p>It reads no {@code MINI_REDIS_*} variables: they describe the developer's own server, whose
 * files a reset would empty.
 */
final class TestServerProcess {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private TestServerProcess() {}

  /** Runs the server until the process ends. */
  static void serve(List<String> args) {
    Optional<ProcessHandle> parent = parent();
    CommandLine line = CommandLine.parse(args);
    if (line.action() != CommandLine.Action.SERVE) {
      System.out.print(CommandLine.help());
      return;
    }
    if (line.file() != null || line.standardInput()) {
      throw new ConfigException("test-server takes only --setting value, see --help");
    }
    StartOptions options =
        ImageHealthCheck.addTo(StartOptions.forTests())
            .heapLimits(HeapLimits.ofWholeHeap())
            .set("enable-test-commands", "yes")
            .set("appendonly", "no") // also with --dir
            .set("journal-max-len", Integer.toString(Journal.DEFAULT_LENGTH))
            .onShutdown(() -> exit(0))
            .onFailure(() -> exit(1));
    List<ConfigDirective> logging =
        new ArrayList<>(List.of(new ConfigDirective("", "loglevel", List.of("warning"))));
    for (ConfigDirective option : line.directives(InputStream.nullInputStream(), Map.of())) {
      if (option.name().startsWith("log")) { // set() leaves the log to its program
        logging.add(option);
      } else if (option.name().equals("port") && option.args().equals(List.of("0"))) {
        options.port(0);
      } else {
        options.set(option.name(), option.args().toArray(String[]::new));
      }
    }
    Config config = options.config();
    List<String> warnings = config.embeddedWarnings();
    config.load(logging);
    if (LoggerFactory.getILoggerFactory() instanceof ServerLoggerFactory logs) {
      logs.useStandardError();
      logs.configure(config);
    }
    warnings.forEach(LoggerFactory.getLogger(TestServerProcess.class)::warn);
    Server server = Server.start(options);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server), "shutdown"));
    System.out.println(server.uri());
    // A parent that has exited before the JVM began shows as a closed pipe.
    while (!System.out.checkError() && parent.equals(parent())) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    stop(server);
  }

  /** The process that has started this one, apart from the interpreter of mini-redis.cmd. */
  private static Optional<ProcessHandle> parent() {
    return ProcessHandle.current()
        .parent()
        .flatMap(parent ->
            parent.info().command().orElse("").endsWith("\\cmd.exe")
                ? parent.parent()
                : Optional.of(parent));
  }

  private static void stop(Server server) {
    int status = 1;
    try {
      server.close();
      status = 0;
    } finally {
      exit(status);
    }
  }

  private static void exit(int status) {
    ServerProcess.flushLogs();
    Runtime.getRuntime().halt(status);
  }
}
