package io.miniredis.server.queue.command;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.StableErrors;
import io.miniredis.server.queue.cron.InvalidCronException;
import io.miniredis.server.queue.value.OperationReader;
import io.miniredis.server.value.bytes.Slice;

/** The errors of queues. */
final class QueueErrors {
  static final CommandError NO_REPEAT = CommandError.of("ERR no such repeating job");
  static final CommandError NO_QUEUE = CommandError.of("NOQUEUE no such queue");
  static final CommandError GONE =
      CommandError.of("NOQUEUE the queue was deleted or replaced while the client waited");
  static final CommandError FULL = CommandError.of("QUEUEFULL the queue is full");
  static final CommandError GROUP_FULL = CommandError.of(StableErrors.GROUP_FULL);
  static final CommandError NO_RESULT =
      CommandError.of("NORESULT there is no such job, and no result of one is kept");
  static final CommandError JOB_DONE =
      CommandError.of("JOBDONE the job is done, and has no result");
  static final CommandError JOB_CANCELLED = CommandError.of("JOBCANCELLED the job was cancelled");
  static final CommandError JOB_STALE =
      CommandError.of(
          "JOBCANCELLED the job was dropped, since it was not delivered within its TTL");
  static final CommandError SHUT_DOWN = CommandError.of("QUEUESHUTDOWN the queue is shut down");
  static final CommandError CLOSED =
      CommandError.of(
          "QUEUESHUTDOWN the queue is shut down and has no job left to deliver: delete it to use"
              + " its key again");
  static final CommandError BATCH_TOO_LARGE =
      CommandError.of("BATCHTOOLARGE the batch is larger than the queue's MAXSIZE");
  static final CommandError BATCH_TOO_LARGE_FOR_GROUP =
      CommandError.of(StableErrors.BATCH_EXCEEDS_GROUP);
  static final CommandError ERASE = CommandError.of("ERR ERASE needs a GROUP, and takes no STATE");
  static final CommandError OWN_DEAD_LETTER = CommandError.of("ERR DEADLETTER must be another key");
  static final CommandError NO_PRIORITIES =
      CommandError.of("ERR PRIORITY requires a queue with ORDER PRIORITY");
  static final CommandError ID_LENGTH =
      CommandError.of("ERR an id or a name must have from 1 to 512 bytes");
  static final CommandError NOT_TEXT =
      CommandError.of("ERR an id or a name must be valid UTF-8: encode binary data, as with hex");

  static final CommandError KEYWORD_ID =
      CommandError.of("ERR ID must not be ALL, DELIVERY or RESULT, which are keywords");
  static final CommandError NUMERIC_ID =
      CommandError.of("ERR ID must not be a number, since generated ids are numbers: add a prefix");
  static final CommandError STATE =
      CommandError.of("ERR STATE must be READY, DELAYED, LEASED, SUSPENDED or DEAD");
  static final CommandError COUNT = CommandError.of("ERR COUNT must be a positive integer");
  static final CommandError PREFETCH =
      CommandError.of("ERR PREFETCH must be a non-negative integer");
  static final CommandError REPLACE = CommandError.of("ERR REPLACE needs an ID");
  static final CommandError NEEDS_REPLACE = CommandError.of("ERR RESET and MAXDELAY need REPLACE");
  static final CommandError MAX_DELAY =
      CommandError.of("ERR MAXDELAY needs a DELAY from 1 to MAXDELAY");
  static final CommandError RELEASE =
      CommandError.of("ERR RELEASE cannot be combined with DEAD or ERROR");
  static final CommandError REPEATABLE = CommandError.of("ERR REPEATABLE needs DELIVERY");
  static final CommandError STALE =
      CommandError.of("ERR TTL must be longer than DELAY, or the job is never ready");

  static final CommandError ZONE =
      CommandError.of("ERR ZONE must be a time zone such as Europe/Berlin or +02:00");
  static final CommandError MISSED = CommandError.of("ERR MISSED must be SKIP or RUN");

  private QueueErrors() {}

  /** A name for the server's log, unless the settings hide it. */
  static String loggable(Call call, Slice name) {
    return call.loggable(OperationReader.shortened(name).replaceAll("\\p{Cntrl}", "?"));
  }

  /** The error for the invalid cron expression of a repeating job. */
  static CommandError cron(Slice name, InvalidCronException problem) {
    return CommandError.of("ERR CRON of " + name + " " + problem.getMessage());
  }
}
