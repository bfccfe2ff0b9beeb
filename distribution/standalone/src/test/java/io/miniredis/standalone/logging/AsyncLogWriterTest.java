package io.miniredis.standalone.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.config.type.LogFormat;
import io.miniredis.server.config.type.LogLevel;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Logging never blocks, even if the disk or the reader of the output does. */
@Timeout(120)
class AsyncLogWriterTest {
  private static final long LONG = 10_000;

  @TempDir Path directory;

  private static AsyncLogWriter to(LogSink sink) {
    return new AsyncLogWriter(sink, new LogLayout(1, ZoneOffset.UTC));
  }

  private static LogEvent event(String text) {
    return new LogEvent(0, LogLevel.NOTICE, "io.miniredis.X", "main", text, null);
  }

  @Test
  void linesComeInTheOrderInWhichTheyWereLogged() throws IOException {
    Path file = directory.resolve("log");
    AsyncLogWriter writer = to(LogSink.File.open(file.toString()));

    for (int i = 0; i < 500; i++) {
      writer.enqueue(event("line " + i));
    }
    writer.flush(LONG);

    assertThat(Files.readAllLines(file)).hasSize(500).element(321).asString().endsWith("line 321");
    assertThat(writer.lost()).isZero();
  }

  @Test
  void aRotatedFileIsCreatedAgain() throws IOException {
    Path file = directory.resolve("log");
    AsyncLogWriter writer = to(LogSink.File.open(file.toString()));
    writer.enqueue(event("before"));
    writer.flush(LONG);

    Files.move(file, directory.resolve("log.1"));
    writer.enqueue(event("after"));
    writer.flush(LONG);

    assertThat(directory.resolve("log.1")).content().contains("before").doesNotContain("after");
    assertThat(file).content().contains("after").doesNotContain("before");
  }

  @Test
  void eventsLostOnAFullDiskAreCountedAndReportedLater() {
    List<String> written = new CopyOnWriteArrayList<>();
    boolean[] full = {true};
    AsyncLogWriter writer =
        to(bytes -> {
          if (full[0]) {
            throw new IOException("No space left on device");
          }
          written.add(new String(bytes, StandardCharsets.UTF_8));
        });
    writer.enqueue(event("one"));
    writer.enqueue(event("two"));
    writer.flush(LONG);
    assertThat(writer.lost()).isEqualTo(2);

    full[0] = false;
    writer.enqueue(event("three"));
    writer.flush(LONG);

    assertThat(String.join("", written))
        .contains("# 2 log lines were dropped", "No space left on device", "* three")
        .doesNotContain("one", "two");
    writer.enqueue(event("four"));
    writer.flush(LONG);
    assertThat(String.join("", written)).containsOnlyOnce("were dropped");
  }

  @Test
  void itSurvivesAnErrorWithoutBlockingCallers() {
    List<String> written = new CopyOnWriteArrayList<>();
    boolean[] scarce = {true};
    AsyncLogWriter writer =
        to(bytes -> {
          if (scarce[0]) {
            throw new OutOfMemoryError("Java heap space");
          }
          written.add(new String(bytes, StandardCharsets.UTF_8));
        });
    writer.enqueue(event("one"));
    writer.flush(LONG);
    assertThat(writer.lost()).isEqualTo(1);

    scarce[0] = false;
    writer.enqueue(event("two"));
    writer.flush(LONG);
    assertThat(String.join("", written))
        .contains("# 1 log lines were dropped", "(Java heap space)", "* two");
  }

  @Test
  void aStuckOutputDropsEventsWithoutBlockingCallers() throws InterruptedException {
    Semaphore reader = new Semaphore(0);
    List<String> written = new CopyOnWriteArrayList<>();
    AsyncLogWriter writer =
        to(bytes -> {
          reader.acquireUninterruptibly();
          written.add(new String(bytes, StandardCharsets.UTF_8));
        });

    for (int i = 0; i < 100_000; i++) {
      writer.enqueue(event("x"));
    }
    writer.flush(1); // times out

    assertThat(writer.lost())
        .isBetween(100_000L - 3 * AsyncLogWriter.ROOM, 100_000L - AsyncLogWriter.ROOM);
    reader.release(1_000_000);
    writer.flush(LONG);
    writer.enqueue(event("last"));
    writer.flush(LONG);
    long reported =
        Pattern.compile("# (\\d+) log lines were dropped")
            .matcher(String.join("", written))
            .results()
            .mapToLong(match -> Long.parseLong(match.group(1)))
            .sum();
    assertThat(reported).isEqualTo(writer.lost());
    assertThat(written.getLast()).endsWith("* last\n");
  }

  @Test
  void theFormatMayChangeWhileItWrites() throws IOException {
    Path file = directory.resolve("log");
    AsyncLogWriter writer = to(LogSink.File.open(file.toString()));
    writer.enqueue(event("text"));
    writer.flush(LONG);
    writer.format(LogFormat.JSON);
    writer.enqueue(event("json"));
    writer.flush(LONG);

    assertThat(Files.readAllLines(file))
        .satisfiesExactly(
            text -> assertThat(text).endsWith("* text"),
            json -> assertThat(json).startsWith("{\"time\":\"1970-01-01T00:00:00Z\""));
  }

  @Test
  void aFileThatCannotBeWrittenIsRefusedInOneLine() {
    Path absent = directory.resolve("absent/log");

    assertThatThrownBy(() -> LogSink.File.open(absent.toString()))
        .isInstanceOf(ConfigException.class)
        .hasMessage(
            "can't open the log file "
                + absent
                + ": its directory does not exist; create it first");
    assertThatThrownBy(() -> LogSink.File.open(directory.toString()))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("can't open the log file " + directory);
  }
}
