package io.miniredis.lua;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** An immutable string of bytes. */
public final class LuaString implements Comparable<LuaString> {
  public static final LuaString EMPTY = new LuaString(new byte[0]);

  private static final LuaString[] OF_ONE_BYTE = ofOneByte();

  final byte[] bytes;
  private int hash;
  private boolean hashed;
  char node; // where a table last had this key: a hint, which fits into the object's padding

  private LuaString(byte[] bytes) {
    this.bytes = bytes;
  }

  private static LuaString[] ofOneByte() {
    LuaString[] all = new LuaString[1 << Byte.SIZE];
    for (int b = 0; b < all.length; b++) {
      all[b] = new LuaString(new byte[] {(byte) b});
      all[b].luaHash(); // now, since all threads share them
    }
    return all;
  }

  /** Wraps an array, which must not be changed afterwards. */
  public static LuaString of(byte[] bytes) {
    return new LuaString(bytes);
  }

  /** Copies a part of an array. */
  public static LuaString of(byte[] bytes, int offset, int length) {
    return length == 0 ? EMPTY : new LuaString(Arrays.copyOfRange(bytes, offset, offset + length));
  }

  /** Converts Latin-1 text. */
  public static LuaString of(String latin) {
    return new LuaString(latin.getBytes(StandardCharsets.ISO_8859_1));
  }

  public int length() {
    return bytes.length;
  }

  public int at(int index) {
    return bytes[index] & 0xFF;
  }

  /** The bytes, which must not be changed. */
  public byte[] bytes() {
    return bytes;
  }

  LuaString sub(int from, int to) {
    if (to - from == 1) {
      return OF_ONE_BYTE[at(from)];
    }
    return from == 0 && to == bytes.length ? this : of(bytes, from, to - from);
  }

  /** The hash that Redis uses in tables: that of the reference implementation, over all bytes. */
  int luaHash() {
    if (!hashed) {
      int h = bytes.length;
      for (int i = bytes.length - 1; i >= 0; i--) {
        h ^= (h << 5) + (h >>> 2) + (bytes[i] & 0xFF);
      }
      hash = h;
      hashed = true;
    }
    return hash;
  }

  boolean same(LuaString other) {
    return !(hashed && other.hashed && hash != other.hash) && Arrays.equals(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof LuaString s && same(s);
  }

  @Override
  public int hashCode() {
    return luaHash();
  }

  @Override
  public int compareTo(LuaString other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  /** The bytes as Latin-1 text. */
  @Override
  public String toString() {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
