package io.miniredis.server.cluster.slots;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.FeatureVersion;
import io.miniredis.server.persistence.snapshot.KeyDump;
import io.miniredis.server.value.HeapMeter;
import io.miniredis.server.value.table.PackedRecord;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A batch of RESP commands that copy or delete keys. Key names are ISO-8859-1 strings, with one
 * character per byte.
 */
final class KeyBatch {
  private static final byte[] LINE_END = {'\r', '\n'};

  // The tail of the batch, to which commands are appended. Earlier bytes are in the pieces queue.
  private final ReplyWriter out = new ReplyWriter();
  private final Deque<ByteBuffer> pieces = new ArrayDeque<>();
  private long pieceBytes;
  // The heap usage of the keys that this batch copies.
  Footprint sizes = Footprint.NONE;

  void delete(String name) {
    command(2, "DEL", name);
  }

  /**
   * Appends commands that recreate a key on another shard, or only delete it there if it does not
   * exist here. Returns its size in the heap.
   *
   * @param key gives access to the key, as its argument 1
   */
  long copy(String name, Call key, HeapMeter heap) {
    delete(name);
    if (!key.has(1)) {
      return 0;
    }
    long bytes = key.metadata().heapBytes(1);
    sizes = sizes.plus(name, bytes);
    long expiry = key.expiry(1);
    // Only this form converts the ticks of a queue, which needs the offset in its payload.
    boolean hasOffset = key.activeFeatureVersion() >= FeatureVersion.CLOCK_STEPS;
    command(
        5,
        hasOffset ? "RESTORE-ASKING" : "RESTORE",
        name,
        Long.toString(expiry == PackedRecord.NO_EXPIRY ? 0 : expiry));
    heap.add(2L * name.length());
    addWithoutCopy(KeyDump.of(key, 1, heap));
    out.bulk("ABSTTL");
    if (key.metadata().isProtected(1)) {
      command(4, "BLESS", "SET", name, "NO-EVICT");
    }
    return bytes;
  }

  void loadLibrary(byte[] source) {
    command(4, "FUNCTION", "LOAD", "REPLACE");
    addWithoutCopy(source);
  }

  private void addWithoutCopy(byte[] argument) {
    flush();
    addPiece(("$" + argument.length + "\r\n").getBytes(ISO_8859_1));
    addPiece(argument);
    addPiece(LINE_END);
  }

  private void flush() {
    addPiece(out.toBytes());
    out.clear();
  }

  private void addPiece(byte[] bytes) {
    pieces.add(ByteBuffer.wrap(bytes));
    pieceBytes += bytes.length;
  }

  private void command(int argc, String... firstWords) {
    out.array(argc);
    for (String word : firstWords) {
      out.bulk(word.getBytes(ISO_8859_1));
    }
  }

  long size() {
    return pieceBytes + out.size();
  }

  /** Removes and returns at most {@code max} bytes from the beginning of the encoded commands. */
  byte[] take(int max) {
    flush();
    byte[] taken = new byte[(int) Math.min(max, pieceBytes)];
    for (int at = 0; at < taken.length; ) {
      ByteBuffer first = pieces.element();
      int n = Math.min(first.remaining(), taken.length - at);
      first.get(taken, at, n);
      at += n;
      if (!first.hasRemaining()) {
        pieces.remove();
      }
    }
    pieceBytes -= taken.length;
    return taken;
  }

  /** Removes and returns all encoded commands of this batch. */
  byte[] toBytes() {
    return take(Integer.MAX_VALUE);
  }
}
