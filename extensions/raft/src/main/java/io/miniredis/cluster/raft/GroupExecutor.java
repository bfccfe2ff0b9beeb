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
 * SOFAJRaft's thread pool for a group. The log wakes each follower's replicator through it, with
 * every entry. A thread of the pool would only pass that entry on to the bus thread, so those tasks
 * run there, where responses run the same code. Other tasks, such as the copy of a snapshot, may
 * block and get a thread.
 *
 * <p>The library keeps one pool for each group until the JVM exits. It cannot tell members that
 * share a JVM apart, so these get threads for all tasks.
 */
final class GroupExecutor extends ThreadPoolExecutor {
  private static final int IDLE_SECONDS = 10;
  private static final Map<String, GroupExecutor> BY_GROUP = new ConcurrentHashMap<>();

  private final Set<ExecutorService> busThreads = new HashSet<>(); // of the running members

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
    }
  }

  /** Must precede the end of the member, for which its log submits a task that may block. */
  static void remove(String groupId, ExecutorService busThread) {
    GroupExecutor pool = of(groupId);
    synchronized (pool) {
      pool.busThreads.remove(busThread);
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
