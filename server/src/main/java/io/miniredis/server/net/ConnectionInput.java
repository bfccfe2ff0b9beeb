package io.miniredis.server.net;

import io.miniredis.protocol.CommandDecoder;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.keyspace.CachedSettings;
import io.miniredis.server.engine.stats.ServerStats;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * The received and not yet executed bytes of one connection, with the state of their decoding and
 * their limit. An idle connection has neither a {@link QueryBuffer} nor a decoder of its own: it
 * uses those of the event loop.
 */
final class ConnectionInput {
  private static final int MAX_BACKLOG = Integer.MAX_VALUE - 16;

  private final Engine engine;
  private final EventLoopContext loop;
  private final Session session;
  private final ServerStats stats;
  private final CachedSettings settings;
  private @Nullable CommandDecoder decoder; // kept while a command is partly decoded
  private @Nullable QueryBuffer queryBuffer;
  private long received;

  ConnectionInput(Engine engine, EventLoopContext loop, Session session) {
    this.engine = engine;
    this.loop = loop;
    this.session = session;
    this.stats = engine.stats();
    this.settings = engine.settings();
  }

  /** Counts received bytes. */
  void count(int bytes) {
    received += bytes;
    stats.inputBytes.add(bytes);
  }

  /** The number of bytes ever received. */
  long received() {
    return received;
  }

  /** The number of bytes to be executed. */
  int size() {
    QueryBuffer b = queryBuffer;
    return b == null ? 0 : b.size();
  }

  /** The capacity of their buffer. */
  int capacity() {
    QueryBuffer b = queryBuffer;
    return b == null ? 0 : b.capacity();
  }

  /** The bytes that the current argument lacked when it was last decoded; 0 if unknown. */
  long missing() {
    CommandDecoder d = decoder;
    return d == null ? 0 : d.wanted();
  }

  /** Whether this exceeds the limit of bytes that are neither executed nor rejected. */
  boolean isTooMuch(long bytes) {
    return bytes > engine.config().number(Settings.CLIENT_QUERY_BUFFER_LIMIT);
  }

  @Nullable QueryBuffer waiting() {
    return queryBuffer;
  }

  /** Moves the buffered bytes to the beginning of another buffer. */
  void moveTo(byte[] buffer) {
    QueryBuffer b = queryBuffer;
    if (b != null) {
      b.copyTo(buffer);
      loop.release(b);
      queryBuffer = null;
    }
  }

  /** Buffers unparsed input. The buffer must be empty. */
  void retain(byte[] buffer, int from, int to) {
    QueryBuffer b = loop.takeBacklog();
    b.append(buffer, from, to);
    queryBuffer = b;
  }

  /** Appends input to the buffer; false if that exceeds the limit. */
  boolean append(ByteBuf in) {
    QueryBuffer b = queryBuffer;
    if (b == null) {
      b = loop.takeBacklog();
      queryBuffer = b;
    }
    long bytes = (long) b.size() + in.readableBytes();
    if (bytes > MAX_BACKLOG || isTooMuch(bytes)) {
      return false;
    }
    long announced = missing();
    if (!engine.memory().hasRoom(b.growth(in.readableBytes(), announced))) {
      return false;
    }
    b.append(in, announced);
    return true;
  }

  /** Removes the executed bytes before an index, and releases an empty buffer. */
  void executedTo(int index) {
    QueryBuffer b = queryBuffer;
    if (b == null) {
      return; // the connection has closed meanwhile
    }
    b.consumeTo(index);
    if (b.isEmpty()) {
      queryBuffer = null;
      loop.release(b);
    } else if (b.capacity() > QueryBuffer.SMALL && b.size() <= QueryBuffer.SMALL / 2) {
      retain(b.array(), b.from(), b.to()); // shrinks after a large command
    }
  }

  /** Discards the buffered bytes and the state of their decoding. */
  void drop() {
    queryBuffer = null;
    decoder = null;
  }

  /** The decoder of the current command, or one of the loop. */
  CommandDecoder decoder() {
    CommandDecoder d = decoder;
    return d == null ? loop.takeDecoder() : d;
  }

  /** Sets the current limits of a decoder. */
  void limit(CommandDecoder d) {
    boolean trusted = session.authenticated || !engine.users().needPassword();
    d.limits(Integer.MAX_VALUE, settings.maxBulkLength, trusted);
  }

  /**
   * Keeps the decoder in the middle of a command, else returns it to the loop.
   *
   * @param ended whether the connection decodes nothing more
   */
  void retain(CommandDecoder d, boolean ended) {
    if (d.idle() || ended) {
      d.reset();
      loop.release(d);
      decoder = null;
    } else {
      decoder = d;
    }
  }
}
