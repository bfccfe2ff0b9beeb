package io.miniredis.server.queue.value;

import io.miniredis.server.queue.value.history.JobHistory;
import io.miniredis.server.queue.value.jobs.ColdGroup;
import io.miniredis.server.queue.value.jobs.ColdJobs;
import io.miniredis.server.queue.value.jobs.ColdOrder;
import io.miniredis.server.queue.value.jobs.JobGroup;
import io.miniredis.server.queue.value.jobs.JobMembership;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.jobs.QueueJob;
import io.miniredis.server.queue.value.jobs.QueueJobs;
import io.miniredis.server.value.cache.IndexKey;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Removes many of the {@link ColdJobs} of a queue, in bounded memory. */
record ColdPurge(QueueJobs jobs, ColdJobs cold) {
  private static final List<JobState> STATES =
      List.of(JobState.READY, JobState.DELAYED, JobState.DEAD);

  /**
   * Drops the jobs on disk that are in some states without reading them, and returns their number.
   * Those that stay move to new files. Does nothing if that is more work than reading the others,
   * or if it makes a difference in which order their groups go on.
   *
   * @param history must forget the ids of the dropped jobs
   */
  int drop(Predicate<JobState> isPurged, JobHistory history) {
    List<JobState> purged = STATES.stream().filter(isPurged).toList();
    int dropped = purged.stream().mapToInt(cold::count).sum();
    if (dropped <= (long) cold.size() - dropped + history.idCount()
        || (!isPurged.test(JobState.READY) && cold.groups.stream().anyMatch(this::isHeldUp))) {
      return 0;
    }
    history.forgetIds(id -> cold.peek(id) instanceof QueueJob job && isPurged.test(job.state));

    int[] counts = STATES.stream().mapToInt(cold::count).toArray();
    int scheduled = cold.scheduled;
    Map<String, Integer> letters = cold.letters.countsByOrigin();
    Map<JobGroup, ColdGroup> parts = new LinkedHashMap<>();
    cold.groups.forEach(group -> parts.put(group, Objects.requireNonNull(group.line.cold)));
    if (!cold.retainOnly(
        STATES.stream().filter(isPurged.negate()).flatMap(this::orders).toList())) {
      return 0;
    }
    purged.forEach(state -> jobs.uncount(state, counts[STATES.indexOf(state)]));
    jobs.scheduled -= scheduled - cold.scheduled;
    Map<String, Integer> left = cold.letters.countsByOrigin();
    letters.forEach((origin, n) -> jobs.uncountLetters(origin, n - left.getOrDefault(origin, 0)));
    parts.forEach((group, before) -> jobs.groups().dropCold(group, before, isPurged));
    return dropped;
  }

  /** The orders that together have each job in a state once. */
  private Stream<ColdOrder> orders(JobState state) {
    return switch (state) {
      case READY ->
          Stream.concat(
              Stream.of(cold.ready.byNumber),
              cold.groups.stream()
                  .map(group -> Objects.requireNonNull(group.line.cold).inState(state)));
      case DEAD -> Stream.of(cold.dead.byNumber);
      default -> Stream.of(cold.delayed.onDisk);
    };
  }

  private boolean isHeldUp(JobGroup group) {
    ColdGroup part = group.line.cold;
    return part != null
        && ((part.dead.size() > 0 && jobs.options().holdsGroups())
            || (part.retrying > 0 && jobs.options().ordersGroups()));
  }

  /**
   * Thaws the jobs in a state one at a time, and passes each to {@code remover}. Of those that hold
   * up a group, the one with the highest id stays in memory: {@link JobPurge} lets the groups go on
   * in that order.
   *
   * @param group null for all jobs
   */
  void purge(JobState state, @Nullable JobGroup group, Consumer<QueueJob> remover) {
    if (!STATES.contains(state)) {
      return;
    }
    if (group != null) {
      ColdGroup part = group.line.cold;
      if (part != null) {
        purge(part.inState(state), remover);
      }
    } else {
      orders(state).toList().forEach(order -> purge(order, remover));
    }
  }

  private void purge(ColdOrder order, Consumer<QueueJob> remover) {
    Map<JobGroup, QueueJob> kept = new HashMap<>();
    for (IndexKey key = order.first(); key != null; key = order.first()) {
      QueueJob job = cold.thaw(key);
      JobMembership member = job.member();
      if (member == null || !holdsUp(member)) {
        remover.accept(job);
        continue;
      }
      QueueJob other = kept.putIfAbsent(member.group, job);
      if (other != null) {
        boolean isHigher = QueueJob.compareIds(job, other) > 0;
        kept.put(member.group, isHigher ? job : other);
        remover.accept(isHigher ? other : job);
      }
    }
  }

  private boolean holdsUp(JobMembership member) {
    return member.place == JobMembership.Place.DEAD
        ? jobs.options().holdsGroups()
        : member.place == JobMembership.Place.RETRYING && jobs.options().ordersGroups();
  }
}
