package io.miniredis.standalone;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.engine.stats.MiniRedisVersion;
import io.miniredis.server.persistence.snapshot.TemporarySnapshots;
import io.miniredis.server.wiring.Server;
import io.miniredis.server.wiring.StartOptions;
import io.miniredis.standalone.logging.ServerLoggerFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server as a process: handles signals, and sets the exit status.
 *
 * <p>SIGTERM and SIGINT shut the server down as {@code shutdown-on-sigterm} and {@code
 * shutdown-on-sigint} demand; SIGINT during a shutdown exits at once. As with Redis, the server
 * continues if its data cannot be saved, and after SHUTDOWN ABORT. The status is 0 after a
 * requested shutdown, 3 for an exhausted heap, else 1.
 */
final class ServerProcess {
  private static final int FAILURE = 1;
  private static final int OUT_OF_MEMORY = 3; // as of -XX:+ExitOnOutOfMemoryError
  private static final long LOG_MILLIS = 1000;

  /** The system property in which {@code bin/mini-redis} passes the largest heap that fits. */
  private static final String FITTING_HEAP_MIB = "mini-redis.fitting-heap-mib";

  /** The system property that {@code bin/mini-redis} sets if it passes a start-up cache. */
  private static final String HAS_CACHE = "mini-redis.startup-cache";

  private final Logger log = LoggerFactory.getLogger(ServerProcess.class);
  private final Config config;
  private final Supervisor supervisor;
  private final HeapLimits limits;
  private final byte[] exhausted; // an exhausted heap has no room to build this line
  private final String pidFile;
  private final AtomicBoolean ending = new AtomicBoolean();
  private volatile @Nullable Server server;
  private volatile boolean ready;

  private ServerProcess(Config config, Supervisor supervisor, HeapLimits limits) {
    this.config = config;
    this.supervisor = supervisor;
    this.limits = limits;
    this.exhausted =
        ("mini-redis: the heap is exhausted (OutOfMemoryError); raise " + limits.setting() + "\n")
            .getBytes(StandardCharsets.US_ASCII);
    this.pidFile = config.path(Settings.PIDFILE);
  }

  /** Runs a server until the process ends. */
  static void serve(Config config, Supervisor supervisor) {
    ListenAddresses.require(config);
    if (LoggerFactory.getILoggerFactory() instanceof ServerLoggerFactory serverLoggerFactory) {
      serverLoggerFactory.configure(config);
    }
    long heap = Runtime.getRuntime().maxMemory();
    Long fittingMib = Long.getLong(FITTING_HEAP_MIB);
    long fitting = fittingMib == null ? Long.MAX_VALUE : fittingMib << 20;
    HeapLimits limits =
        new ProcessMemoryLimit(Path.of("/")).applyTo(HeapLimits.ofWholeHeap(), heap, fitting);
    List<String> warnings = StartupChecks.check(config, heap, fitting, limits.process());
    OomScore.follow(config, Path.of("/proc/self/oom_score_adj"));
    new ServerProcess(config, supervisor, limits).run(warnings);
  }

  /** Writes the queued log lines, with a timeout for a stuck disk. */
  static void flushLogs() {
    if (LoggerFactory.getILoggerFactory() instanceof ServerLoggerFactory serverLoggerFactory) {
      serverLoggerFactory.flush(LOG_MILLIS);
    }
  }

  private void run(List<String> warnings) {
    Thread hook = new Thread(this::jvmExits, "shutdown");
    Runtime.getRuntime()
        .addShutdownHook(hook); // for a Windows service, and if signals cannot be handled
    supervisor.loading();
    Server started = start();
    Thread.setDefaultUncaughtExceptionHandler(this::threadFailed);
    HeapWatchdog.start(this::heapExhausted);
    ready = true;
    SignalHandlers.handle(this::signalled, log); // a signal may follow the next lines at once
    config.warnings().forEach(log::warn);
    warnings.forEach(this::warnCaller);
    if (Boolean.getBoolean(HAS_CACHE)
        && !System.getProperty("java.vm.info", "").contains("sharing")) {
      log.info(
          "The JVM cannot use the start-up cache, so the start and the warm-up take longer. The"
              + " usual causes are a heap of 32 GiB or more, ZGC, and Java agents");
    }
    supervisor.warning(config).ifPresent(log::warn);
    if (config.isOn(Settings.DAEMONIZE) && !Daemon.canOutliveThisProcess()) {
      log.warn("daemonize has no effect on process 1: its exit would stop the container");
    }
    log.info(
        "Ready to accept connections {} (Mini-Redis {}, {}, {} event loops, pid {})",
        ListenAddresses.of(config),
        MiniRedisVersion.own(),
        started.transport(),
        started.eventLoops(),
        ProcessHandle.current().pid());
    PidFile.write(pidFile, pidFile.equals(Daemon.DEFAULT_PID_FILE) ? log::warn : this::warnCaller);
    supervisor.ready();
    if (Daemon.isThisProcess()) {
      Daemon.detach(config.path(Settings.LOGFILE));
    }
    try {
      new CountDownLatch(1).await(); // forever: the server's threads are daemons
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Logs a warning of the start. The process that waits for a daemon sees it even with a log file.
   */
  private void warnCaller(String warning) {
    log.warn(warning);
    if (Daemon.isThisProcess() && !config.path(Settings.LOGFILE).isEmpty()) {
      System.err.println("mini-redis: " + warning);
    }
  }

  /** A command survives a failed allocation. A server that has lost a thread to one does not. */
  private void threadFailed(Thread thread, Throwable cause) {
    if (cause instanceof OutOfMemoryError) {
      heapExhausted();
    }
    log.error("Uncaught exception in thread {}", thread.getName(), cause);
  }

  private void heapExhausted() {
    try {
      System.err.write(exhausted, 0, exhausted.length);
      System.err.flush();
    } finally {
      Runtime.getRuntime().halt(OUT_OF_MEMORY);
    }
  }

  private void listens(Server listening) {
    server = listening;
    listening.engine().identity().supervisor(supervisor.name());
    log.info("PID: {}, Server initialized", ProcessHandle.current().pid());
  }

  private Server start() {
    try {
      return Server.start(
          ImageHealthCheck.addTo(StartOptions.of(config))
              .heapLimits(limits)
              .onListening(this::listens)
              .onShutdown(this::ended)
              .onFailure(() -> exit(FAILURE)));
    } catch (UncheckedIOException e) {
      log.error("Fatal error, can't start: {}", e.getMessage());
      throw e;
    }
  }

  /** Ends the process after SHUTDOWN, also while the server is still loading. */
  private void ended() {
    log.info("Mini-Redis is now ready to exit, bye bye...");
    exit(0);
  }

  private void exit(int status) {
    supervisor.stopping();
    if (ready) {
      PidFile.delete(pidFile, log);
    }
    flushLogs();
    Runtime.getRuntime().halt(status);
  }

  private void signalled(String name) {
    // A second SIGTERM must not abort the last save: wrappers such as timeout send two.
    if (ending.compareAndSet(false, true)) {
      new Thread(() -> end("SIG" + name), "mini-redis-ending").start();
    } else if (name.equals("INT")) {
      log.warn("You insist... exiting now.");
      deleteUnfinishedSnapshot();
      exit(FAILURE);
    }
  }

  private void deleteUnfinishedSnapshot() {
    Path snapshot = config.get(Settings.DIR).resolve(config.get(Settings.DBFILENAME));
    try {
      Files.deleteIfExists(TemporarySnapshots.of(snapshot));
    } catch (IOException e) {
      log.warn(
          "Could not delete the incomplete snapshot; the next start deletes it: {}",
          FileErrors.describe(e));
    }
  }

  /** The JVM cannot be stopped from exiting, so a failed save must show in the status. */
  private void jvmExits() {
    if (!end("JVM shutdown")) {
      log.error(
          "The JVM exits anyway: all changes since the last save are lost, unless they are in the append-only file");
      exit(FAILURE);
    }
  }

  /** Returns false if the server runs on. */
  private boolean end(String reason) {
    log.info("Received {} scheduling shutdown...", reason);
    Server running = server;
    if (running == null) { // no client has written yet: there is nothing to save
      log.warn("The server is still starting, exiting now.");
      exit(0);
      return true;
    }
    List<String> options =
        config.get(
            reason.equals("SIGINT") ? Settings.SHUTDOWN_ON_SIGINT : Settings.SHUTDOWN_ON_SIGTERM);
    supervisor.status("Shutting down");
    boolean ends = false;
    try {
      ends = running.shutDown(options);
    } catch (RuntimeException e) {
      log.error("The shutdown failed", e);
      exit(FAILURE);
    }
    if (!ends) {
      supervisor.status(
          "The shutdown failed or was aborted, so the server still runs: see its log");
      ending.set(false);
    }
    return ends;
  }
}
