package io.miniredis.server.command.server;

import io.miniredis.server.command.shared.ProcessSampler;
import io.miniredis.server.engine.stats.HotKeyReport;
import io.miniredis.server.engine.stats.HotKeys;
import io.miniredis.server.metrics.ProcessStats;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

/**
 * INFO cpu: processor time of the whole process, including the threads of the JVM, and of the first
 * event loop, which stands for Redis's main thread. There are no child processes. Guarded by the
 * locks of all shards.
 */
final class InfoCpu {
  private static final int DIGITS = 6;
  private static final double NANOS_PER_SECOND = 1e9;

  private ProcessStats sampled = new ProcessStats(0, 0);
  private long userNanos; // of the main thread
  private long systemNanos;

  @SuppressWarnings("ReferenceEquality") // the sampler has one instance for each reading
  void write(InfoText text, ProcessSampler process, Thread main) {
    ProcessStats cpu = process.cpu();
    if (cpu != sampled) {
      sampled = cpu;
      read(main);
    }
    text.section("CPU")
        .put("used_cpu_sys", cpu.systemSeconds(), DIGITS)
        .put("used_cpu_user", cpu.userSeconds(), DIGITS)
        .put("used_cpu_sys_children", 0, DIGITS)
        .put("used_cpu_user_children", 0, DIGITS)
        .put("used_cpu_sys_main_thread", systemNanos / NANOS_PER_SECOND, DIGITS)
        .put("used_cpu_user_main_thread", userNanos / NANOS_PER_SECOND, DIGITS);
  }

  /**
   * The user time is coarser than the total, so their difference could fall; a counter must not.
   */
  private void read(Thread main) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    if (threads.isThreadCpuTimeSupported()) {
      userNanos = Math.max(userNanos, threads.getThreadUserTime(main.threadId()));
      systemNanos = Math.max(systemNanos, threads.getThreadCpuTime(main.threadId()) - userNanos);
    }
  }

  /** INFO hotkeys: empty unless HOTKEYS has results. */
  static void writeHotKeys(InfoText text, HotKeys hotKeys) {
    text.section("Hotkeys");
    HotKeyReport report = hotKeys.report();
    if (report != null) {
      text.put("hotkeys-tracking-active", report.isActive() ? 1 : 0);
    }
  }
}
