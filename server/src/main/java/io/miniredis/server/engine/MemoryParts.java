package io.miniredis.server.engine;

import io.miniredis.server.engine.admission.PreAuthBudget;
import io.miniredis.server.engine.memory.ClientEviction;
import io.miniredis.server.engine.memory.DiskQuota;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.memory.SnapshotLimiter;
import io.miniredis.server.engine.stats.MonitorClients;

/** The memory budget of an engine, what counts against it, and the parts that it limits. */
final class MemoryParts {
  final MemoryBudget budget;
  final PreAuthBudget preAuthBudget;
  final MonitorClients monitorClients;
  final SnapshotLimiter snapshotLimiter;
  final ClientEviction clientEviction;

  MemoryParts(BaseParts base, KeyspaceParts keyspace, HeapLimits heapLimits) {
    budget =
        new MemoryBudget(
            heapLimits,
            new DiskQuota(base.conditions),
            keyspace.shards,
            base.sessionRegistry,
            base.busy);
    preAuthBudget = PreAuthBudget.of(budget.share(MemoryPurpose.UNAUTHENTICATED), base.ticker());
    monitorClients =
        new MonitorClients(base.clock, base.conditions, () -> budget.room(MemoryPurpose.WORKING));
    budget.include(keyspace.clientSideCaching::heapBytes);
    budget.include(base.users::heapBytes);
    budget.includeSubscriptions(base.pubsub);
    budget.includeWorking(base.changeLog::heapBytes);
    budget.includeWorking(base.pubsub::undeliveredBytes);
    keyspace.clientSideCaching.limitTo(() -> budget.room(MemoryPurpose.GROWTH) < 0);
    snapshotLimiter =
        new SnapshotLimiter(budget, base.ticker(), base.conditions, base.pausedCommands);
    budget.include(snapshotLimiter);
    clientEviction =
        new ClientEviction(base.config, base.clock, budget, base.sessionRegistry, base.stats);
  }
}
