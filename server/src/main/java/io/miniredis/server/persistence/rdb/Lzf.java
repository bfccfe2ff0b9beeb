package io.miniredis.server.persistence.rdb;

import static io.miniredis.server.value.bytes.ByteArrayViews.INT_LE;
import static io.miniredis.server.value.bytes.ByteArrayViews.LONG_LE;
import static io.miniredis.server.value.bytes.ByteArrayViews.wildCopy;

import java.util.Arrays;

/**
 * Marc Lehmann's LZF compression as RDB uses it: a bare block of any length.
 *
 * <pre>
 * 000LLLLL                      L + 1 literal bytes follow
 * LLLooooo oooooooo             copy L + 2 bytes (L from 1 to 6) from o + 1 bytes back
 * 111ooooo LLLLLLLL oooooooo    copy L + 9 bytes from o + 1 bytes back
 * </pre>
 *
 * <p>An instance compresses one block after the other, for one thread. Positions in the hash table
 * continue from block to block, so that the table need not be cleared for each short string.
 */
public final class Lzf {
  private static final int MAX_LITERALS = 32;
  private static final int MAX_DISTANCE = 1 << 13;

  /** The format allows three bytes, but such matches save one byte at most and cost much time. */
  private static final int MIN_MATCH_LENGTH = 4;

  private static final int MAX_TOKEN_LENGTH = 3;
  private static final int MAX_MATCH_LENGTH = 264;
  private static final int LONG_FORM = 7;
  private static final int MAX_SHORT_FORM_LENGTH = 8;

  /** The maximum number of output bytes per input byte: a match of 264 bytes takes three. */
  private static final int MAX_GAIN = MAX_MATCH_LENGTH / MAX_TOKEN_LENGTH;

  private static final int HASH_FACTOR = 0x9e3779b1;
  private static final int MIN_SLOTS = 64;
  private static final int MAX_SLOTS = 1 << 14;

  /** Each saved byte pays for searching this many. The step grows with the unpaid ones. */
  private static final int PAID_PER_SAVED = 32;

  /** Up to this many unpaid bytes, every position is searched. */
  private static final int FULL_SEARCH = 32;

  /** After this many, the search starts afresh: large steps would overlook short matches. */
  private static final int MAX_UNPAID = 16 << 10;

  private int[] places = {}; // grows with the blocks: DUMP compresses one short string
  private int base = 1;

  /** The heap size of an instance. */
  int heapBytes() {
    return Integer.BYTES * places.length;
  }

  /** Whether a block of this length can decompress to the given size at all. */
  public static boolean isPossible(long blockLength, long length) {
    return length / MAX_GAIN <= blockLength;
  }

  /** The length of the whole tokens at the start of a part of a block. */
  static int wholeTokens(byte[] in, int offset, int length) {
    int whole = 0;
    while (whole < length) {
      int control = in[offset + whole] & 0xff;
      int token =
          control < MAX_LITERALS ? control + 2 : control >>> 5 == LONG_FORM ? MAX_TOKEN_LENGTH : 2;
      if (token > length - whole) {
        break;
      }
      whole += token;
    }
    return whole;
  }

  /**
   * Decompresses whole tokens of a block, whose output begins at index 0.
   *
   * @param outOffset the end of the output of earlier tokens
   * @return the end of the output; -1 if a token is invalid, or writes beyond {@code outEnd}
   */
  public static int decompress(
      byte[] in, int offset, int inLength, byte[] out, int outOffset, int outEnd) {
    int at = offset;
    int end = offset + inLength;
    int to = outOffset;
    while (at < end) {
      int control = in[at++] & 0xff;
      if (control >= MAX_LITERALS && control >>> 5 < LONG_FORM && at < end) {
        int distance = ((control & 0x1f) << 8 | in[at] & 0xff) + 1;
        if (distance >= Long.BYTES && distance <= to && outEnd - to >= Long.BYTES) {
          LONG_LE.set(out, to, (long) LONG_LE.get(out, to - distance)); // most tokens are such
          to += (control >>> 5) + 2;
          at++;
          continue;
        }
      }
      if (control < MAX_LITERALS) {
        int n = control + 1;
        if (n > end - at || n > outEnd - to) {
          return -1;
        }
        wildCopy(in, at, out, to, n, outEnd);
        at += n;
        to += n;
      } else {
        int n = control >>> 5;
        if (end - at < (n == LONG_FORM ? 2 : 1)) {
          return -1;
        }
        if (n == LONG_FORM) {
          n += in[at++] & 0xff;
        }
        n += 2;
        int from = to - ((control & 0x1f) << 8 | in[at++] & 0xff) - 1;
        if (from < 0 || n > outEnd - to) {
          return -1;
        }
        if (n <= to - from) {
          wildCopy(out, from, out, to, n, outEnd);
        } else {
          copy(out, from, to, n);
        }
        to += n;
      }
    }
    return to;
  }

  /** Copies a match, which overlaps its own output. */
  private static void copy(byte[] a, int from, int to, int n) {
    int at = to;
    int end = to + n;
    while (at < end) {
      int step = Math.min(at - from, end - at);
      System.arraycopy(a, from, a, at, step);
      at += step; // the repeated part has doubled
    }
  }

  /**
   * Compresses bytes into {@code out}, from {@code outOffset} on.
   *
   * @return the end of the output, or 0 if that would exceed {@code outEnd}
   */
  public int compress(byte[] in, int offset, int length, byte[] out, int outOffset, int outEnd) {
    // Depends on the block alone, so that equal blocks have equal results.
    int slots = Math.clamp(Integer.highestOneBit(length), MIN_SLOTS, MAX_SLOTS);
    if (places.length < slots) {
      places = new int[slots];
    }
    int[] places = this.places;
    int shift = Integer.numberOfLeadingZeros(slots - 1);
    int first = reservePositions(length); // the number of the block's first position
    int end = offset + length;
    int lastHashable = end - Integer.BYTES;
    int literals = offset; // start of pending literals
    int paid = offset; // the search up to here has been worth its time
    int distance = 1; // of the last match, tried first: records of one size repeat it
    int to = outOffset;
    int at = offset + 1;
    while (at <= lastHashable) {
      int next = (int) INT_LE.get(in, at);
      if ((int) INT_LE.get(in, at - distance) != next) {
        int slot = next * HASH_FACTOR >>> shift;
        int candidate = reachableDistance(at - offset, places[slot] - first);
        places[slot] = at - offset + first;
        if ((int) INT_LE.get(in, at - candidate) != next) {
          if (at - paid < FULL_SEARCH) {
            at++; // a predictable branch: the next position need not wait for its step
          } else {
            paid = at - paid < MAX_UNPAID ? paid : at;
            at += step(at - paid);
          }
          continue;
        }
        distance = candidate;
      }
      int n = matchLength(in, at - distance, at, end);
      to = writeLiterals(in, literals, at, out, to, outEnd);
      if (to < 0 || outEnd - to < MAX_TOKEN_LENGTH) {
        return 0;
      }
      to = writeMatch(out, to, distance - 1, n);
      at += n;
      literals = at;
      paid =
          n > MAX_SHORT_FORM_LENGTH
              ? at
              : paid + Math.min(at - paid, (n - MAX_TOKEN_LENGTH) * PAID_PER_SAVED);
    }
    to = writeLiterals(in, literals, end, out, to, outEnd);
    return Math.max(0, to);
  }

  /** Skips more and more of data that hardly compresses, as LZ4 does: soon 6 bytes, later 21. */
  private static int step(int unpaid) {
    return 1 + Math.min(unpaid >> 5, 6) + (unpaid >> 10);
  }

  /** Reserves position numbers for a block, even if its compression is discarded. */
  private int reservePositions(int length) {
    if (base > Integer.MAX_VALUE - length) {
      Arrays.fill(places, 0);
      base = 1;
    }
    int first = base;
    base += length;
    return first;
  }

  /**
   * Returns the distance back to an earlier position. If that is in another block or too far away,
   * it returns some valid distance instead: comparing the bytes there saves an unpredictable
   * branch.
   */
  private static int reachableDistance(int position, int earlier) {
    return (position - Math.max(0, earlier) - 1 & MAX_DISTANCE - 1) + 1;
  }

  private static int matchLength(byte[] in, int from, int at, int end) {
    int max = Math.min(MAX_MATCH_LENGTH, end - at);
    int n = MIN_MATCH_LENGTH;
    for (; n + Long.BYTES <= max; n += Long.BYTES) {
      long difference = (long) LONG_LE.get(in, from + n) ^ (long) LONG_LE.get(in, at + n);
      if (difference != 0) {
        return n + (Long.numberOfTrailingZeros(difference) >>> 3);
      }
    }
    while (n < max && in[from + n] == in[at + n]) {
      n++;
    }
    return n;
  }

  private static int writeMatch(byte[] out, int to, int distance, int length) {
    int at = to;
    int high = distance >>> 8;
    if (length <= MAX_SHORT_FORM_LENGTH) {
      out[at++] = (byte) (length - 2 << 5 | high);
    } else {
      out[at++] = (byte) (LONG_FORM << 5 | high);
      out[at++] = (byte) (length - 2 - LONG_FORM);
    }
    out[at++] = (byte) distance;
    return at;
  }

  /** Returns the end of the output, or -1 if there was no room. */
  private static int writeLiterals(byte[] in, int from, int end, byte[] out, int to, int room) {
    int at = from;
    int o = to;
    while (at < end) {
      int n = Math.min(MAX_LITERALS, end - at);
      if (n + 1 > room - o) {
        return -1;
      }
      out[o++] = (byte) (n - 1);
      wildCopy(in, at, out, o, n, room);
      o += n;
      at += n;
    }
    return o;
  }
}
