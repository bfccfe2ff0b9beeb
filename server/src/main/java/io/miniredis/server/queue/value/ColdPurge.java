package io.miniredis.server.queue.value;

import io.miniredis.server.value.cache.IndexKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Removes many of the {@link ColdJobs} of a queue, in bounded memory. */
record ColdPurge(QueueJobs jobs, ColdJobs cold) {
  private static final List<JobState> STATES =
      List.of(JobState.READY, JobState.DELAYED, JobState.DEAD);

  /**
   * Drops all jobs on disk without reading them, and returns their number. Does nothing unless all
   * are in the given states, and it makes no difference in which order their groups go on.
   */
  int dropAll(Predicate<JobState> isPurged) {
    if (STATES.stream().anyMatch(state -> cold.count(state) > 0 && !isPurged.test(state))
        || (!isPurged.test(JobState.READY) && cold.groups.stream().anyMatch(this::isHeldUp))) {
      return 0;
    }
    int dropped = cold.size();
    STATES.forEach(state -> jobs.uncount(state, cold.count(state)));
    jobs.scheduled -= cold.scheduled;
    cold.letters.clear(jobs::uncountLetters);
    List<JobGroup> groups = List.copyOf(cold.groups);
    cold.clear();
    groups.forEach(group -> jobs.groups().dropCold(group));
    return dropped;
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
    } else if (state == JobState.READY) {
      purge(cold.ready.byNumber, remover);
      List.copyOf(cold.groups).forEach(each -> purge(state, each, remover));
    } else {
      purge(state == JobState.DEAD ? cold.dead.byNumber : cold.delayed.onDisk, remover);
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
