package io.miniredis.server.persistence;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.changelog.Durability;
import io.miniredis.server.engine.changelog.Durability.Need;
import io.miniredis.testkit.Await;
import java.util.concurrent.CountDownLatch;

/** What a connection does before it replies, for tests without a network. */
final class Replies {
  private Replies() {}

  /** Whether a reply that is made now may leave. */
  static boolean mayLeave(Engine engine, Need need) {
    Durability durability = engine.durability();
    return durability.state(need, durability.position()) == Durability.State.REACHED;
  }

  /** Waits as a reply that is made now does, and returns whether it may leave. */
  static boolean await(Engine engine, Need need) {
    Durability durability = engine.durability();
    long position = durability.position();
    if (!durability.tryToReach(need, position)) {
      CountDownLatch over = new CountDownLatch(1);
      durability.await(need, position, over::countDown);
      Await.latch(over);
    }
    return durability.state(need, position) == Durability.State.REACHED;
  }
}
