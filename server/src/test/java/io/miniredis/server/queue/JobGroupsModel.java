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

    Job(String id, String group, int priority) {
      this.id = id;
      this.group = group;
      this.priority = priority;
    }
  }

  /** The ready jobs of a group are in the order of their line. */
  final List<Job> jobs = new ArrayList<>();

  final Map<String, Long> pauseEnds = new HashMap<>();
  final QueueOrder order;
  int limit;
  int size;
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

  /** Why a group delivers nothing; empty if it delivers. */
  String waitsFor(String group) {
    if (pauseEnds.getOrDefault(group, 0L) > now) {
      return "pause";
    } else if (holds && jobs(group, JobState.DEAD).count() > 0) {
      return "dead";
    } else if (isFull(group)) {
      return "lease";
    }
    return limit == 1 && jobs(group, JobState.DELAYED).anyMatch(j -> j.hasStarted) ? "retry" : "";
  }

  boolean isFull(String group) {
    return limit > 0 && jobs(group, JobState.LEASED).count() >= limit;
  }

  /** The only job that a group may deliver now. */
  Optional<Job> next(String group) {
    Stream<Job> ready = jobs(group, JobState.READY).filter(job -> waitsFor(group).isEmpty());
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
  }

  /** Whether GROUPSIZE lets another job into a group. */
  boolean hasRoom(String group) {
    long retrying = jobs(group, JobState.DELAYED).filter(job -> job.hasStarted).count();
    return size == 0 || jobs(group, JobState.READY).count() + retrying < size;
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
