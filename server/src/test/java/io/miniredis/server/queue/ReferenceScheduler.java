package io.miniredis.server.queue;

import io.miniredis.server.queue.JobGroupsModel.Job;
import io.miniredis.server.queue.value.options.QueueOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Whose turn it is, by weights and costs: the documented rule, with a search through all groups.
 */
final class ReferenceScheduler {
  private static final long WINDOW = 40;
  private static final long UNIT = 12; // all weights divide it

  private record Wait(int priority, long since) {}

  private record Charge(long time, int cost) {}

  private final JobGroupsModel model;
  private final List<String> groups;
  private final Map<String, Wait> waits = new HashMap<>();
  private final Map<Integer, Long> clocks = new HashMap<>();
  private final List<Charge> charges = new ArrayList<>();
  private long costRate;
  private boolean wasWeighted;

  ReferenceScheduler(JobGroupsModel model, List<String> groups) {
    this.model = model;
    this.groups = groups;
  }

  /** Sets COSTRATE, and returns the options for the server. */
  String costRate(long rate) {
    if (rate != costRate) {
      waits.clear();
    }
    costRate = rate;
    return "COSTRATE " + rate + " RATEWINDOW " + WINDOW;
  }

  boolean isWeighted() {
    return costRate > 0 || groups.stream().anyMatch(group -> weight(group) != 1);
  }

  private int weight(String group) {
    return model.own(group).getOrDefault("WEIGHT", 1);
  }

  private int priority(Job job) {
    return model.order == QueueOrder.PRIORITY ? job.priority : 0;
  }

  /** Notes since when each group has had a job of its present priority to deliver. */
  void update() {
    if (wasWeighted != isWeighted()) {
      waits.clear();
    }
    wasWeighted = isWeighted();
    for (String group : groups) {
      Job next = model.next(group).orElse(null);
      Wait wait = waits.get(group);
      if (next == null) {
        waits.remove(group);
      } else if (wait == null || wait.priority != priority(next)) {
        waits.put(group, new Wait(priority(next), clocks.getOrDefault(priority(next), 0L)));
      }
    }
  }

  private long finish(Job job) {
    long cost = costRate == 0 ? 1 : Math.min(job.cost, costRate);
    return waits.get(job.group).since + cost * UNIT / weight(job.group);
  }

  /** The jobs of which any may be next. */
  List<Job> next() {
    List<Job> offers = groups.stream().flatMap(group -> model.next(group).stream()).toList();
    Comparator<Job> order =
        Comparator.comparingInt(this::priority)
            .thenComparingLong(job -> isWeighted() ? finish(job) : 0);
    return offers.stream()
        .filter(job -> offers.stream().allMatch(other -> order.compare(job, other) <= 0))
        .toList();
  }

  boolean affords(Job job) {
    charges.removeIf(charge -> charge.time + WINDOW <= model.now);
    return costRate == 0
        || charges.isEmpty()
        || charges.stream().mapToLong(Charge::cost).sum() + job.cost <= costRate;
  }

  void deliver(Job job) {
    clocks.merge(priority(job), finish(job), Math::max);
    waits.remove(job.group);
    if (costRate > 0) {
      charges.add(new Charge(model.now, job.cost));
    }
  }
}
