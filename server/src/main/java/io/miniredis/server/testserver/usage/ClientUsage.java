package io.miniredis.server.testserver.usage;

import io.miniredis.protocol.Docs;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Knows whether any client but the test's control has ever connected. A reset does not change that,
 * since clients keep their connections. The nodes of an embedded cluster share one. Thread-safe.
 *
 * <p>The control is {@code MiniRedis.execute}, the console, and each connection that sends TEST.*
 * commands. Such a connection is also a client once the journal has seen it work on data.
 */
public final class ClientUsage {
  /** The likely cause of a server without clients, and what to do. */
  public static final String ADVICE =
      " The application probably uses another address, such as that of a real Redis: give it this"
          + " server's address before it reads its configuration. If the test needs no client, add"
          + " the setting 'allow-unused yes'. See "
          + Docs.URL
          + "docs/reference/testing.md#unused-servers";

  /** The message for a server without clients. */
  public static final String UNUSED = "No client has ever connected to the test server." + ADVICE;

  /** An embedded server, as the JUnit integration sees it. */
  public interface Source {
    ClientUsage clientUsage();
  }

  private final boolean isRequired;
  private final AtomicLong clients = new AtomicLong();
  private volatile boolean hasSeenData;
  private volatile boolean hasExecuted;
  private volatile boolean hasAssertedAbsence;

  public ClientUsage(Config config) {
    isRequired = !config.isOn(Settings.ALLOW_UNUSED);
  }

  /** Counts a connection to any port, also one that is refused afterwards. */
  public void connected() {
    clients.incrementAndGet();
  }

  /** Uncounts a connection that has sent its first TEST.* command. */
  public void becameControl() {
    clients.decrementAndGet();
  }

  /** Notes a command that is about neither the connection nor the server. */
  public void sentDataCommand() {
    hasSeenData = true;
  }

  /** Whether tests are to fail without a client. */
  public boolean isRequired() {
    return isRequired;
  }

  /** Notes a call of {@code MiniRedis.execute}. */
  public void executed() {
    hasExecuted = true;
  }

  public boolean hasExecuted() {
    return hasExecuted;
  }

  /**
   * Notes a negative assertion or an outage: such a test also passes if the application uses
   * another server.
   */
  public void assertedAbsence() {
    hasAssertedAbsence = true;
  }

  public boolean hasAssertedAbsence() {
    return hasAssertedAbsence;
  }

  public boolean hasHadClient() {
    return hasSeenData || clients.get() > 0;
  }

  /** Whether a client is required, and there has been none. */
  public boolean isMissing() {
    return isRequired && !hasHadClient();
  }
}
