package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.value.HeapSize;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The groups that have jobs, sorted by their number, so that the largest are found without a scan.
 * A size changes by one at a time. So one swap with the first or last group of the same size keeps
 * the array sorted.
 *
 * <p>Sizes beyond a bound count as equal, or a large group would take memory for each job on disk.
 */
final class GroupsBySize {
  private static final int MIN_CAPACITY = 4;
  private static final int MAX_SIZE = 4096;

  private @Nullable JobGroup[] sorted = new JobGroup[MIN_CAPACITY]; // the largest first
  private int[] largerThan = new int[MIN_CAPACITY]; // by size: the number of larger groups

  /** Counts a job that joins a group. */
  void grow(JobGroup group) {
    int size = group.members++;
    if (size >= MAX_SIZE) {
      return;
    }
    if (size == largerThan.length) {
      largerThan = Arrays.copyOf(largerThan, 2 * size);
    }
    int index = largerThan[size]++;
    if (size > 0) {
      swap(group, index);
      return;
    }
    if (index == sorted.length) {
      sorted = Arrays.copyOf(sorted, 2 * index);
    }
    place(group, index);
  }

  /** Counts a job that leaves a group. */
  void shrink(JobGroup group) {
    int size = --group.members;
    if (size >= MAX_SIZE) {
      return;
    }
    int index = --largerThan[size];
    swap(group, index);
    if (size == 0) {
      sorted[index] = null;
    }
    if (sorted.length > MIN_CAPACITY && largerThan[0] < sorted.length / 4) {
      sorted = Arrays.copyOf(sorted, sorted.length / 2);
    }
    if (largerThan.length > MIN_CAPACITY && largerThan[largerThan.length / 4] == 0) {
      largerThan = Arrays.copyOf(largerThan, largerThan.length / 2);
    }
  }

  private void swap(JobGroup group, int index) {
    if (group.sizeRank != index) {
      place(Objects.requireNonNull(sorted[index]), group.sizeRank);
      place(group, index);
    }
  }

  private void place(JobGroup group, int index) {
    sorted[index] = group;
    group.sizeRank = index;
  }

  /** Up to {@code count} groups, the largest first. */
  List<JobGroup> largest(int count) {
    int unsorted = largerThan.length < MAX_SIZE ? 0 : largerThan[MAX_SIZE - 1];
    return Arrays.stream(sorted, 0, Math.max(unsorted, Math.min(count, largerThan[0])))
        .map(Objects::requireNonNull)
        .sorted(Comparator.comparingInt(group -> -group.members))
        .limit(count)
        .toList();
  }

  long bytes() {
    return 24
        + HeapSize.ofBytes((long) Integer.BYTES * sorted.length)
        + HeapSize.ofBytes((long) Integer.BYTES * largerThan.length);
  }
}
