package io.miniredis.client.internal.queue;

import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.protocol.CommandArgs;
import io.miniredis.client.internal.connection.Request;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The arguments of Q.GET: a prefix that all requests of a consumer share, COUNT and PREFETCH.
 * Building a new argument list per request made the JIT compiler's escape analysis very slow.
 */
final class GetArguments extends CommandArgs<byte[], byte[]> {
  private final CommandArgs<byte[], byte[]> shared;
  private final int maxJobs;
  private final int prefetch;

  GetArguments(CommandArgs<byte[], byte[]> shared, int maxJobs) {
    this(shared, maxJobs, 0);
  }

  /**
   * Creates the arguments of a Q.GET for up to {@code maxJobs} jobs, and {@code prefetch} more.
   *
   * @param shared the prefix from {@link #shared}, with any further options; it must not change any
   *     more
   */
  GetArguments(CommandArgs<byte[], byte[]> shared, int maxJobs, int prefetch) {
    super(ByteArrayCodec.INSTANCE);
    this.shared = shared;
    this.maxJobs = maxJobs;
    this.prefetch = prefetch;
  }

  /**
   * Returns the keys, and the options that every Q.GET has.
   *
   * @param leaseMillis negative for the queue's own lease
   */
  static CommandArgs<byte[], byte[]> shared(List<byte[]> keys, long leaseMillis) {
    CommandArgs<byte[], byte[]> arguments = Request.arguments().addKeys(keys).add("FULL");
    return leaseMillis < 0 ? arguments : arguments.add("LEASE").add(leaseMillis);
  }

  @Override
  public int count() {
    return shared.count() + (prefetch == 0 ? 2 : 4);
  }

  @Override
  public ByteBuffer getFirstEncodedKey() {
    return shared.getFirstEncodedKey();
  }

  @Override
  public void encode(ByteBuf out) {
    shared.encode(out);
    encode(out, "$5\r\nCOUNT\r\n$", maxJobs);
    if (prefetch > 0) {
      encode(out, "$8\r\nPREFETCH\r\n$", prefetch);
    }
  }

  private static void encode(ByteBuf out, String option, int value) {
    String digits = Integer.toString(value);
    out.writeCharSequence(
        option + digits.length() + "\r\n" + digits + "\r\n", StandardCharsets.US_ASCII);
  }
}
