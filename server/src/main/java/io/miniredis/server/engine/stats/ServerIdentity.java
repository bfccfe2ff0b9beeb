package io.miniredis.server.engine.stats;

import java.security.SecureRandom;
import java.util.HexFormat;

/** The run id, the start time and the supervisor of the server. Safe for use by all event loops. */
public final class ServerIdentity {
  private static final int ID_BYTES = 20;

  private final String runId = randomId();
  private final long startedMillis;
  private volatile String supervisor = "no";

  public ServerIdentity(long startedMillis) {
    this.startedMillis = startedMillis;
  }

  /** The run id: 40 hexadecimal digits that no other run has. */
  public String runId() {
    return runId;
  }

  /** When the server began, in milliseconds since the epoch. */
  public long startedMillis() {
    return startedMillis;
  }

  /** The service manager that the server reports to: {@code systemd}, or {@code no}. */
  public String supervisor() {
    return supervisor;
  }

  /** Sets the service manager that the server reports to. */
  public void supervisor(String name) {
    supervisor = name;
  }

  /** A new id of 40 hexadecimal digits. */
  public static String randomId() {
    byte[] bytes = new byte[ID_BYTES];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
