package io.miniredis.client.internal.queue;

import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.miniredis.client.NotLeasedException;
import io.miniredis.client.QueueException;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.connection.CommandPolicy;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The commands of the queue, and how requests must treat them. */
@SuppressWarnings("deprecation") // Lettuce's deprecated name() collides with that of every enum
public enum CommandName implements CommandPolicy {
  CREATE("Q.CREATE"),
  ALTER("Q.ALTER"),
  ALTERGROUP("Q.ALTERGROUP"),
  PUT("Q.PUT"),
  MPUT("Q.MPUT"),
  UPDATE("Q.UPDATE"),
  CANCEL("Q.CANCEL"),
  GET("Q.GET"),
  DONE("Q.DONE"),
  FAIL("Q.FAIL"),
  EXTEND("Q.EXTEND"),
  CHECK("Q.CHECK"),
  PROGRESS("Q.PROGRESS"),
  STEP("Q.STEP"),
  STEPS("Q.STEPS"),
  SLEEP("Q.SLEEP"),
  GATHER("Q.GATHER"),
  AWAIT("Q.AWAIT"),
  SEND("Q.SEND"),
  FOLLOW("Q.FOLLOW"),
  GROUPS("Q.GROUPS"),
  JOIN("Q.JOIN"),
  SHUTDOWN("Q.SHUTDOWN"),
  PAUSE("Q.PAUSE"),
  RESUME("Q.RESUME"),
  LEN("Q.LEN"),
  INFO("Q.INFO"),
  PEEK("Q.PEEK"),
  JOB("Q.JOB"),
  RETRY("Q.RETRY"),
  PURGE("Q.PURGE"),
  RESULT("Q.RESULT"),
  REPEAT("Q.REPEAT"),
  REPEATS("Q.REPEATS"),
  UNREPEAT("Q.UNREPEAT");

  private final String text;
  private final byte[] bytes;

  CommandName(String text) {
    this.text = text;
    this.bytes = text.getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public byte[] getBytes() {
    return bytes;
  }

  @Override
  public CommandOutput<byte[], byte[], @Nullable Object> newOutput() {
    return this == GET ? new JobsOutput() : CommandPolicy.super.newOutput();
  }

  @Override
  public CommandArgs<byte[], byte[]> argumentsAfterLoss(CommandArgs<byte[], byte[]> first) {
    return this == DONE ? new RetriedDoneArguments(first) : first;
  }

  @Override
  public boolean mayHideSuccess(QueueException error) {
    return switch (this) {
      case PUT, MPUT ->
          Replies.hasCode(error, "OOM") || Replies.hasCode(error, "NOPERM"); // before the token
      case SEND -> !Replies.hasCode(error, "TIMEDOUT");
      case CANCEL, UPDATE, UNREPEAT, RESUME -> true;
      default -> error instanceof NotLeasedException;
    };
  }

  @Override
  public boolean consumes() {
    return this == GET;
  }

  @Override
  public boolean logsRefusals() {
    return this == GET;
  }

  @Override
  public String toString() {
    return text;
  }
}
