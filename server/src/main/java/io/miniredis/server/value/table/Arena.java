package io.miniredis.server.value.table;

import static io.miniredis.server.value.bytes.ByteArrayViews.INT_LE;
import static io.miniredis.server.value.bytes.ByteArrayViews.SHORT_LE;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Allocates small blocks of bytes in chunks, which the garbage collector sees as a few large arrays
 * without references. An <i>address</i> of 30 bits names the chunk and the offset in it. A block
 * begins with its length in two bytes, negative if it is free; the rest belongs to the owner.
 *
 * <p>A freed block serves the next allocation of its size. Blocks are never split or merged: when
 * the gaps exceed an eighth of the used bytes, {@link #defragment} moves the blocks of the emptiest
 * chunk away and drops it. The old bytes of a moved block stay as they are, so a view of them stays
 * valid. A view of a freed block does not.
 *
 * <p>A <i>long</i> block is rounded up to a size class, or a freed one would rarely fit again.
 *
 * <p>Chunks grow with the data, so a small arena is small. The largest fill one G1 region of 1 MiB,
 * and are never copied.
 */
public final class Arena {
  /** The address of no block. */
  public static final int NONE = -1;

  /**
   * The length of the longest block. It must stay below {@code Slice.LARGE}: replies read such
   * bytes without a lock, but a freed block is reused at once.
   */
  public static final int MAX_LENGTH = 20 * 1024 + Arena.KEY_BYTES;

  /** The length of a byte array that fills a G1 region of 1 MiB. */
  public static final int REGION_BYTES = (1 << 20) - Arena.ARRAY_HEADER;

  /** The low bits of an address: the offset in the chunk, in units of {@link #ALIGNMENT}. */
  public static final int OFFSET_BITS = 17;

  public static final int ALIGNMENT = 8;

  private static final int ARRAY_HEADER = 24;
  private static final int MAX_CHUNKS = 1 << 13;
  private static final int LARGE_BYTES = 32 << 20;
  private static final int MIN_BLOCK = 16;
  private static final int BLOCKS_PER_CHUNK = 32; // bounds the unused end of a chunk
  private static final int MAX_SHORT_LENGTH = 2048;
  private static final int LONG_BLOCKS_PER_CHUNK = 24;
  private static final int CLASSES_PER_DOUBLING = 8;
  private static final int KEY_BYTES = 128; // so that a value of 4 KiB just fits a size class
  private static final int MAX_SHARED_CHUNK = 256 << 10; // larger ones would pack badly in regions
  private static final int NEXT = 4; // the links of a free block
  private static final int PREVIOUS = 8; // not maintained for the first of a list
  private static final byte[] DROPPED = {};

  /** Updates the references to a block that is moved. */
  public interface MoveListener {
    /** Called first. If it throws, the block stays where it is. */
    void beforeMove(int address);

    /** Called when the block has been copied. Both addresses are readable during the call. */
    void moved(int from, int to);
  }

  /** The chunks, by the high bits of an address. */
  public byte[][] chunks = {};

  private int[] usedOfChunk = {};
  private int[] freeLists = {}; // the first free block of each size
  private int open = NONE; // the chunk whose end is not allocated yet
  private int top;
  private int evacuated = NONE; // the chunk that is being emptied
  private int evacuatedTo;
  private @Nullable CompletableFuture<byte[]> spare;
  private long used;
  private long capacity;
  private int toleratedGaps; // one chunk for the largest short block so far
  private int longBlocks;
  private int longChunkBytes; // one chunk for the largest long block, as long as there is any

  /** The bytes that a block of this length takes. */
  public static int sizeOf(int length) {
    if (length <= MAX_SHORT_LENGTH) {
      return Math.max(MIN_BLOCK, (length + ALIGNMENT - 1) & -ALIGNMENT);
    }
    int step = Integer.highestOneBit(length - KEY_BYTES) / CLASSES_PER_DOUBLING;
    return ((length - KEY_BYTES + step - 1) & -step) + KEY_BYTES;
  }

  /** Whether a block of this length is a long one, which needs chunks of up to 256 KiB. */
  public static boolean isLong(int length) {
    return length > MAX_SHORT_LENGTH && length <= MAX_LENGTH;
  }

  /** The gaps that are tolerated for the sake of long blocks. The owner must count them as used. */
  public int overhead() {
    return longChunkBytes;
  }

  /** The bytes of the blocks in use. */
  public long used() {
    return used;
  }

  /** The bytes of chunks that no block uses. */
  public long gaps() {
    return capacity - used;
  }

  /**
   * Allocates a block, whose content is undefined.
   *
   * @param length in bytes, with the two that hold it
   * @return its address; {@link #NONE} if it is too long, or if all 8 GiB are in use
   */
  public int allocate(int length) {
    if (length > MAX_LENGTH) {
      return NONE;
    }
    int size = sizeOf(length);
    int list = size / ALIGNMENT;
    if (list >= freeLists.length) {
      int lists = freeLists.length;
      freeLists = Arrays.copyOf(freeLists, list + 1);
      Arrays.fill(freeLists, lists, list + 1, NONE);
      toleratedGaps = BLOCKS_PER_CHUNK * Math.min(size, MAX_SHORT_LENGTH);
    }
    int address = freeLists[list];
    if (address != NONE) {
      freeLists[list] = link(address, NEXT);
    } else if ((open != NONE && top + size <= chunks[open].length) || openChunk(size)) {
      address = address(open, top);
      top += size;
    } else {
      return NONE;
    }
    setLength(address, length);
    count(address, size);
    return address;
  }

  /** Changes the length of a block if that keeps its size. Returns whether it did. */
  public boolean resize(int address, int length) {
    if (sizeOf(length) != sizeOf(length(address))) {
      return false;
    }
    setLength(address, length);
    return true;
  }

  public void free(int address) {
    int size = sizeOf(length(address));
    int first = freeLists[size / ALIGNMENT];
    setLength(address, -size);
    setLink(address, NEXT, first);
    if (first != NONE) {
      setLink(first, PREVIOUS, address);
    }
    freeLists[size / ALIGNMENT] = address;
    count(address, -size);
  }

  private boolean openChunk(int blockSize) {
    int index = Arrays.asList(chunks).indexOf(DROPPED);
    if (index < 0) {
      index = chunks.length;
      if (index == MAX_CHUNKS) {
        return false;
      }
      usedOfChunk = Arrays.copyOf(usedOfChunk, Math.max(1, 2 * index));
      byte[][] more = Arrays.copyOf(chunks, usedOfChunk.length);
      Arrays.fill(more, index, more.length, DROPPED);
      chunks = more;
    }
    long wanted = Math.max(Long.highestOneBit(used / 16), smallestChunk(blockSize));
    chunks[index] =
        wanted > REGION_BYTES
            ? newRegion()
            : new byte[Math.clamp(wanted, longChunkBytes, MAX_SHARED_CHUNK) - ARRAY_HEADER];
    capacity += chunks[index].length;
    open = index;
    top = 0;
    return true;
  }

  private static int smallestChunk(int blockSize) {
    int blocks = isLong(blockSize) ? LONG_BLOCKS_PER_CHUNK : BLOCKS_PER_CHUNK;
    return Integer.highestOneBit(blocks * blockSize);
  }

  /** A large arena has its next chunk made by another thread, as page faults take milliseconds. */
  private byte[] newRegion() {
    byte[] chunk =
        spare != null && spare.isDone() && !spare.isCompletedExceptionally()
            ? spare.join()
            : new byte[REGION_BYTES];
    if (spare == null || spare.isDone()) {
      spare =
          used < LARGE_BYTES ? null : CompletableFuture.supplyAsync(() -> new byte[REGION_BYTES]);
    }
    return chunk;
  }

  // ---- defragmentation

  /** Whether {@link #defragment} has work to do. */
  public boolean isFragmented() {
    return evacuated != NONE || gaps() > used / 8 + toleratedGaps + longChunkBytes;
  }

  /**
   * Moves blocks together while the arena is fragmented.
   *
   * @param bytes of chunks to go through, about
   */
  public void defragment(int bytes, MoveListener listener) {
    for (int left = bytes; left > 0 && isFragmented(); ) {
      if (evacuated == NONE) {
        evacuated = emptiestChunk();
        evacuatedTo = 0;
        open = open == evacuated ? NONE : open;
      }
      int address = address(evacuated, evacuatedTo);
      int length = lengthAt(chunks[evacuated], evacuatedTo);
      if (length == 0) {
        capacity -= chunks[evacuated].length;
        chunks[evacuated] = DROPPED;
        evacuated = NONE;
      } else if (length < 0) {
        unlink(address, -length);
      } else if (!move(address, length, listener)) {
        return;
      }
      int size = sizeOf(Math.abs(length));
      evacuatedTo += size;
      left -= size;
    }
  }

  /** The open chunk counts only if it is too large for the data that is left. */
  private int emptiestChunk() {
    int emptiest = open;
    double least = 1;
    for (int i = 0; i < chunks.length; i++) {
      int size = chunks[i].length;
      boolean eligible = size > (i == open ? used / 12 + toleratedGaps + longChunkBytes : 0);
      if (eligible && usedOfChunk[i] <= least * size) {
        least = (double) usedOfChunk[i] / size;
        emptiest = i;
      }
    }
    return emptiest;
  }

  private boolean move(int from, int length, MoveListener listener) {
    listener.beforeMove(from);
    int to = allocate(length);
    if (to == NONE) {
      return false;
    }
    System.arraycopy(chunk(from), offset(from), chunk(to), offset(to), length);
    listener.moved(from, to);
    count(from, -sizeOf(length));
    return true;
  }

  private void unlink(int address, int size) {
    int next = link(address, NEXT);
    if (freeLists[size / ALIGNMENT] == address) {
      freeLists[size / ALIGNMENT] = next;
      return;
    }
    int previous = link(address, PREVIOUS);
    setLink(previous, NEXT, next);
    if (next != NONE) {
      setLink(next, PREVIOUS, previous);
    }
  }

  /**
   * Iterates over the blocks in the order of their addresses. The arena may change between steps: a
   * block that is neither freed nor moved meanwhile is returned once.
   */
  public final class BlockCursor {
    private int index = -1;
    private byte[] chunk = DROPPED;
    private int offset;

    /** The address of the next block, or {@link #NONE} at the end. */
    public int next() {
      while (true) {
        if (index == evacuated) {
          offset = Math.max(offset, evacuatedTo);
        }
        int length = lengthAt(chunk, offset);
        if (length != 0 && chunks[index] == chunk) {
          int address = address(index, offset);
          offset += sizeOf(Math.abs(length));
          if (length > 0) {
            return address;
          }
        } else if (index + 1 < chunks.length) {
          chunk = chunks[++index];
          offset = 0;
        } else {
          return NONE;
        }
      }
    }
  }

  // ---- blocks

  private static int address(int chunk, int offset) {
    return chunk << OFFSET_BITS | offset / ALIGNMENT;
  }

  private byte[] chunk(int address) {
    return chunks[address >>> OFFSET_BITS];
  }

  private static int offset(int address) {
    return (address & (1 << OFFSET_BITS) - 1) * ALIGNMENT;
  }

  private int length(int address) {
    return lengthAt(chunk(address), offset(address));
  }

  /** The length of a block; 0 after the last one. */
  private static int lengthAt(byte[] chunk, int offset) {
    return offset < chunk.length ? (short) SHORT_LE.get(chunk, offset) : 0;
  }

  private void setLength(int address, int length) {
    SHORT_LE.set(chunk(address), offset(address), (short) length);
  }

  private int link(int address, int field) {
    return (int) INT_LE.get(chunk(address), offset(address) + field);
  }

  private void setLink(int address, int field, int target) {
    INT_LE.set(chunk(address), offset(address) + field, target);
  }

  private void count(int address, int bytes) {
    usedOfChunk[address >>> OFFSET_BITS] += bytes;
    used += bytes;
    int size = Math.abs(bytes);
    if (size > MAX_SHORT_LENGTH) {
      longBlocks += Integer.signum(bytes);
      longChunkBytes = longBlocks == 0 ? 0 : Math.max(longChunkBytes, smallestChunk(size));
    }
  }
}
