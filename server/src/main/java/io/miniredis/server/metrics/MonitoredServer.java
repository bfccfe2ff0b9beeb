package io.miniredis.server.metrics;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The server as its endpoint sees it. The endpoint's threads call these methods also while commands
 * hold the keyspace, so none may wait for a lock of it.
 */
public interface MonitoredServer {
  /** Figures in the format of INFO: lines of {@code name:value}. */
  String info();

  /** Whether the metrics may show the names of job groups, which are often those of customers. */
  boolean showsJobGroupNames();

  /** The event loops that run commands. */
  List<Executor> eventLoops();

  /** The reason why clients should not come, such as {@code starting}; null if they may. */
  @Nullable String unavailable();

  /**
   * The reasons of the active alarms of a group's member, by names such as {@code disk-stalled}.
   */
  Map<String, String> alarms();

  /** The error that writes get now; null if they are accepted. */
  @Nullable String writeRefusal();
}
