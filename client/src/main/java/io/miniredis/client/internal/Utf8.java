package io.miniredis.client.internal;

import java.nio.charset.StandardCharsets;

/** Encodes names and other text for commands. Lettuce encodes a string argument as ASCII. */
public final class Utf8 {
  private Utf8() {}

  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
