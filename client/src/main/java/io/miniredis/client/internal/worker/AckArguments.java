package io.miniredis.client.internal.worker;

import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.protocol.CommandArgs;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The arguments of Q.DONE for jobs of one queue, encoded in one piece. Lettuce needs an object and
 * several checked writes for each argument, and one for each digit.
 */
final class AckArguments extends CommandArgs<byte[], byte[]> {
  private static final int JOB_BYTES = 41; // at most, for two headers and a delivery number
  private static final int MAX_BYTES_PER_CHAR = 3;
  private static final byte[] DELIVERY = "$8\r\nDELIVERY\r\n".getBytes(StandardCharsets.US_ASCII);

  private final List<LeasedJob> jobs;

  AckArguments(List<LeasedJob> jobs) {
    super(ByteArrayCodec.INSTANCE);
    this.jobs = jobs;
    addKey(jobs.get(0).raw.key());
  }

  @Override
  public int count() {
    return super.count() + 2 * jobs.size() + 1;
  }

  @Override
  public void encode(ByteBuf out) {
    super.encode(out);
    int capacity = DELIVERY.length;
    for (LeasedJob job : jobs) {
      capacity += JOB_BYTES + MAX_BYTES_PER_CHAR * job.raw.id().length();
    }
    // Written from the end, where the digits of a number begin.
    byte[] resp = new byte[capacity];
    int at = capacity;
    for (int i = jobs.size() - 1; i >= 0; i--) {
      int end = lineEnd(resp, at);
      at = digits(resp, end, jobs.get(i).raw.delivery());
      at = header(resp, at, end - at);
    }
    at = bytes(resp, at, DELIVERY);
    for (int i = jobs.size() - 1; i >= 0; i--) {
      byte[] id = jobs.get(i).raw.id().getBytes(StandardCharsets.UTF_8);
      at = header(resp, bytes(resp, lineEnd(resp, at), id), id.length);
    }
    out.writeBytes(resp, at, capacity - at);
  }

  // Each of these writes before an index, and returns the index of its first byte.

  private static int header(byte[] resp, int end, int length) {
    int at = digits(resp, lineEnd(resp, end), length) - 1;
    resp[at] = '$';
    return at;
  }

  private static int digits(byte[] resp, int end, long number) {
    int at = end;
    long rest = number;
    for (; rest >= 10_000; rest /= 10_000) { // four digits that do not wait for each other
      int four = (int) (rest % 10_000);
      resp[--at] = (byte) ('0' + four % 10);
      resp[--at] = (byte) ('0' + four / 10 % 10);
      resp[--at] = (byte) ('0' + four / 100 % 10);
      resp[--at] = (byte) ('0' + four / 1000);
    }
    do {
      resp[--at] = (byte) ('0' + rest % 10);
      rest /= 10;
    } while (rest > 0);
    return at;
  }

  private static int bytes(byte[] resp, int end, byte[] bytes) {
    System.arraycopy(bytes, 0, resp, end - bytes.length, bytes.length);
    return end - bytes.length;
  }

  private static int lineEnd(byte[] resp, int end) {
    resp[end - 2] = '\r';
    resp[end - 1] = '\n';
    return end - 2;
  }
}
