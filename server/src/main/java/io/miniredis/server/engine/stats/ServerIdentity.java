package io.miniredis.server.engine.stats;

import java.util.HexFormat;
import java.util.random.RandomGenerator;

/** The run id, the start time and the supervisor of the server. Safe for use by all event loops. */
public final class ServerIdentity {
  private static final int ID_BYTES = 20;

  private final String runId;
  private final long startedMillis;
  private volatile String supervisor = "no";

  public ServerIdentity(long startedMillis, RandomGenerator entropy) {
    this.runId = randomId(entropy);
    this.startedMillis = startedMillis;
  }

  /** The run id: 40 hexadecimal digits that no other run has. */
  public String runId() {
    return runId;
  }

  /** When the server began, in milliseconds of {@code Clock.uncorrected}. */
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

  /** The operating system, with its version and architecture, as INFO shows it. */
  public static String os() {
    String arch = System.getProperty("os.arch");
    return System.getProperty("os.name")
        + " "
        + System.getProperty("os.version")
        + " "
        + ("amd64".equals(arch) ? "x86_64" : arch);
  }

  /** A new id of 40 hexadecimal digits. */
  public static String randomId(RandomGenerator entropy) {
    byte[] bytes = new byte[ID_BYTES];
    entropy.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
