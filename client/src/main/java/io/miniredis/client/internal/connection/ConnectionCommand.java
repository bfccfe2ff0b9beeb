package io.miniredis.client.internal.connection;

import java.nio.charset.StandardCharsets;

/** The commands with which this layer finds servers and manages its connections. */
@SuppressWarnings("deprecation") // Lettuce's deprecated name() collides with that of every enum
enum ConnectionCommand implements CommandPolicy {
  ASKING,
  CLIENT,
  CLUSTER,
  HELLO,
  ROLE,
  SENTINEL;

  @Override
  public byte[] getBytes() {
    return toString().getBytes(StandardCharsets.US_ASCII);
  }
}
