package io.miniredis.server.cluster;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.group.GroupMember;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.keyspace.ServerConditions;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks the build of the search indexes that a member has when it first catches up, whether they
 * came from a snapshot or from the log. A build also ends if it fails or its index is dropped. Once
 * all have ended, no later index or reload matters.
 */
final class StartupRebuild {
  private final Engine engine;
  private final GroupMember member;
  private final ControlLoop loop;
  private CompletableFuture<Void> wait = CompletableFuture.completedFuture(null);
  private volatile boolean hasEnded;

  StartupRebuild(Engine engine, GroupMember member, ControlLoop loop) {
    this.engine = engine;
    this.member = member;
    this.loop = loop;
  }

  /** Any thread may call it. */
  boolean hasEnded() {
    return hasEnded;
  }

  /** Runs on the control loop, at each tick at which the member is caught up. */
  void caughtUp() {
    if (hasEnded || !wait.isDone()) {
      return;
    }
    if (engine.conditions().has(ServerConditions.INDEXED)) {
      wait = loop.computeExclusively(this::awaitIndexes).thenCompose(ended -> ended);
    } else {
      endUnlessReloading();
    }
  }

  private CompletableFuture<Void> awaitIndexes() {
    return engine.extensions().rebuilt().thenRun(this::endUnlessReloading);
  }

  /** A reload drops the unfinished indexes only to build them again. */
  private void endUnlessReloading() {
    hasEnded = !member.status().isDirty();
  }
}
