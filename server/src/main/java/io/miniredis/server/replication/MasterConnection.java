package io.miniredis.server.replication;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.engine.stats.ServerStats;
import io.miniredis.server.outbound.RemoteServer;
import io.miniredis.server.outbound.RespConnection;
import io.miniredis.server.persistence.SyncFile;
import io.miniredis.server.tls.TlsException;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to a master: the handshake, the snapshot, and the bytes of the stream. It blocks,
 * and gives up when the master is silent for {@code repl-timeout}.
 */
final class MasterConnection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MasterConnection.class);
  private static final int POLL_MILLIS = 100;
  private static final int BUFFER = 64 * 1024;
  private static final int MAX_LINE = 1024;
  private static final int MAX_QUOTED = 200;
  private static final int MARK_LENGTH = 40;
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final Pattern FULL = Pattern.compile("\\+FULLRESYNC (\\w{40}) (\\d{1,18})");
  private static final Pattern PARTIAL = Pattern.compile("\\+CONTINUE(?: (\\w{40}))?");
  private static final Pattern SNAPSHOT = Pattern.compile("\\$(?:(\\d{1,18})|EOF:(.{40}))");

  /** Valkey sends its newest format only to a replica that names such a version. */
  private static final String VALKEY_VERSION = "9.1.0";

  /**
   * The master's reply to PSYNC.
   *
   * @param isFull whether a snapshot follows
   */
  record Start(boolean isFull, String id, long offset) {}

  private final Config config;
  private final ServerStats stats;
  private final Ticker ticker;
  private final RespConnection connection;
  private final ByteBuffer input = ByteBuffer.allocate(BUFFER).limit(0);
  private volatile long contactNanos;
  private volatile long snapshotSize = -1;
  private volatile long snapshotReceived;
  private String timeoutReason = "Timeout connecting to the MASTER";

  /** Connects a socket, which another thread may close meanwhile. */
  MasterConnection(
      Socket socket, String host, int port, Config config, ServerStats stats, Ticker ticker)
      throws IOException {
    this.config = config;
    this.stats = stats;
    this.ticker = ticker;
    contactNanos = ticker.nanos();
    Config tls = config.isOn(Settings.TLS_REPLICATION) ? config : null;
    try {
      connection =
          new RespConnection(
              socket,
              new RemoteServer(host, port, List.of(), tls, config.sourceAddress()),
              InetAddress.getByName(host),
              TimeUnit.SECONDS.toMillis(config.integer(Settings.REPL_TIMEOUT)));
    } catch (TlsException e) {
      throw new IOException(e.getMessage(), e);
    } catch (UnknownHostException e) {
      throw new IOException("the host is unknown", e);
    } catch (SocketTimeoutException e) {
      throw new IOException(timeoutReason, e);
    }
    socket.setSoTimeout(POLL_MILLIS);
  }

  // ---- the handshake

  /** Authenticates, and announces this replica with the port that it listens on. */
  void greet(int ownPort) throws IOException {
    String pong = call("PING");
    if (!pong.startsWith("+")
        && !pong.matches("-(NOAUTH|NOPERM|MISCONF|ERR operation not permitted).*")) {
      throw unexpected("PING", pong);
    }
    authenticate();
    int port = config.integer(Settings.REPLICA_ANNOUNCE_PORT);
    call("REPLCONF", "listening-port", Integer.toString(port == 0 ? ownPort : port));
    if (!config.get(Settings.REPLICA_ANNOUNCE_IP).isEmpty()) {
      call("REPLCONF", "ip-address", config.get(Settings.REPLICA_ANNOUNCE_IP));
    }
    call("REPLCONF", "capa", "eof", "capa", "psync2", "capa", Replication.PINNED_VALUES);
    call("REPLCONF", "version", VALKEY_VERSION);
  }

  private void authenticate() throws IOException {
    String user = config.get(Settings.MASTERUSER);
    String password = config.get(Settings.MASTERAUTH);
    if (!password.isEmpty()) {
      String reply = user.isEmpty() ? call("AUTH", password) : call("AUTH", user, password);
      if (!reply.startsWith("+")) {
        throw new IOException(
            "Unable to AUTH to MASTER: " + quoted(reply.replace(password, "...")));
      }
    }
  }

  /** Asks for the stream after the backlog's history, or for all data if there is none. */
  Start requestStream(Backlog backlog) throws IOException {
    boolean hasHistory = backlog.isActive();
    String id = backlog.id();
    long offset = backlog.offset();
    String reply =
        hasHistory ? call("PSYNC", id, Long.toString(offset + 1)) : call("PSYNC", "?", "-1");
    Matcher full = FULL.matcher(reply);
    if (full.matches()) {
      return new Start(true, full.group(1), Long.parseLong(full.group(2)));
    }
    Matcher partial = PARTIAL.matcher(reply);
    if (!hasHistory || !partial.matches()) {
      throw unexpected("PSYNC", reply);
    }
    return new Start(false, partial.group(1) == null ? id : partial.group(1), offset);
  }

  private static IOException unexpected(String command, String reply) {
    return new IOException("the reply to " + command + " is " + quoted(reply));
  }

  /** Makes text of the master safe for one line of the log. */
  static String quoted(String text) {
    return "'"
        + text.substring(0, Math.min(MAX_QUOTED, text.length())).replaceAll("[^ -~]", "?")
        + "'";
  }

  private String call(String... words) throws IOException {
    send(words);
    return readLine();
  }

  /** Sends a command. */
  void send(String... words) throws IOException {
    connection.write(Stream.of(words).map(SurrogateEscape::encode).toArray(byte[][]::new));
    connection.flush();
  }

  /** Shows the master that this replica lives, while it cannot acknowledge anything. */
  void keepAlive() throws IOException {
    connection.writeNewline();
  }

  /** Reads a line. A master sends empty ones while it prepares its snapshot. */
  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    while (line.length() < MAX_LINE) {
      while (!input.hasRemaining()) {
        fill();
      }
      char c = (char) (input.get() & 0xff);
      if (c == '\n' && !line.isEmpty()) {
        return line.toString();
      } else if (c != '\n' && c != '\r') {
        line.append(c);
      }
    }
    throw new IOException("it sends a line of more than " + MAX_LINE + " bytes");
  }

  // ---- the snapshot

  /**
   * Receives the snapshot. Its length precedes it, or a mark follows it (diskless).
   *
   * @param heapBytes of a snapshot that could fit the heap
   * @param diskBytes by which one with waiting jobs may be larger, since they can move to disk
   */
  void download(SyncFile file, long heapBytes, long diskBytes) throws IOException {
    long maxBytes = heapBytes + diskBytes;
    timeoutReason = "Timeout receiving bulk data from MASTER";
    String header = readLine();
    Matcher matcher = SNAPSHOT.matcher(header);
    if (!matcher.matches()) {
      throw new IOException("it sends " + quoted(header) + " in place of its snapshot");
    }
    boolean hasLength = matcher.group(1) != null;
    byte[] mark = hasLength ? new byte[0] : matcher.group(2).getBytes(StandardCharsets.ISO_8859_1);
    snapshotSize = hasLength ? Long.parseLong(matcher.group(1)) : -1;
    LOG.info(
        "MASTER <-> REPLICA sync: receiving {} from master to disk",
        hasLength ? snapshotSize + " bytes" : "streamed RDB");
    if (snapshotSize <= maxBytes) {
      file.requireRoom(snapshotSize);
    }
    long reportedNanos = ticker.nanos();
    boolean mayHaveJobs = false;
    while (!(hasLength ? copyCounted(file) : copyUntil(mark, file))) {
      if (!mayHaveJobs && snapshotReceived > heapBytes) {
        mayHaveJobs = file.beginsLikeSnapshot();
        maxBytes = mayHaveJobs ? maxBytes : heapBytes;
      }
      if (Math.max(snapshotSize, snapshotReceived) > maxBytes) {
        throw new UnusableDataException(
            "its snapshot has more than "
                + maxBytes
                + " bytes, too many for this server's heap and disk");
      }
      if (ticker.nanos() - reportedNanos >= PROGRESS_NANOS) {
        reportedNanos = ticker.nanos();
        LOG.info("MASTER <-> REPLICA sync: {} bytes received so far", snapshotReceived);
      }
      fill();
    }
  }

  private boolean copyCounted(SyncFile file) throws IOException {
    copy(file, (int) Math.min(input.remaining(), snapshotSize - snapshotReceived));
    return snapshotReceived == snapshotSize;
  }

  /** Copies the input before the mark, but keeps bytes that may be its beginning. */
  private boolean copyUntil(byte[] mark, SyncFile file) throws IOException {
    byte[] bytes = input.array();
    int at = input.position();
    for (; at + MARK_LENGTH <= input.limit(); at++) {
      if (bytes[at] == mark[0]
          && Arrays.equals(bytes, at, at + MARK_LENGTH, mark, 0, MARK_LENGTH)) {
        copy(file, at - input.position());
        input.position(at + MARK_LENGTH);
        return true;
      }
    }
    copy(file, at - input.position());
    return false;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // only the link's thread writes
  private void copy(SyncFile file, int length) throws IOException {
    file.write(input.slice(input.position(), length));
    input.position(input.position() + length);
    snapshotReceived += length;
  }

  /** The bytes of the snapshot; -1 if they are unknown. */
  long snapshotSize() {
    return snapshotSize;
  }

  long snapshotReceived() {
    return snapshotReceived;
  }

  // ---- the stream

  /** Begins to wait for the stream. The time before does not count as the master's silence. */
  void expectStream() {
    timeoutReason = "MASTER timeout: no data nor PING received";
    contactNanos = ticker.nanos();
  }

  /** Reads bytes of the stream; 0 if none has arrived within a tenth of a second. */
  int read(byte[] into, int offset, int length) throws IOException {
    if (!input.hasRemaining()) {
      return receive(into, offset, length);
    }
    int some = Math.min(length, input.remaining());
    input.get(into, offset, some);
    return some;
  }

  private void fill() throws IOException {
    input.compact();
    input.position(input.position() + receive(input.array(), input.position(), input.remaining()));
    input.flip();
  }

  private int receive(byte[] into, int offset, int length) throws IOException {
    try {
      int received = connection.read(into, offset, length);
      if (received < 0) {
        throw new EOFException("Connection with master lost");
      }
      contactNanos = ticker.nanos();
      stats.replicationInputBytes.add(received);
      return received;
    } catch (SocketTimeoutException e) {
      if (silentSeconds() >= config.integer(Settings.REPL_TIMEOUT)) {
        throw new IOException(timeoutReason, e);
      }
      return 0;
    }
  }

  /** The seconds since the master has sent anything. */
  long silentSeconds() {
    return TimeUnit.NANOSECONDS.toSeconds(ticker.nanos() - contactNanos);
  }

  @Override
  public void close() {
    connection.close();
  }
}
