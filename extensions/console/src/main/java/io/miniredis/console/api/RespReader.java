package io.miniredis.console.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.console.http.Exchange;
import io.miniredis.console.http.Refusal;
import io.miniredis.console.http.RequestMemory;
import io.miniredis.server.net.ConsoleConnection;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parses the replies of a connection, in RESP2 or RESP3. The console shares the server's heap, so
 * the reader keeps only the beginning of a large string or aggregate, and skips the rest. It
 * reserves what it keeps. A handler may hold the replies of one read while it makes the next.
 */
final class RespReader {
  static final int MAX_STRING_BYTES = 1 << 20;
  private static final int BUDGET_BYTES = 4 << 20;
  private static final int MIN_STRING_BYTES = 256; // are kept even beyond the budget
  private static final int BYTES_PER_VALUE = 64;
  private static final int HEAP_PER_VALUE = 128; // with its string, and its form for JSON
  private static final int PIECE_BYTES = 16 << 10;
  private static final int LINE_STEP = 4096;
  private static final int MAX_DEPTH = 200;
  private static final long TIMEOUT_MILLIS = 15_000;
  private static final long HEARTBEAT_MILLIS = 1100;
  private static final RespValue NIL = new RespValue('_', "", List.of(), 0);

  private final ConsoleConnection connection;
  private final Exchange exchange;
  private final RequestMemory memory;
  private final RequestMemory.Share share;
  private long earlierBytes; // the heap of the previous read
  private long keptBytes; // and of this one
  private byte[] chunk = {};
  private int at;
  private long budget;
  private boolean lost;

  RespReader(ConsoleConnection connection, Exchange exchange) {
    this.connection = connection;
    this.exchange = exchange;
    this.memory = exchange.memory();
    this.share = memory.newShare();
  }

  /** Releases the memory of all replies so far, which the caller holds no longer. */
  void forgetReplies() {
    earlierBytes = 0;
    keptBytes = 0;
    share.resize(0);
  }

  /** Reserves the kept values, and a temporary buffer. */
  private void reserve(long temporaryBytes) {
    share.resize(earlierBytes + keptBytes + temporaryBytes);
  }

  /** Waits for the first byte of a reply, and returns whether it has come. */
  boolean await(long millis) throws IOException {
    if (at < chunk.length) {
      return true;
    }
    try {
      byte[] next = connection.receive(millis);
      if (next == null) {
        return false;
      }
      if (next.length == 0) {
        lost = true;
        throw new Refusal(503, "The server has closed the connection.");
      }
      chunk = next;
      at = 0;
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  /** Whether the connection has ended, or a reply has not come in time. */
  boolean isLost() {
    return lost;
  }

  /** Reads some replies, which share one budget. */
  List<RespValue> read(int count) throws IOException {
    budget = BUDGET_BYTES;
    earlierBytes = keptBytes;
    keptBytes = 0;
    List<RespValue> replies = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      replies.add(value(0));
    }
    reserve(0);
    return replies;
  }

  /** Receives the scalars of a reply, in pieces. */
  interface Scalars {
    /** Begins the next scalar; null is nil. */
    void next(@Nullable String start) throws IOException;

    /** Continues the last scalar. */
    void append(String piece) throws IOException;
  }

  /** Passes on one reply of any size, and keeps none of it. An error refuses the request. */
  void stream(Scalars scalars) throws IOException {
    for (long left = 1; left > 0; left--) {
      keptBytes = 0;
      char type = next();
      String line = line();
      if (type == '_') {
        scalars.next(null);
      } else if (type == '$') {
        scalars.next("");
        for (long rest = Long.parseLong(line); rest > 0; rest -= PIECE_BYTES) {
          int length = (int) Math.min(rest, PIECE_BYTES);
          scalars.append(bytes(length, length));
        }
        line();
      } else if ("*~%".indexOf(type) >= 0) {
        left += Long.parseLong(line) * (type == '%' ? 2 : 1);
      } else {
        scalars.next(new RespValue(type, line, List.of(), 0).orRefuse().text());
      }
    }
  }

  private RespValue value(int depth) throws IOException {
    if (depth > MAX_DEPTH) {
      throw new Refusal(422, "The reply is nested too deeply for the console.");
    }
    budget -= BYTES_PER_VALUE;
    keptBytes += HEAP_PER_VALUE;
    reserve(0);
    char type = next();
    String line = line();
    return switch (type) {
      case '$' -> line.equals("-1") ? NIL : string(type, Long.parseLong(line));
      case '=' -> {
        bytes("txt:".length(), 0);
        yield string(type, Long.parseLong(line) - "txt:".length());
      }
      case '*', '~', '>' -> line.equals("-1") ? NIL : aggregate(type, Long.parseLong(line), depth);
      case '%' -> aggregate(type, 2 * Long.parseLong(line), depth);
      case '|' -> { // attributes precede their reply
        aggregate(type, 2 * Long.parseLong(line), depth);
        yield value(depth + 1);
      }
      default -> new RespValue(type, line, List.of(), 0);
    };
  }

  private RespValue string(char type, long length) throws IOException {
    long room = Math.max(MIN_STRING_BYTES, Math.min(MAX_STRING_BYTES, budget));
    int kept = (int) Math.min(length, room);
    reserve(2 * memory.sizeOf(kept)); // the bytes, and their string
    String text = bytes(length, kept);
    keptBytes += memory.sizeOf(kept);
    line();
    budget -= text.length();
    return new RespValue(type, text, List.of(), length - text.length());
  }

  private RespValue aggregate(char type, long size, int depth) throws IOException {
    List<RespValue> elements = new ArrayList<>();
    for (long i = 0; i < size; i++) {
      boolean fits = budget > -BUDGET_BYTES;
      long before = keptBytes;
      RespValue element = value(depth + 1);
      if (fits) {
        elements.add(element);
      } else {
        keptBytes = before;
      }
    }
    return new RespValue(type, "", elements, size - elements.size());
  }

  /** Consumes {@code length} bytes, and returns the first {@code kept} of them. */
  private String bytes(long length, int kept) throws IOException {
    byte[] bytes = new byte[kept];
    for (long done = 0; done < length; ) {
      fill();
      int step = (int) Math.min(length - done, chunk.length - at);
      if (done < kept) {
        System.arraycopy(chunk, at, bytes, (int) done, (int) Math.min(step, kept - done));
      }
      at += step;
      done += step;
    }
    return new String(bytes, ISO_8859_1);
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (char c = next(); c != '\n'; c = next()) {
      if (c != '\r' && line.length() < MAX_STRING_BYTES) {
        line.append(c);
        if (line.length() % LINE_STEP == 0) {
          reserve(3 * memory.sizeOf(line.length())); // the builder doubles its array
        }
      }
    }
    budget -= line.length();
    keptBytes += line.length() < LINE_STEP ? line.length() : memory.sizeOf(line.length());
    return line.toString();
  }

  private char next() throws IOException {
    fill();
    return (char) (chunk[at++] & 0xff);
  }

  /** A stream, such as a download or a bulk action, waits for as long as its browser does. */
  private void fill() throws IOException {
    if (exchange.isStreaming()) {
      while (!await(HEARTBEAT_MILLIS)) {
        exchange.keepAlive();
      }
    } else if (!await(TIMEOUT_MILLIS)) {
      lost = true;
      throw new Refusal(504, "The server did not reply in time.");
    }
  }
}
