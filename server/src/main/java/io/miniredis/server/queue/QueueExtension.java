package io.miniredis.server.queue;

import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.Extension;
import io.miniredis.server.queue.command.QueueCommands;
import io.miniredis.server.queue.value.QueueMetrics;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.value.PinnedValue;
import io.miniredis.server.value.module.ModuleType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Registers the commands, the file format and the INFO section of the job queue. */
public final class QueueExtension implements Extension {
  @Override
  public String name() {
    return "queues";
  }

  @Override
  public List<String> prefixes() {
    return List.of("q.");
  }

  @Override
  public List<CommandDefinition> commands(Engine engine) {
    return QueueCommands.all(engine);
  }

  @Override
  public List<ModuleType> types() {
    return List.of(QueueValue.MODULE_TYPE);
  }

  @Override
  public Map<String, String> infoSection(Engine engine, Predicate<byte[]> isVisible) {
    return InfoQueues.lines(metrics(engine), isVisible);
  }

  /** The metrics of all queues of a server, in a new list. Safe for use by any thread. */
  public static List<QueueMetrics> metrics(Engine engine) {
    List<QueueMetrics> queues = new ArrayList<>();
    for (PinnedValue.Metrics each : engine.pinnedMetrics()) {
      if (each instanceof QueueMetrics queue) {
        queues.add(queue);
      }
    }
    return queues;
  }
}
