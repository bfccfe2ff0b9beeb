package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CloseQueueTest {
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final CloseQueue queue = new CloseQueue(tasks::add);

  private List<? extends Channel> disconnect(int clients) {
    List<EmbeddedChannel> channels = Stream.generate(EmbeddedChannel::new).limit(clients).toList();
    channels.forEach(queue::close);
    return channels;
  }

  @Test
  void aFewClientsInEachTurnAreClosedAtOnce() {
    for (int turn = 0; turn < 3; turn++) {
      assertThat(disconnect(CloseQueue.BATCH)).noneMatch(Channel::isOpen);
      queue.endTurn();
    }

    assertThat(tasks).isEmpty();
  }

  @Test
  void manyClientsAreClosedInBatchesFromTheNewest() {
    disconnect(CloseQueue.BATCH);
    List<? extends Channel> channels = disconnect(CloseQueue.BATCH + 1);
    assertThat(channels).allMatch(Channel::isOpen);

    tasks.remove().run();
    assertThat(channels).filteredOn(Channel::isOpen).singleElement().isSameAs(channels.getFirst());

    tasks.remove().run();
    assertThat(channels).noneMatch(Channel::isOpen);
    assertThat(tasks).isEmpty();
  }
}
