package io.miniredis.server.queue.command;

import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.engine.Call;
import io.miniredis.server.queue.value.QueueValue;
import io.miniredis.server.value.bytes.Slice;
import java.util.Map;
import java.util.TreeMap;

/**
 * Q.INFO with CONSUMERS replies with the consumers that hold a lease, wait in Q.GET, or got a job
 * within the last minute, by name. Each is a map of name, leased (its number of jobs), waiting (its
 * number of blocked Q.GET) and idle (milliseconds since its last delivery, or -1). Q.JOB names the
 * consumer of a job.
 *
 * <p>Checked: the key's type. Consumers may wait for a queue that does not exist yet.
 */
final class ConsumersReply {
  private static final long RECENT_MILLIS = 60_000;

  private static final class Row {
    int leased;
    int waiting;
    long idle = -1;
  }

  private ConsumersReply() {}

  static void reply(Call call) {
    QueueValue queue = call.find(1, QueueValue.TYPE);
    long now = call.monotonicMillis().now();
    Map<Slice, Row> rows = new TreeMap<>(Slice::compare);
    call.block()
        .forEachWaiter(
            1,
            QueueValue.TYPE,
            QueueValue.GET,
            waiter -> rows.computeIfAbsent(ConsumerName.of(waiter), name -> new Row()).waiting++);
    if (queue != null) {
      queue.forEachConsumer(consumer -> {
        long idle = Math.max(0, now - consumer.lastDelivery());
        if (consumer.leased() > 0 || idle < RECENT_MILLIS || rows.containsKey(consumer.name())) {
          Row row = rows.computeIfAbsent(consumer.name(), name -> new Row());
          row.leased = consumer.leased();
          row.idle = idle;
        }
      });
    }
    call.reply().array(rows.size());
    rows.forEach((name, row) -> {
      ReplyMap map = new ReplyMap(call.reply());
      map.put("name", name);
      map.put("leased", row.leased);
      map.put("waiting", row.waiting);
      map.put("idle", row.idle);
      map.end();
    });
  }
}
