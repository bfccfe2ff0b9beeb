package io.miniredis.server.faults;

/**
 * Fails a test whose fault never fired, since such a test has not exercised the path that it was
 * written for. The JUnit and Spring integrations run one around each test. Elsewhere:
 *
 * <pre>{@code
 * try (FaultCheck check = server.checkFaults()) {
 *   server.faults().on("SETEX").error("ERR broken");
 *   ...                                      // the client sends SET ... EX instead
 * }                                          // throws AssertionError
 * }</pre>
 *
 * <p>A check covers the faults that are set while it is open, even if they are closed or reset
 * meanwhile, and earlier ones that have been closed outside of any check. If several checks of a
 * server are open, a fault belongs to the last one that its own thread has opened.
 *
 * <p>A fault need not fire if it is {@linkplain FaultScope#optional optional} or has a {@linkplain
 * FaultScope#probability probability} below 1, or if its {@link Fault#hits} have been read.
 *
 * <p>The integrations close their check after {@code @AfterEach}. If the test has already failed or
 * was aborted, it only adds a suppressed exception. It does not cover faults from {@code
 * TEST.FAULT}, a fault from {@code @BeforeAll} that stays active because of {@code reset = false},
 * or one that another thread sets while several tests use the server at once. Under Spring,
 * {@code @TestExecutionListeners} without {@code MERGE_WITH_DEFAULTS} turns it off for classes
 * without {@code @MiniRedisTest}.
 */
public interface FaultCheck extends AutoCloseable {
  /**
   * Ends the check. A second call has no effect.
   *
   * @throws AssertionError if a fault never fired, or a selection such as {@code on("GET").once()}
   *     was given no effect. Its cause has the stack trace of that call
   */
  @Override
  void close();
}
