package io.miniredis.it.conformance;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One line of a case, on the connection {@code conn} (the first is {@code c1}). */
sealed interface Step {
  String conn();

  /** The line of the file, for messages. */
  String text();

  /** A step that reads replies. */
  sealed interface Reading extends Step {
    Modifiers modifiers();

    /**
     * The expected reply of our server in a protocol; null to compare with the real server only.
     */
    @Nullable Reply expected(int protocol);
  }

  /** Sends a command and reads its reply. */
  record Command(String conn, String text, Modifiers modifiers, List<String> words, Expected expect)
      implements Reading {
    @Override
    public @Nullable Reply expected(int protocol) {
      return expect.of(protocol);
    }
  }

  /** Reads {@code count} replies. */
  record Read(String conn, String text, Modifiers modifiers, int count, Expected expect)
      implements Reading {
    @Override
    public @Nullable Reply expected(int protocol) {
      return expect.of(protocol);
    }
  }

  /** Sends raw bytes, and reads no reply. */
  record Raw(String conn, String text, String bytes) implements Step {}

  /** Sends a command, and reads no reply. */
  record Send(String conn, String text, List<String> words) implements Step {}

  /** Sends a blocking command, and waits until both servers have blocked the client. */
  record Waits(String conn, String text, List<String> words) implements Step {}

  /** Closes the connection, and waits until both servers have noticed it. */
  record Leaves(String conn, String text) implements Step {}

  /** Advances a frozen clock. On a running one, the next step waits for its reply instead. */
  record Elapse(String conn, String text, Duration time) implements Step {}

  /** Expects that both servers have closed the connection. */
  record Closed(String conn, String text) implements Step {}

  /** Expects that both servers close the connection, after any bytes. */
  record Cut(String conn, String text) implements Step {}

  /** Expects that neither server sends anything. */
  record Silent(String conn, String text) implements Step {}

  /** The expected replies for each protocol. */
  record Expected(@Nullable Reply resp2, @Nullable Reply resp3) {
    static final Expected NOTHING = new Expected(null, null);

    @Nullable Reply of(int protocol) {
      return protocol == 3 ? resp3 : resp2;
    }
  }
}
