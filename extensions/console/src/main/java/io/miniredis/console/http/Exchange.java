package io.miniredis.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.http.HttpExchange;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One request with its response: a whole body, or a stream of events with one line of JSON each.
 */
public final class Exchange {
  private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int MAX_SMALL_BODY_BYTES = 256 << 10;

  /** A stranger's unfinished sign-in must not take the memory that a full server has for users. */
  private static final int UNCOUNTED_BODY_BYTES = 12 << 10;

  private static final int MAX_DISCARDED_BYTES = 64 << 20;
  private static final int PIECE_BYTES = 2048;
  private static final int COPIES_WHILE_PARSED = 5; // bytes, chars (two), a builder, a string
  private static final int COPIES_AFTERWARDS = 3; // the values, and the commands that have them
  private static final int BYTES_PER_VALUE = 64;

  private final HttpExchange http;
  private final InetSocketAddress peer;
  private final RequestThreads threads;
  private final Ticker ticker;
  private final RequestMemory memory;
  private final RequestMemory.Share bodyMemory;
  private Runnable check = () -> {};
  private ByteArrayOutputStream body = new ByteArrayOutputStream();
  private boolean authenticated;
  private boolean expectsStream;
  private @Nullable OutputStream stream; // once the response has begun
  private long lastWrite;

  /** Wraps a request, and sets the headers that every response has. */
  public Exchange(
      HttpExchange http,
      InetSocketAddress peer,
      RequestThreads threads,
      RequestMemory memory,
      Ticker ticker,
      String contentSecurityPolicy) {
    this.memory = memory;
    this.bodyMemory = memory.newShare();
    this.http = http;
    this.peer = peer;
    this.threads = threads;
    this.ticker = ticker;
    lastWrite = ticker.nanos();
    http.setHeader("Content-Security-Policy", contentSecurityPolicy);
    http.setHeader("Cache-Control", "no-store");
    http.setHeader("X-Content-Type-Options", "nosniff");
    http.setHeader("Referrer-Policy", "same-origin");
    http.setHeader("Cross-Origin-Opener-Policy", "same-origin");
    http.setHeader("Cross-Origin-Resource-Policy", "same-origin");
  }

  public String path() {
    return http.path();
  }

  public @Nullable String header(String name) {
    return http.headers(name).stream().findFirst().orElse(null);
  }

  /** The address of the browser, also behind a trusted proxy. */
  public InetSocketAddress peer() {
    return peer;
  }

  /** Lifts the limits for strangers: the request has a valid token. */
  public void authenticated() {
    authenticated = true;
    http.authenticated();
    threads.authenticated();
  }

  public RequestMemory memory() {
    return memory;
  }

  /** Refuses a request with another method. */
  public void requireMethod(String method) {
    if (!http.method().equals(method)) {
      http.setHeader("Allow", method);
      throw new Refusal(405, "This path only accepts " + method + ".");
    }
  }

  /** Reads the beginning of the body, since a body in chunks declares no length. Call it once. */
  public boolean hasLargeBody() throws IOException {
    return readBodyBeyond(MAX_SMALL_BODY_BYTES);
  }

  /** Reads the body until it ends or exceeds a size, and returns whether it exceeds it. */
  private boolean readBodyBeyond(int bytes) throws IOException {
    byte[] piece = new byte[PIECE_BYTES];
    while (body.size() <= bytes) {
      int length = http.body().read(piece);
      if (length < 0) {
        return false;
      }
      if (body.size() + length > UNCOUNTED_BODY_BYTES) {
        bodyMemory.resize(COPIES_AFTERWARDS * memory.sizeOf(body.size() + length));
      }
      body.write(piece, 0, length);
    }
    return true;
  }

  private byte[] takeBody() {
    byte[] bytes = body.toByteArray();
    body = new ByteArrayOutputStream();
    return bytes;
  }

  /** Runs a check after each event or heartbeat of a stream. Its refusal ends the stream. */
  public void checkWhileStreaming(Runnable check) {
    this.check = check;
  }

  /** Reads the body. A form of another site cannot send its content type. */
  public Parameters parameters(int maxBytes) throws IOException {
    if (!Objects.toString(header("Content-Type"), "").startsWith("application/json")) {
      throw new Refusal(415, "The content type must be application/json.");
    }
    if (readBodyBeyond(maxBytes)) {
      throw new Refusal(413, "The request is larger than " + maxBytes + " bytes.");
    }
    long copy = memory.sizeOf(body.size());
    long values = (long) BYTES_PER_VALUE * Math.min(body.size() / 3, Json.MAX_TOKENS);
    bodyMemory.resize(COPIES_WHILE_PARSED * copy + values);
    Object json = Json.read(takeBody());
    // What the estimate leaves over has room for the replies of a bulk action, which is therefore
    // refused here, and not after its first changes.
    bodyMemory.resize(COPIES_AFTERWARDS * copy + BYTES_PER_VALUE * Json.countValues(json));
    return Parameters.of(json);
  }

  /** Sends the whole response as JSON. */
  public void reply(Object value) throws IOException {
    begin("application/json");
    write(value, "");
  }

  /** Sends a refusal, as the last event if the response has begun. */
  public void refuse(Refusal refusal) throws IOException {
    var event =
        Map.of(
            "refusal",
            String.valueOf(refusal.getMessage()),
            "status",
            refusal.status(),
            "mayHaveRun",
            refusal.mayHaveRun());
    if (stream != null) {
      write(event, "\n");
    } else {
      ByteArrayOutputStream json = new ByteArrayOutputStream();
      Json.write(event, json);
      send(refusal.status(), "application/json", json.toByteArray());
      if (authenticated) {
        discardBody();
      }
    }
  }

  /** Closing with unread input would reset the connection, and the browser would lose the reply. */
  private void discardBody() throws IOException {
    byte[] piece = new byte[PIECE_BYTES];
    int length = 0;
    for (int left = MAX_DISCARDED_BYTES; left > 0 && length >= 0; left -= length) {
      length = http.body().read(piece);
    }
  }

  void send(int status, String type, byte[] content) {
    http.setHeader("Content-Type", type + "; charset=utf-8");
    http.send(status, content);
  }

  void redirect(String location) {
    http.setHeader("Location", location);
    http.send(302, new byte[0]);
  }

  /** Sends one event of a stream. */
  public void emit(Object event) throws IOException {
    writeLine(event);
  }

  /** Allows heartbeats before the first event, so that no wait of the request has a time limit. */
  public void expectStream() {
    expectsStream = true;
  }

  /** Whether the response is a stream, which may get heartbeats. */
  public boolean isStreaming() {
    return stream != null || expectsStream;
  }

  /** The time of timeouts and periodic reports. */
  public Ticker ticker() {
    return ticker;
  }

  /**
   * Sends an empty line if the stream was silent for a second. That keeps proxies from closing it,
   * and fails once the browser has left.
   */
  public void keepAlive() throws IOException {
    if (ticker.nanos() - lastWrite > HEARTBEAT_NANOS) {
      writeLine(null);
    }
  }

  private void writeLine(@Nullable Object event) throws IOException {
    if (stream == null) {
      http.setHeader("X-Accel-Buffering", "no"); // for nginx
      begin("application/x-ndjson");
    }
    write(event, "\n");
    check.run();
  }

  private void begin(String type) {
    http.setHeader("Content-Type", type + "; charset=utf-8");
    stream = http.stream();
  }

  /** Writes in pieces, since JSON takes six bytes for each control character of a binary value. */
  private void write(@Nullable Object value, String end) throws IOException {
    OutputStream out = new BufferedOutputStream(Objects.requireNonNull(stream));
    if (value != null) {
      Json.write(value, out);
    }
    out.write(end.getBytes(UTF_8));
    out.flush();
    lastWrite = ticker.nanos();
    threads.progress();
  }
}
