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
 *
 * <p>A scan names only its key, and is followed to its end. It is refused with the status 409
 * unless WATCH confirms that the key was unchanged meanwhile.
 */
final class Download implements RespReader.Scalars {
  private static final Set<String> COMMANDS =
      Set.of("GET", "JSON.GET", "DUMP", "LRANGE", "HGETALL", "SMEMBERS", "ZRANGE", "Q.JOB");
  private static final Set<String> SCANS = Set.of("HSCAN", "SSCAN", "ZSCAN");
  private static final String STEP = "1000";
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
    boolean isScan = SCANS.contains(command.get(0)) && command.size() == 2;
    if (!isScan && !COMMANDS.contains(command.get(0))) {
      throw new Refusal(400, "Only the value of a key can be downloaded.");
    }
    request.exchange().memory().newShare().resize(4L * EVENT_BYTES);
    Download download =
        new Download(
            request.exchange(), command.get(0).equals("Q.JOB") ? SCALARS_OF_JOB : Long.MAX_VALUE);
    download.flush(); // begins the stream, which has no time limit
    if (isScan) {
      download.scan(request, command.get(0), command.get(1));
    } else {
      request.client().clientFor(command).stream(command, download);
    }
    download.flush();
    request.exchange().emit(Map.of("complete", true));
  }

  private void scan(UserRequest request, String command, String key) throws IOException {
    List<List<String>> transaction = List.of(List.of("MULTI"), List.of("EXEC"));
    List<String> watch = List.of("WATCH", key);
    if (!request.permissions().mayRun(watch)
        || !transaction.stream().allMatch(request.permissions()::mayRun)) {
      throw new Refusal(409, "This user may not watch the key.");
    }
    UserClient client = request.client().clientFor(watch);
    client.call(watch).orRefuse();
    String cursor = "0";
    do {
      Step step = new Step();
      client.stream(List.of(command, key, cursor, "COUNT", STEP), step);
      cursor = step.cursor;
    } while (!cursor.equals("0"));
    if (client.pipeline(transaction).get(1).orRefuse().isNil()) {
      throw new Refusal(409, "The key has changed during the download.");
    }
  }

  /** Keeps the first scalar of a scan's reply, and passes on the others. */
  private final class Step implements RespReader.Scalars {
    private String cursor = "";
    private int scalars;

    @Override
    public void next(@Nullable String start) throws IOException {
      if (++scalars > 1) {
        Download.this.next(start);
      }
    }

    @Override
    public void append(String piece) throws IOException {
      if (scalars > 1) {
        Download.this.append(piece);
      } else {
        cursor += piece;
      }
    }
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
