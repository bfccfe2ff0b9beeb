package io.miniredis.server.engine.changelog;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.protocol.CommandDecoder;
import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.host.CommandReplay;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * Base class for tests of the change log. After each test, a replay of the log must restore the
 * same data.
 */
public abstract class ChangeLogTestBase {
  protected final LocalEngine local = new LocalEngine();
  protected final LocalEngine.Client client = local.client();
  protected final ByteArrayOutputStream log = new ByteArrayOutputStream();
  int missed;

  @BeforeEach
  void follow() {
    local.engine.follow(
        new ChangeLog.Follower() {
          @Override
          public void append(byte[] bytes, int offset, int length) {
            log.write(bytes, offset, length);
          }

          @Override
          public void missed() {
            missed++;
          }
        });
  }

  @AfterEach
  void endsAsItDoesAgain() throws Exception {
    assertThatAReplayHasTheSameData();
    local.close();
  }

  protected void assertThatAReplayHasTheSameData() throws Exception {
    String digest = client.send("DEBUG DIGEST");
    assertThat(digest).matches("\\+[0-9a-f]{40}");
    LocalEngine again = new LocalEngine();
    replay(again, log.toByteArray()); // before the first command
    again.clock.advance(Duration.ofNanos(local.clock.nanos()));
    again.clock.adjust(Duration.ofMillis(local.clock.millis() - again.clock.millis()));
    assertThat(again.client().send("DEBUG DIGEST")).as(commands().toString()).isEqualTo(digest);
    again.close();
  }

  public static void replay(LocalEngine into, byte[] bytes) throws Exception {
    CommandReplay replay = new CommandReplay(into.engine);
    CommandDecoder decoder = new CommandDecoder();
    List<String> errors = new ArrayList<>();
    int at = 0;
    while (at < bytes.length && decoder.decode(bytes, at, bytes.length)) {
      int n = decoder.argc();
      int[] offsets = new int[n];
      int[] lengths = new int[n];
      for (int i = 0; i < n; i++) {
        offsets[i] = decoder.offset(i);
        lengths[i] = decoder.length(i);
      }
      String name = new String(bytes, offsets[0], lengths[0], StandardCharsets.UTF_8);
      if (!name.equals("MULTI") && !name.equals("EXEC")) {
        replay.runExclusively(() -> {
          String error = replay.run(bytes, offsets, lengths, n);
          if (error != null) {
            errors.add(name + ": " + error);
          }
          return null;
        });
      }
      at = decoder.end();
    }
    assertThat(at).isEqualTo(bytes.length);
    assertThat(errors).isEmpty();
  }

  /** The log so far, one command a line. */
  protected List<String> commands() throws Exception {
    byte[] bytes = log.toByteArray();
    CommandDecoder decoder = new CommandDecoder();
    List<String> commands = new ArrayList<>();
    int at = 0;
    while (at < bytes.length && decoder.decode(bytes, at, bytes.length)) {
      StringBuilder line = new StringBuilder();
      for (int i = 0; i < decoder.argc(); i++) {
        line.append(i == 0 ? "" : " ");
        line.append(
            new String(bytes, decoder.offset(i), decoder.length(i), StandardCharsets.UTF_8));
      }
      commands.add(line.toString());
      at = decoder.end();
    }
    return commands;
  }

  /** Runs commands, and returns the commands that they append to the log. */
  protected List<String> logged(String... sent) throws Exception {
    int before = commands().size();
    for (String command : sent) {
      assertThat(client.send(command)).as(command).doesNotStartWith("-");
    }
    return commands().subList(before, commands().size());
  }
}
