package io.miniredis.server.value.bytes;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;

/**
 * Unpredictable bytes from the operating system. The first {@link SecureRandom} of a JVM loads the
 * security providers, which a server's start need not wait for.
 */
public final class Entropy {
  private Entropy() {}

  /** Returns so many random bytes. Each call opens a file. */
  public static byte[] bytes(int count) {
    // On Windows this name is an ordinary file, which any user may create.
    return File.separatorChar == '/' ? bytes(count, "/dev/urandom") : ofSecureRandom(count);
  }

  static byte[] bytes(int count, String device) {
    try (InputStream in = new FileInputStream(device)) {
      byte[] bytes = new byte[count];
      return in.readNBytes(bytes, 0, count) == count ? bytes : ofSecureRandom(count);
    } catch (IOException e) {
      return ofSecureRandom(count);
    }
  }

  private static byte[] ofSecureRandom(int count) {
    byte[] bytes = new byte[count];
    new SecureRandom().nextBytes(bytes);
    return bytes;
  }
}
