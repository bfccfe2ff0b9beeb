package io.miniredis.server.engine.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.testkit.Await;
import org.junit.jupiter.api.Test;

/** Stepwise work on a shard lets waiting threads in between. */
class ShardTest {
  private static final int ROUNDS = 100;

  @Test
  void betweenTwoStepsOthersGetTheirTurn() throws Exception {
    LocalEngine local = new LocalEngine();
    Shard shard = local.engine.shards().at(0);
    int turns = 0;
    for (int i = 0; i < ROUNDS; i++) {
      boolean[] had = new boolean[1]; // with the lock held
      shard.lock();
      Thread other =
          Thread.ofPlatform()
              .start(() -> {
                shard.lock();
                had[0] = true;
                shard.unlock();
              });
      Await.until("it waits", () -> other.getState() == Thread.State.WAITING);
      shard.unlock();
      shard.yieldLock();
      shard.lock();
      turns += had[0] ? 1 : 0;
      shard.unlock();
      other.join();
    }
    assertThat(turns).as("of %d", ROUNDS).isGreaterThan(ROUNDS / 2);
    local.close();
  }
}
