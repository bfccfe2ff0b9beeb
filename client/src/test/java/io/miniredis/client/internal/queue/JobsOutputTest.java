package io.miniredis.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.protocol.RedisStateMachine;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.Utf8;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

/** A reply of a newer server, with elements that this client does not know. */
class JobsOutputTest {
  @Test
  void furtherElementsOfADeliveredJobAreSkipped() {
    String job = "*13 $1 q $1 ID $1 p :1 :7 :30 *0 :0 _ :5 %1 +a *2 ,1.5 #t _ $1 x ";
    String reply = "*2 " + job.replace("ID", "a") + job.replace("ID", "b");
    JobsOutput output = new JobsOutput();
    new RedisStateMachine()
        .decode(Unpooled.wrappedBuffer(Utf8.bytes(reply.replace(" ", "\r\n"))), output);
    assertThat(Replies.jobs(output.get()))
        .map(raw -> raw.id() + raw.delivery())
        .containsExactly("a7", "b7");
  }
}
