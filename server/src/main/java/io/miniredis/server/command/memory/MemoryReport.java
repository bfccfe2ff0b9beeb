package io.miniredis.server.command.memory;

import io.miniredis.server.command.shared.MemoryBreakdown;
import java.util.ArrayList;
import java.util.List;

/** The report of MEMORY DOCTOR: possible problems in the use of memory. */
final class MemoryReport {
  private static final long SMALL = 5L << 20;
  private static final long LARGE_CLIENT = 200 * 1024;
  private static final double MUCH_MORE = 1.5;
  private static final double NEARLY = 0.9;

  private MemoryReport() {}

  /**
   * Writes the report.
   *
   * @param limit {@code maxmemory} in bytes, or 0
   * @param maxHeap the maximum size of the JVM's heap in bytes
   * @param setting what a user must raise for a larger heap
   */
  static String of(MemoryBreakdown memory, long limit, long maxHeap, String setting, long clients) {
    if (memory.used() < SMALL) {
      return "Too little memory is in use for a diagnosis.\n";
    }
    List<String> findings = findings(memory, limit, maxHeap, setting, clients);
    if (findings.isEmpty()) {
      return "No memory issues were found.\n";
    }
    StringBuilder text = new StringBuilder("Possible memory issues:\n\n");
    findings.forEach(finding -> text.append("- ").append(finding).append('\n'));
    return text.toString();
  }

  private static List<String> findings(
      MemoryBreakdown memory, long limit, long maxHeap, String setting, long clients) {
    List<String> findings = new ArrayList<>();
    if (memory.peak() > MUCH_MORE * memory.used()) {
      findings.add(
          "Peak memory usage ("
              + memory.peak()
              + " bytes) was more than 150% of the current usage. The JVM may"
              + " not have returned the difference to the operating system.");
    }
    if (limit > 0 && memory.used() > NEARLY * limit) {
      findings.add(
          "Memory usage is above 90% of maxmemory: keys will soon be evicted, or commands refused.");
    }
    if (limit > NEARLY * maxHeap || (limit == 0 && memory.used() > maxHeap / 2)) {
      findings.add(
          "The JVM's heap ("
              + maxHeap
              + " bytes at most) may be full before anything is evicted: set maxmemory to about"
              + " half of it, or raise "
              + setting
              + ".");
    }
    if (clients > 0 && memory.clients() / clients > LARGE_CLIENT) {
      findings.add(
          "Clients take more than 200 KiB each: they send large commands, or do not read their"
              + " replies. CLIENT LIST shows which (qbuf, omem),"
              + " and client-output-buffer-limit disconnects them.");
    }
    return findings;
  }
}
