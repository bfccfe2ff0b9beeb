package io.miniredis.client.internal.connection;

import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.protocol.CommandArgs;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The arguments of a {@link BlockingCommand}, with a TIMEOUT that each attempt sets anew. */
public final class WaitArguments extends CommandArgs<byte[], byte[]> {
  private final CommandArgs<byte[], byte[]> before;
  private final @Nullable CommandArgs<byte[], byte[]> after;
  volatile long timeoutMillis;

  public WaitArguments(CommandArgs<byte[], byte[]> before) {
    this(before, null);
  }

  public WaitArguments(
      CommandArgs<byte[], byte[]> before, @Nullable CommandArgs<byte[], byte[]> after) {
    super(ByteArrayCodec.INSTANCE);
    this.before = before;
    this.after = after;
  }

  @Override
  public int count() {
    return before.count() + 2 + (after == null ? 0 : after.count());
  }

  @Override
  public ByteBuffer getFirstEncodedKey() {
    return before.getFirstEncodedKey();
  }

  @Override
  public void encode(ByteBuf out) {
    before.encode(out);
    String digits = Long.toString(timeoutMillis);
    out.writeCharSequence(
        "$7\r\nTIMEOUT\r\n$" + digits.length() + "\r\n" + digits + "\r\n",
        StandardCharsets.US_ASCII);
    if (after != null) {
      after.encode(out);
    }
  }
}
