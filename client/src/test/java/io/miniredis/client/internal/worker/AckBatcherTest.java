package io.miniredis.client.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.client.internal.RawJob;
import io.miniredis.client.internal.Replies;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A refused batch is sent again without the jobs whose leases are lost, and only without these. */
class AckBatcherTest {
  private static LeasedJob job(String id, long delivery) {
    return new LeasedJob(
        new RawJob(new byte[] {'q'}, "q", id, new byte[0], 1, delivery, 30_000, Map.of(), 0, null),
        0);
  }

  private static List<List<LeasedJob>> retries(String refused, LeasedJob... batch) {
    return AckBatcher.splitForRetry(
        List.of(batch),
        Replies.error("NOTLEASED there is no such lease: " + refused),
        (job, problem) -> {});
  }

  @Test
  void aBatchIsResentWithoutTheJobsThatLostTheirLeases() {
    LeasedJob first = job("1", 1);
    LeasedJob last = job("3", 3);
    assertThat(retries("2", first, job("2", 2), last)).containsExactly(List.of(first, last));
  }

  @Test
  void aLostDeliveryDoesNotSpoilTheNextOneOfTheSameJob() {
    LeasedJob again = job("1", 2);
    assertThat(retries("1", job("1", 1), again)).contains(List.of(again));
  }

  @Test
  void anIdWithASpaceIsNotMistakenForTwoIds() {
    LeasedJob other = job("17", 2);
    assertThat(retries("order 17", job("order 17", 1), other)).contains(List.of(other));
  }
}
