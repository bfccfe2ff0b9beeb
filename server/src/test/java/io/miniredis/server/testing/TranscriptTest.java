package io.miniredis.server.testing;

import static org.assertj.core.api.Assertions.assertThat;

/** Base class for tests that read like a session: lines of {@code command -> reply}. */
public abstract class TranscriptTest extends LineTest {
  /** Runs a session. A command without an arrow may have any reply but an error. */
  protected final void expect(String transcript) {
    for (String line : transcript.replaceAll("\n +->", " ->").lines().toList()) {
      String[] parts = line.split(" -> ", 2);
      String reply = send(parts[0]);
      if (parts.length == 2) {
        assertThat(reply).as(parts[0]).isEqualTo(parts[1]);
      } else {
        assertThat(reply).as(line).doesNotStartWith("-");
      }
    }
  }
}
