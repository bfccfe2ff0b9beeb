package io.miniredis.console.api;

import io.miniredis.console.http.Exchange;
import io.miniredis.console.http.Refusal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Streams the reply of {@code command} uncut, in little memory. An event has the {@code rest} of
 * the last scalar, and the {@code next} scalars.
 */
final class Download implements RespReader.Scalars {
  private static final Set<String> COMMANDS =
      Set.of("GET", "JSON.GET", "DUMP", "LRANGE", "HSCAN", "SSCAN", "ZSCAN", "Q.JOB");
  private static final int EVENT_BYTES = 32 << 10;
  private static final int BYTES_PER_SCALAR = 64;

  /** The fields that precede the payload in the reply of Q.JOB, with that one. */
  private static final int SCALARS_OF_JOB = 6;

  private final Exchange exchange;
  private final List<@Nullable String> next = new ArrayList<>();
  private String rest = "";
  private int bytes;
  private long wanted;

  private Download(Exchange exchange, long wanted) {
    this.exchange = exchange;
    this.wanted = wanted;
  }

  /**
   * Of a job only the beginning is sent, since the rest may name keys that the user may not read.
   */
  static void reply(UserRequest request) throws IOException {
    List<String> command = request.parameters().command("command");
    if (!COMMANDS.contains(command.get(0))) {
      throw new Refusal(400, "Only the value of a key can be downloaded.");
    }
    request.exchange().memory().newShare().resize(4L * EVENT_BYTES);
    Download download =
        new Download(
            request.exchange(), command.get(0).equals("Q.JOB") ? SCALARS_OF_JOB : Long.MAX_VALUE);
    request.client().clientFor(command).stream(command, download);
    download.flush();
    request.exchange().emit(Map.of("complete", true));
  }

  @Override
  public void next(@Nullable String start) throws IOException {
    if (--wanted >= 0) {
      next.add(start);
      count(BYTES_PER_SCALAR);
    }
  }

  @Override
  public void append(String piece) throws IOException {
    if (wanted < 0) {
      return;
    }
    if (next.isEmpty()) {
      rest += piece;
    } else {
      next.set(next.size() - 1, next.get(next.size() - 1) + piece);
    }
    count(piece.length());
  }

  private void count(int more) throws IOException {
    bytes += more;
    if (bytes >= EVENT_BYTES) {
      flush();
    }
  }

  private void flush() throws IOException {
    exchange.emit(Map.of("rest", rest, "next", next));
    rest = "";
    next.clear();
    bytes = 0;
  }
}
