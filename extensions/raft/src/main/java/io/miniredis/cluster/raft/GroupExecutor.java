package io.miniredis.cluster.raft;

import com.alipay.sofa.jraft.storage.impl.LogManagerImpl;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * SOFAJRaft's thread pool for a group. For every entry, the log submits a task that wakes each
 * follower's replicator. A pool thread would only pass the entry on to the bus thread, so these
 * tasks run directly on the bus thread, which already runs the same code for responses. Other
 * tasks, such as copying a snapshot, may block and get their own thread.
 *
 * <p>The library keeps one pool per group until the JVM exits. The pool cannot tell apart members
 * that share a JVM, so for those all tasks get their own thread.
 */
final class GroupExecutor extends ThreadPoolExecutor {
  private static final int IDLE_SECONDS = 10;
  private static final Map<String, GroupExecutor> BY_GROUP = new ConcurrentHashMap<>();

  // The bus thread of each member of this group that runs in this JVM.
  private final Set<ExecutorService> busThreads = new HashSet<>();
  private int members; // including those that are shutting down

  private GroupExecutor() {
    super(
        0,
        Integer.MAX_VALUE,
        IDLE_SECONDS,
        TimeUnit.SECONDS,
        new SynchronousQueue<>(),
        new DefaultThreadFactory("mini-redis-raft-group", true));
  }

  static void install(String groupId, ExecutorService busThread) {
    GroupExecutor pool = of(groupId);
    synchronized (pool) {
      pool.busThreads.add(busThread);
      pool.members++;
      pool.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    }
  }

  /**
   * Stops running SOFAJRaft's replication tasks on a member's network I/O thread. Call it before
   * the member shuts down, because its Raft log then submits a task that may block.
   */
  static void remove(String groupId, ExecutorService busThread) {
    GroupExecutor pool = of(groupId);
    synchronized (pool) {
      pool.busThreads.remove(busThread);
    }
  }

  /** Ends the threads with the group's last member in this JVM. A later member starts new ones. */
  static void memberStopped(String groupId) {
    GroupExecutor pool = of(groupId);
    synchronized (pool) {
      if (--pool.members == 0) {
        pool.setKeepAliveTime(0, TimeUnit.SECONDS);
      }
    }
  }

  private static GroupExecutor of(String groupId) {
    return BY_GROUP.computeIfAbsent(
        groupId,
        id -> {
          GroupExecutor pool = new GroupExecutor();
          ThreadPoolsFactory.registerThreadPool(id, pool);
          return pool;
        });
  }

  @Override
  public synchronized Future<?> submit(Runnable task) {
    boolean wakesReplicator = task.getClass().getNestHost() == LogManagerImpl.class;
    return wakesReplicator && busThreads.size() == 1
        ? busThreads.iterator().next().submit(task)
        : super.submit(task);
  }
}
