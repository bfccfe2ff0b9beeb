package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.List;

/** The queue commands. */
public final class QueueCommands {
  private QueueCommands() {}

  public static List<CommandDefinition> all(Engine engine) {
    return List.of(
        command(QAlter.Q_ALTER, new QAlter()),
        command(QAlterGroup.Q_ALTERGROUP, new QAlterGroup()),
        command(QApply.Q_APPLY, new QApply()),
        command(QAwait.Q_AWAIT, new QAwait()),
        command(QCancel.Q_CANCEL, new QCancel()),
        command(QCheck.Q_CHECK, new QCheck()),
        command(QCreate.Q_CREATE, new QCreate()),
        command(QDone.Q_DONE, new QDone()),
        command(QExtend.Q_EXTEND, new QExtend()),
        command(QFail.Q_FAIL, new QFail()),
        command(QFollow.Q_FOLLOW, new QFollow()),
        command(QGather.Q_GATHER, new QGather()),
        command(QGet.Q_GET, new QGet(engine.clock(), engine.downtime())),
        command(QGroups.Q_GROUPS, new QGroups()),
        command(QInfo.Q_INFO, new QInfo(engine::crashLoss)),
        command(QJob.Q_JOB, new QJob()),
        command(QJoin.Q_JOIN, new QJoin()),
        command(QLen.Q_LEN, new QLen()),
        command(QMPut.Q_MPUT, new QMPut()),
        command(QPause.Q_PAUSE, QPause::qPause),
        command(QPeek.Q_PEEK, new QPeek()),
        command(QProgress.Q_PROGRESS, new QProgress()),
        command(QPurge.Q_PURGE, new QPurge()),
        command(QPut.Q_PUT, new QPut()),
        command(QueueRepeats.Q_REPEAT, QueueRepeats::repeat),
        command(QueueRepeats.Q_REPEATS, QueueRepeats::list),
        command(QResult.Q_RESULT, new QResult()),
        command(QPause.Q_RESUME, QPause::qResume),
        command(QRetry.Q_RETRY, new QRetry()),
        command(QSend.Q_SEND, new QSend()),
        command(QShutdown.Q_SHUTDOWN, new QShutdown()),
        command(QSleep.Q_SLEEP, new QSleep()),
        command(QStep.Q_STEP, new QStep()),
        command(QSteps.Q_STEPS, new QSteps()),
        command(QueueRepeats.Q_TRIGGER, QueueRepeats::trigger),
        command(QueueRepeats.Q_UNREPEAT, QueueRepeats::end),
        command(QUpdate.Q_UPDATE, new QUpdate()));
  }

  private static CommandDefinition command(CommandSpec spec, Command command) {
    return CommandDefinition.command(spec, new MovingJobs(command));
  }
}
