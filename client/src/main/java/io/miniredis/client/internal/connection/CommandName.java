package io.miniredis.client.internal.connection;

import io.lettuce.core.protocol.ProtocolKeyword;
import java.nio.charset.StandardCharsets;

/** The commands that this client sends. */
@SuppressWarnings("deprecation") // Lettuce's deprecated name() collides with that of every enum
public enum CommandName implements ProtocolKeyword {
  ASKING("ASKING"),
  CLIENT("CLIENT"),
  CLUSTER("CLUSTER"),
  HELLO("HELLO"),
  ROLE("ROLE"),
  SENTINEL("SENTINEL"),
  CREATE("Q.CREATE"),
  ALTER("Q.ALTER"),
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
  public String toString() {
    return text;
  }
}
