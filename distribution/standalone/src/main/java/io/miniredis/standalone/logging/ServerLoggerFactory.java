package io.miniredis.standalone.logging;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.LogLevel;
import io.miniredis.server.engine.clock.Clock;
import io.miniredis.server.metrics.LossyLog;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.time.ZoneId;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;

/**
 * The loggers of the process, with their common output. Until {@link #configure}, notices and
 * warnings go to the standard output.
 */
public final class ServerLoggerFactory implements LossyLog, ILoggerFactory {
  private final ConcurrentHashMap<String, Logger> loggers = new ConcurrentHashMap<>();
  private final LogLayout layout =
      new LogLayout(ProcessHandle.current().pid(), ZoneId.systemDefault());
  private final AsyncLogWriter writer =
      new AsyncLogWriter(new LogSink.Stream(new FileOutputStream(FileDescriptor.out)), layout);
  private final Clock clock = Clock.system();
  private volatile LogLevel level = LogLevel.NOTICE;

  ServerLoggerFactory() {}

  @Override
  public Logger getLogger(String name) {
    return loggers.computeIfAbsent(name, n -> new ServerLogger(n, this));
  }

  /**
   * Applies the settings of the log, and follows their changes.
   *
   * @throws io.miniredis.server.settings.ConfigException if the file cannot be written
   */
  public void configure(Config config) {
    String file = config.path(Settings.LOGFILE);
    if (!file.isEmpty()) {
      writer.output(LogSink.File.open(file));
    }
    config.follow(Settings.LOG_FORMAT, writer::format);
    config.follow(Settings.LOG_TIMESTAMP_FORMAT, layout::timestampFormat);
    config.follow(Settings.HIDE_USER_DATA_FROM_LOG, layout::hideUserData);
    config.follow(Settings.LOGLEVEL, to -> level = to);
  }

  /** Writes to the standard error, for a process whose standard output is read by a program. */
  public void useStandardError() {
    writer.output(new LogSink.Stream(new FileOutputStream(FileDescriptor.err)));
  }

  /** Discards all further lines, without counting them as lost. */
  public void discard() {
    writer.output(bytes -> {});
  }

  /** Whether events of this level are logged. */
  boolean isEnabled(LogLevel of) {
    return of.compareTo(level) >= 0 && level != LogLevel.NOTHING;
  }

  long millis() {
    return clock.millis();
  }

  /** Queues an event, or counts it as dropped. Never blocks. */
  void log(LogEvent event) {
    writer.enqueue(event);
  }

  /** The number of dropped events: the disk was full, or the output was not read. */
  @Override
  public long lost() {
    return writer.lost();
  }

  /** Waits up to the given time until everything is written. The rest is lost. */
  public void flush(long millis) {
    writer.flush(millis);
  }
}
