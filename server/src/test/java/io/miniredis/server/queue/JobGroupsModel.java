package io.miniredis.server.queue;

import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.options.QueueOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The documented rules of job groups, on one list. */
final class JobGroupsModel {
  static final int MAX_DELIVERIES = 3;

  static final class Job {
    String id;
    final String group;
    final int priority;
    JobState state = JobState.READY;
    long due;
    int deliveries;
    boolean hasStarted; // was delivered, and has not been dead since
    String delivery = "";
    int death; // its number among the deaths
    int cost = 1;
    boolean isActive; // counts for GROUPACTIVE

    Job(String id, String group, int priority) {
      this.id = id;
      this.group = group;
      this.priority = priority;
    }
  }

  /** The ready jobs of a group are in the order of their line. */
  final List<Job> jobs = new ArrayList<>();

  final Map<String, Long> pauseEnds = new HashMap<>();
  private final Map<String, Map<String, Integer>> settings = new HashMap<>();
  final QueueOrder order;
  int limit;
  int size;
  int active;
  boolean holds;
  long now;
  private int deaths;

  JobGroupsModel(QueueOrder order, int limit) {
    this.order = order;
    this.limit = limit;
  }

  Stream<Job> jobs(String group, JobState state) {
    return jobs.stream().filter(job -> job.group.equals(group) && job.state == state);
  }

  /** What Q.ALTERGROUP has set for a group. */
  Map<String, Integer> own(String group) {
    return settings.computeIfAbsent(group, _ -> new HashMap<>());
  }

  int activeLimit(String group) {
    return limit == 1 ? 0 : own(group).getOrDefault("GROUPACTIVE", active);
  }

  long countActive(String group) {
    return jobs.stream().filter(job -> job.group.equals(group) && job.isActive).count();
  }

  /** Whether GROUPACTIVE lets a job run. */
  boolean admits(Job job) {
    return job.isActive || mayBegin(job.group);
  }

  private boolean mayBegin(String group) {
    return activeLimit(group) == 0 || countActive(group) < activeLimit(group);
  }

  /** Call it after each change of a limit: a new GROUPACTIVE counts the leased jobs. */
  void limitsChanged() {
    jobs.forEach(job ->
        job.isActive =
            activeLimit(job.group) > 0 && (job.isActive || job.state == JobState.LEASED));
  }

  /** Why a group delivers nothing; empty if it delivers. */
  String waitsFor(String group) {
    if (pauseEnds.getOrDefault(group, 0L) > now) {
      return "pause";
    } else if (holds && jobs(group, JobState.DEAD).count() > 0) {
      return "dead";
    } else if (isFull(group)) {
      return "lease";
    } else if (!mayBegin(group) && jobs(group, JobState.READY).noneMatch(job -> job.isActive)) {
      return "active";
    }
    return limit == 1 && jobs(group, JobState.DELAYED).anyMatch(j -> j.hasStarted) ? "retry" : "";
  }

  boolean isFull(String group) {
    int max = limit == 1 ? 1 : own(group).getOrDefault("GROUPLEASED", limit);
    return max > 0 && jobs(group, JobState.LEASED).count() >= max;
  }

  /** The only job that a group may deliver now. */
  Optional<Job> next(String group) {
    Stream<Job> ready =
        jobs(group, JobState.READY).filter(job -> waitsFor(group).isEmpty() && admits(job));
    return switch (limit == 1 ? QueueOrder.FIFO : order) {
      case FIFO -> ready.findFirst();
      case LIFO -> ready.reduce((older, newer) -> newer);
      case PRIORITY -> ready.reduce((a, b) -> b.priority < a.priority ? b : a);
    };
  }

  /** Makes a job ready, or delays it if {@code due} is not 0. */
  void place(Job job, long due) {
    jobs.remove(job);
    job.state = due == 0 ? JobState.READY : JobState.DELAYED;
    job.due = due;
    jobs.add(limit == 1 && job.hasStarted ? 0 : jobs.size(), job);
  }

  void lease(Job job, long until) {
    job.state = JobState.LEASED;
    job.due = until;
    job.hasStarted = true;
    job.isActive = activeLimit(job.group) > 0;
  }

  void release(Job job) {
    job.deliveries--;
    job.state = JobState.READY;
    jobs.remove(job);
    jobs.add(limit != 1 && order == QueueOrder.LIFO ? jobs.size() : 0, job);
  }

  void fail(Job job, long due) {
    if (job.deliveries >= MAX_DELIVERIES) {
      die(job);
    } else {
      place(job, due);
    }
  }

  void die(Job job) {
    job.state = JobState.DEAD;
    job.death = deaths++;
    job.isActive = false;
  }

  /** Whether GROUPSIZE lets another job into a group. */
  boolean hasRoom(String group) {
    int max = own(group).getOrDefault("GROUPSIZE", size);
    return max == 0 || jobs(group, JobState.READY).count() + retrying(group) < max;
  }

  long retrying(String group) {
    return jobs(group, JobState.DELAYED).filter(job -> job.hasStarted).count();
  }

  /**
   * Takes over the order of a line from the server. An active job stays ahead of those that it has
   * passed while the group was at its limit.
   */
  void reorder(String group, List<String> ids) {
    List<Job> line = new ArrayList<>(jobs(group, JobState.READY).toList());
    line.sort(Comparator.comparingInt(job -> ids.indexOf(job.id)));
    jobs.removeAll(line);
    jobs.addAll(order == QueueOrder.LIFO ? line.reversed() : line);
  }

  /** The dead jobs of a group, in the order of their deaths. */
  List<Job> dead(String group) {
    return jobs(group, JobState.DEAD).sorted(Comparator.comparingInt(job -> job.death)).toList();
  }

  /** The ready jobs of a group, in the order of their delivery. */
  List<Job> line(String group) {
    List<Job> line = new ArrayList<>(jobs(group, JobState.READY).toList());
    if (limit != 1 && order == QueueOrder.LIFO) {
      Collections.reverse(line);
    } else if (limit != 1 && order == QueueOrder.PRIORITY) {
      line.sort(Comparator.comparingInt(job -> job.priority));
    }
    return line;
  }

  void retryDead(Job job) {
    job.deliveries = 0;
    job.hasStarted = holds;
    place(job, 0);
  }

  void advance(long millis) {
    now += millis;
    jobs.stream()
        .filter(job -> job.state == JobState.DELAYED || job.state == JobState.LEASED)
        .filter(job -> job.due <= now)
        .sorted(Comparator.comparingLong(job -> job.due))
        .toList()
        .forEach(this::timeOut);
  }

  private void timeOut(Job job) {
    if (job.state == JobState.LEASED) {
      fail(job, 0);
    } else {
      place(job, 0);
    }
  }
}
