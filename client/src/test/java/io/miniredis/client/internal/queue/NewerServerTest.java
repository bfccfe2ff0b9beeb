package io.miniredis.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.client.Codec;
import io.miniredis.client.JobInfo;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Outcome;
import io.miniredis.client.QueueInfo;
import io.miniredis.client.StepInfo;
import io.miniredis.client.TestServer;
import io.miniredis.client.internal.ApiAccess;
import io.miniredis.client.internal.Fields;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Replies with words and fields that this client does not know. */
@Timeout(120)
class NewerServerTest {
  private static final Fields NEWER =
      new Fields(
          List.of(
              "state",
              "parked",
              "waits-for",
              "quota",
              "type",
              "race",
              "outcome",
              "skipped",
              "order",
              "random",
              "groupdead",
              "drop",
              "crash-loses",
              "some",
              "more",
              List.of(List.of(1L, 2.5))));

  @Test
  void anUnknownWordIsTheConstantUnknown() {
    JobInfo<String> job = ApiAccess.get().jobInfo(NEWER, Codec.string());
    QueueInfo queue = ApiAccess.get().queueInfo(NEWER);
    StepInfo step = ApiAccess.get().stepInfo(NEWER);
    assertThat(
            List.<Enum<?>>of(
                job.state(),
                job.waitsFor().orElseThrow(),
                queue.options().order(),
                queue.options().groupDead(),
                step.type(),
                step.state(),
                QueueCommands.state("parked")))
        .allMatch(constant -> constant.name().equals("UNKNOWN"));
    assertThat(queue.durable()).isFalse();
    assertThat(job.toString()).contains("state=parked", "more=[[1, 2.5]]");
  }

  @Test
  void anUnknownOutcomeIsTheConstantUnknown() throws Exception {
    try (TestServer server = new TestServer();
        MiniRedisQueues queues = server.connect()) {
      server.faults().on("Q.RESULT").error("JOBPARKED the job is parked");
      assertThat(
              queues
                  .queue("q", Codec.string())
                  .result("1", Codec.string(), Duration.ofMinutes(1))
                  .state())
          .isEqualTo(Outcome.State.UNKNOWN);
    }
  }
}
