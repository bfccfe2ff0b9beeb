package io.miniredis.client;

import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.protocol.CommandArgs;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The arguments of Q.DONE for jobs of one queue, encoded in one piece. Lettuce needs an object and
 * several checked writes for each argument, and one for each digit.
 */
final class AckArguments extends CommandArgs<byte[], byte[]> {
  private static final int USUAL_JOB_BYTES = 40;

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
    StringBuilder resp = new StringBuilder(USUAL_JOB_BYTES * jobs.size());
    for (LeasedJob job : jobs) {
      bulk(resp, job.raw.id(), ByteBufUtil.utf8Bytes(job.raw.id()));
    }
    resp.append("$8\r\nDELIVERY\r\n");
    for (LeasedJob job : jobs) {
      String delivery = Long.toString(job.raw.delivery());
      bulk(resp, delivery, delivery.length());
    }
    out.writeBytes(resp.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static void bulk(StringBuilder resp, String text, int bytes) {
    resp.append('$').append(bytes).append('\r').append('\n').append(text).append('\r').append('\n');
  }
}
