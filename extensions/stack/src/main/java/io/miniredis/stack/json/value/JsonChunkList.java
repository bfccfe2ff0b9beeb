package io.miniredis.stack.json.value;

import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.ByteSink;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/**
 * An immutable list of values in chunks. A chunk is a packed array of several values, or one value
 * itself. A change copies the chunks that it touches and the table of chunks.
 */
final class JsonChunkList implements Iterable<JsonNode> {
  private static final int OVERHEAD = 40 + 2 * 16;

  private final JsonNode[] chunks;
  private final int[] ends; // the position after each chunk's last value
  private final long length; // of the values' texts, with a separator for each
  private final long chunkBytes;

  private JsonChunkList(JsonNode[] chunks, int[] ends, long length, long chunkBytes) {
    this.chunks = chunks;
    this.ends = ends;
    this.length = length;
    this.chunkBytes = chunkBytes;
  }

  static JsonChunkList of(Iterable<JsonNode> values) {
    Builder builder = new Builder();
    values.forEach(builder::add);
    return builder.build();
  }

  int size() {
    return start(chunks.length);
  }

  long lengthWithSeparators() {
    return length;
  }

  long heapBytes() {
    return OVERHEAD + 2 * HeapSize.ofContent((long) Integer.BYTES * chunks.length) + chunkBytes;
  }

  private int start(int chunk) {
    return chunk == 0 ? 0 : ends[chunk - 1];
  }

  private boolean isSingle(int chunk) {
    return ends[chunk] - start(chunk) == 1;
  }

  private int chunkOf(int position) {
    return Math.abs(Arrays.binarySearch(ends, position) + 1);
  }

  private List<JsonNode> valuesOf(int chunk) {
    return isSingle(chunk) ? List.of(chunks[chunk]) : ((PackedJson) chunks[chunk]).values();
  }

  JsonNode get(int position) {
    int chunk = chunkOf(position);
    return isSingle(chunk) ? chunks[chunk] : chunks[chunk].get(position - start(chunk));
  }

  JsonChunkList with(int position, JsonNode value) {
    return splice(position, position + 1, List.of(value));
  }

  /** Replaces the values from a position up to another, which is excluded. */
  JsonChunkList splice(int from, int to, Collection<JsonNode> values) {
    if (chunks.length == 0) {
      return of(values);
    }
    int first = chunkOf(Math.max(0, from - 1));
    int last = chunkOf(Math.min(to, size() - 1));
    Builder middle = new Builder();
    valuesOf(first).subList(0, from - start(first)).forEach(middle::add);
    values.forEach(middle::add);
    valuesOf(last).subList(to - start(last), ends[last] - start(last)).forEach(middle::add);
    // Without this, each overflow of a full chunk would leave a chunk of one value behind.
    if (last + 1 < chunks.length && middle.hasRoomFor(chunks[last + 1])) {
      valuesOf(++last).forEach(middle::add);
    }
    return replaceChunks(first, last + 1, middle.build());
  }

  private JsonChunkList replaceChunks(int from, int to, JsonChunkList middle) {
    int after = from + middle.chunks.length;
    JsonNode[] newChunks = Arrays.copyOf(chunks, after + chunks.length - to);
    System.arraycopy(middle.chunks, 0, newChunks, from, middle.chunks.length);
    System.arraycopy(chunks, to, newChunks, after, chunks.length - to);
    int[] newEnds = Arrays.copyOf(ends, newChunks.length);
    for (int i = from; i < after; i++) {
      newEnds[i] = start(from) + middle.ends[i - from];
    }
    int shift = start(from) + middle.size() - start(to);
    for (int i = after; i < newEnds.length; i++) {
      newEnds[i] = ends[i - after + to] + shift;
    }
    long newLength = length + middle.length;
    long newBytes = chunkBytes + middle.chunkBytes;
    for (int i = from; i < to; i++) {
      newLength -= chunks[i].length() + (isSingle(i) ? 1 : -1);
      newBytes -= chunks[i].heapBytes();
    }
    return new JsonChunkList(newChunks, newEnds, newLength, newBytes);
  }

  /** Writes a list that is not empty as an array, and returns the index after it. */
  int writeTo(byte[] target, int start) {
    int at = start;
    for (int i = 0; i < chunks.length; i++) {
      int separator = at; // takes the place of a chunk's opening bracket
      at = isSingle(i) ? chunks[i].writeTo(target, at + 1) : chunks[i].writeTo(target, at) - 1;
      target[separator] = (byte) (i == 0 ? '[' : ',');
    }
    target[at] = ']';
    return at + 1;
  }

  /** Writes a list that is not empty as an array, in pieces. */
  void writeTo(ByteSink sink) {
    for (int i = 0; i < chunks.length; i++) {
      ChunkedJson.writeMark(i == 0 ? '[' : ',', sink);
      if (isSingle(i)) {
        chunks[i].writeTo(sink);
      } else {
        Slice text = chunks[i].text();
        sink.write(text.array(), text.offset() + 1, text.length() - 2);
      }
    }
    ChunkedJson.writeMark(']', sink);
  }

  /** See {@link JsonNode#bytesNotIn}. The table of chunks does not count. */
  @SuppressWarnings("ReferenceEquality") // equal chunks may be copies
  long bytesNotIn(JsonChunkList changed) {
    int from = changed == this ? chunks.length : 0;
    int to = chunks.length;
    int shift = changed.chunks.length - chunks.length;
    while (from < Math.min(to, to + shift) && chunks[from] == changed.chunks[from]) {
      from++;
    }
    while (from < Math.min(to, to + shift) && chunks[to - 1] == changed.chunks[to - 1 + shift]) {
      to--;
    }
    long bytes = 0;
    for (int i = from; i < to; i++) {
      bytes += i < to + shift ? chunks[i].bytesNotIn(changed.chunks[i]) : chunks[i].heapBytes();
    }
    return bytes;
  }

  @Override
  public Iterator<JsonNode> iterator() {
    return new Iterator<>() {
      private int nextChunk;
      private Iterator<JsonNode> rest = Collections.emptyIterator();

      @Override
      public boolean hasNext() {
        return rest.hasNext() || nextChunk < chunks.length;
      }

      @Override
      public JsonNode next() {
        if (!rest.hasNext() && hasNext()) {
          rest = valuesOf(nextChunk++).iterator();
        }
        return rest.next();
      }
    };
  }

  /** Packs values into chunks in their order. */
  static final class Builder {
    private final List<JsonNode> chunks = new ArrayList<>();
    private final List<JsonNode> pending = new ArrayList<>();
    private int[] ends = new int[2];
    private int pendingLength;
    private int size;
    private long length;
    private long chunkBytes;

    private boolean hasRoomFor(JsonNode value) {
      return pendingLength + value.length() + 2 <= JsonNode.PACKED_LENGTH;
    }

    void add(JsonNode value) {
      if (!hasRoomFor(value)) {
        endChunk();
      }
      pending.add(value);
      pendingLength += value.length() + 1;
    }

    private void endChunk() {
      if (pending.isEmpty()) {
        return;
      }
      length = JsonNode.checkLength(length + pendingLength);
      size += pending.size();
      if (chunks.size() == ends.length) {
        ends = Arrays.copyOf(ends, 2 * ends.length);
      }
      ends[chunks.size()] = size;
      chunks.add(pending.size() == 1 ? pending.get(0).detached() : packPending());
      chunkBytes += chunks.getLast().heapBytes();
      pending.clear();
      pendingLength = 0;
    }

    private JsonNode packPending() {
      byte[] text = new byte[pendingLength + 1];
      int at = 0;
      for (JsonNode value : pending) {
        text[at] = (byte) (at == 0 ? '[' : ',');
        at = value.writeTo(text, at + 1);
      }
      text[at] = ']';
      return new PackedJson(text);
    }

    JsonChunkList build() {
      endChunk();
      return new JsonChunkList(
          chunks.toArray(new JsonNode[0]), Arrays.copyOf(ends, chunks.size()), length, chunkBytes);
    }
  }
}
