package io.miniredis.server.command.memory;

import static io.miniredis.server.command.shared.HelpCommand.help;
import static io.miniredis.server.engine.CommandDefinition.command;
import static io.miniredis.server.engine.CommandDefinition.container;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.command.shared.MemoryBreakdown;
import io.miniredis.server.command.shared.ProcessSampler;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.ServerCron;
import io.miniredis.server.engine.client.SessionRegistry;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.stats.ServerStats;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** MEMORY: memory used by keys and by the server. */
public final class MemoryCommands {
  private final SessionRegistry sessionRegistry;
  private final ServerStats serverStats;
  private final MemoryBudget memoryBudget;
  private final ServerCron serverCron;
  private final ProcessSampler process;

  private MemoryCommands(
      SessionRegistry sessionRegistry,
      ServerStats serverStats,
      MemoryBudget memoryBudget,
      ServerCron serverCron,
      ProcessSampler process) {
    this.sessionRegistry = sessionRegistry;
    this.serverStats = serverStats;
    this.memoryBudget = memoryBudget;
    this.serverCron = serverCron;
    this.process = process;
  }

  public static List<CommandDefinition> all(ServerParts server) {
    Engine engine = server.engine();
    ProcessSampler process = new ProcessSampler();
    MemoryCommands memoryCommands =
        new MemoryCommands(
            engine.sessionRegistry(),
            engine.stats(),
            engine.memory(),
            engine.serverCron(),
            process);
    return List.of(
        container(
            CommandGroup.SERVER,
            "MEMORY",
            "4.0.0",
            "Commands about the use of memory.",
            command(MEMORY_DOCTOR, memoryCommands::doctor),
            help(CommandSpec.server("MEMORY HELP", 2, ""), "4.0.0"),
            command(MEMORY_MALLOC_STATS, MemoryCommands::mallocStats),
            command(MEMORY_PURGE, memoryCommands::purge),
            command(
                MemoryStats.MEMORY_STATS,
                new MemoryStats(engine.stats(), engine.memory(), server.scripting(), process)),
            command(MEMORY_USAGE, MemoryCommands::usage)));
  }

  static final CommandSpec MEMORY_DOCTOR =
      CommandSpec.server("MEMORY DOCTOR", 2, "")
          .locksAll()
          .tips("nondeterministic_output", "request_policy:all_shards", "response_policy:special")
          .docs("4.0.0", "O(1)", "Returns advice about the use of memory.");

  /** Replies with advice about the use of memory: text, verbatim in RESP3. */
  void doctor(Call call) {
    byte[] text =
        MemoryReport.of(
                MemoryBreakdown.of(call, serverStats, memoryBudget, process),
                memoryBudget.maxmemory(),
                Runtime.getRuntime().maxMemory(),
                memoryBudget.ownLimits().heapSetting(),
                sessionRegistry.count())
            .getBytes(StandardCharsets.UTF_8);
    call.reply().verbatim("txt", text, 0, text.length);
  }

  static final CommandSpec MEMORY_MALLOC_STATS =
      CommandSpec.server("MEMORY MALLOC-STATS", 2, "")
          .tips("nondeterministic_output", "request_policy:all_shards", "response_policy:special")
          .docs("4.0.0", "O(1)", "Returns the memory pools of the JVM.");

  /**
   * Replies with the JVM's pools of memory, where Redis describes its allocator: text, verbatim in
   * RESP3.
   */
  static void mallocStats(Call call) {
    StringBuilder text = new StringBuilder("pool: bytes used, committed, maximum (-1: no limit)\n");
    for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
      append(text, pool.getName(), pool.getUsage());
    }
    for (var pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
      text.append(pool.getName()).append(" buffers: ").append(pool.getMemoryUsed());
      text.append(", ").append(pool.getTotalCapacity()).append(", -1\n");
    }
    byte[] bytes = text.toString().getBytes(StandardCharsets.UTF_8);
    call.reply().verbatim("txt", bytes, 0, bytes.length);
  }

  private static void append(StringBuilder text, String pool, MemoryUsage usage) {
    text.append(pool).append(": ").append(usage.getUsed());
    text.append(", ").append(usage.getCommitted());
    text.append(", ").append(usage.getMax()).append('\n');
  }

  static final CommandSpec MEMORY_PURGE =
      CommandSpec.server("MEMORY PURGE", 2, "")
          .tips("request_policy:all_shards", "response_policy:all_succeeded")
          .docs("4.0.0", "O(1)", "Returns unused heap to the system.");

  /**
   * Starts a concurrent collection that returns unused heap to the system, and replies OK. An
   * embedded server leaves its program's heap alone.
   */
  void purge(Call call) {
    serverCron.purgeHeap();
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec MEMORY_USAGE =
      CommandSpec.server("MEMORY USAGE", -3, "key [SAMPLES count]")
          .inspects(2)
          .docs("4.0.0", "O(1)", "Returns the memory of a key in bytes.");

  /**
   * Replies with the memory of a key and its value in bytes, as {@code maxmemory} counts it; nil if
   * there is no such key. Sizes are updated with every change: SAMPLES is checked but has no
   * effect.
   *
   * <p>Checked first: the options.
   */
  static void usage(Call call) {
    for (int i = 3; i < call.argc(); i += 2) {
      if (!call.argIs(i, "SAMPLES") || i + 1 == call.argc()) {
        throw CommandError.SYNTAX;
      }
      if (call.longArg(i + 1) < 0) {
        throw CommandError.SYNTAX;
      }
    }
    long bytes = call.metadata().heapBytes(2);
    if (bytes < 0) {
      call.reply().nil();
    } else {
      call.reply().integer(bytes);
    }
  }
}
