package io.miniredis.client.internal.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** Shows the tests of higher layers what a request would send. */
public final class Requests {
  private Requests() {}

  public static String argumentsOf(Request<?> request) {
    ByteBuf encoded = Unpooled.buffer();
    request.arguments.encode(encoded);
    return encoded.toString(UTF_8);
  }
}
