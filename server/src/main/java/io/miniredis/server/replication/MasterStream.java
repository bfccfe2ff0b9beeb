package io.miniredis.server.replication;

import io.miniredis.protocol.CommandDecoder;
import io.miniredis.protocol.ProtocolException;
import io.miniredis.server.config.Config;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.Extensions;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.host.CommandReplay;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.memory.MemoryReservation;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Cuts the replication stream into whole units: commands, and transactions from MULTI to EXEC. Its
 * buffer grows for a large unit, and counts as working memory then.
 */
final class MasterStream implements AutoCloseable {
  private static final int SMALL = Effects.KEPT;

  private final CommandTable commands;
  private final Config config;
  private final MemoryReservation lease;
  private final CommandDecoder decoder = new CommandDecoder();
  private final Slice word = new Slice();
  private final Slice second = new Slice();
  private byte[] buffer = new byte[SMALL];
  private int filled;
  private int scanned; // the end of the last whole command
  private int whole; // the end of the last whole unit
  private boolean inTransaction;
  private boolean asksForAcknowledgement;

  MasterStream(CommandTable commands, Config config, MemoryBudget memory) {
    this.config = config;
    this.commands = commands;
    lease = memory.open(MemoryPurpose.WORKING);
    decoder.limits(Integer.MAX_VALUE, Effects.MAX_BYTES, true);
  }

  /** Reads the bytes that have arrived, and waits a moment if there are none. */
  void receive(MasterConnection master) throws IOException {
    if (filled == buffer.length) {
      long wanted = decoder.wanted();
      resize(filled + (wanted > filled / 2 ? wanted + SMALL / 4 : filled / 2));
    }
    filled += master.read(buffer, filled, Math.min(SMALL, buffer.length - filled));
  }

  private void resize(long capacity) throws UnusableDataException {
    try {
      if (capacity > Effects.MAX_BYTES) {
        throw CommandError.OUT_OF_HEAP;
      }
      lease.growForCopy(capacity);
    } catch (CommandError e) {
      throw new UnusableDataException(
          "not enough memory for its command or transaction of more than " + filled + " bytes");
    }
    lease.grow(buffer.length > SMALL ? -buffer.length : 0);
    buffer = Arrays.copyOf(buffer, (int) capacity);
  }

  /** The bytes that have arrived and are not consumed. */
  int size() {
    return filled;
  }

  /**
   * Returns the whole units among the first bytes; they may be none.
   *
   * @throws UnusableDataException at bytes that are not a command of this server, once the units
   *     before them are consumed
   */
  ByteBuffer units(int limit) throws UnusableDataException {
    try {
      while (scanned < limit && decodeNext(limit)) {
        scanned = decoder.end();
        whole = inTransaction ? whole : scanned;
      }
    } catch (ProtocolException | UnusableDataException e) {
      if (whole == 0) {
        throw new UnusableDataException("its stream has " + e.getMessage());
      }
    }
    return ByteBuffer.wrap(buffer, 0, whole);
  }

  private boolean decodeNext(int limit) throws ProtocolException, UnusableDataException {
    byte first = buffer[scanned];
    if (first != '*' && first != '\n' && first != '\r') {
      String text =
          new String(buffer, scanned, Math.min(20, limit - scanned), StandardCharsets.ISO_8859_1);
      throw new UnusableDataException(
          config.loggable(MasterConnection.quoted(text)) + " in place of a command");
    }
    if (!decoder.decode(buffer, scanned, limit)) {
      return false;
    }
    if (decoder.argc() > 0) {
      examine(word.wrap(decoder.buffer(), decoder.offset(0), decoder.length(0)));
    }
    return true;
  }

  private void examine(Slice name) throws UnusableDataException {
    if (name.is("MULTI") || name.is("EXEC")) {
      inTransaction = name.is("MULTI");
    } else if (name.is("REPLCONF")) {
      asksForAcknowledgement = true;
    } else {
      requireKnown(name);
    }
  }

  private void requireKnown(Slice name) throws UnusableDataException {
    boolean hasSecond = decoder.argc() > 1;
    second.wrap(
        decoder.buffer(), hasSecond ? decoder.offset(1) : 0, hasSecond ? decoder.length(1) : 0);
    String unknown = CommandReplay.unknownName(commands, name, second);
    if (unknown != null) {
      throw new UnusableDataException(
          "the unknown command " + MasterConnection.quoted(unknown) + Extensions.hintFor(name));
    }
  }

  /**
   * Drops the last {@link #units}. A large buffer is not used again, so the backlog may keep it.
   *
   * @return whether the master has asked for an acknowledgement
   */
  boolean consume() {
    int rest = filled - whole;
    byte[] next = buffer.length > SMALL ? new byte[Math.max(SMALL, rest)] : buffer;
    System.arraycopy(buffer, whole, next, 0, rest);
    if (next != buffer) {
      lease.close();
      lease.grow(next.length > SMALL ? next.length : 0);
      decoder.reset();
      word.clear();
      second.clear();
    }
    buffer = next;
    filled = rest;
    scanned -= whole;
    whole = 0;
    boolean asked = asksForAcknowledgement;
    asksForAcknowledgement = false;
    return asked;
  }

  @Override
  public void close() {
    lease.close();
  }
}
