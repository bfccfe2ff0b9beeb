package io.miniredis.client.internal.queue;

import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.output.CommandOutput;
import io.miniredis.client.internal.RawJob;
import io.miniredis.client.internal.Replies;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses the reply of Q.GET FULL directly into a list of {@link RawJob}, or null. That saves a busy
 * worker the cost of {@code ReplyOutput}'s generic tree.
 */
final class JobsOutput extends CommandOutput<byte[], byte[], @Nullable Object> {
  private static final int KEY = 0;
  private static final int ID = 1;
  private static final int PAYLOAD = 2;
  private static final int DELIVERIES = 3;
  private static final int DELIVERY = 4;
  private static final int LEASE = 5;
  private static final int GROUP = 8;

  private final List<RawJob> jobs = new ArrayList<>();
  private final Map<String, String> headers = new HashMap<>();
  private int field;
  private int elements; // of this job
  private int surplus; // elements after the known ones, from a newer server, that are still to come

  private Map<String, String> itsHeaders = Map.of();
  private ByteBuffer key = ByteBuffer.allocate(0);
  private String queue = "";
  private String id = "";
  private byte[] payload = {};
  private int deliveries;
  private long delivery;
  private long leaseMillis;
  private int isolation;
  private int headerTexts; // names and values that are still to come
  private String headerName = "";

  JobsOutput() {
    super(ByteArrayCodec.INSTANCE, null);
  }

  /** Called by Lettuce at the start of each array: the list of jobs, one job, or its headers. */
  @Override
  public void multi(int count) {
    if (skipIfSurplus()) {
      surplus += Math.max(0, count);
    } else if (field == KEY) {
      elements = count;
      output = count < 0 ? null : jobs;
    } else if (count == 0) {
      endHeaders(Map.of());
    } else {
      headerTexts = count;
    }
  }

  @Override
  public void set(@Nullable ByteBuffer bytes) {
    if (skipIfSurplus()) {
      return;
    }
    if (field == GROUP) {
      endJob(bytes == null ? null : text(bytes));
      return;
    }
    if (bytes == null) {
      return;
    }
    if (headerTexts > 0) {
      addToHeaders(text(bytes));
      return;
    }
    if (field == KEY && !key.equals(bytes)) { // jobs of one queue share its name
      key = ByteBuffer.wrap(Replies.copy(bytes));
      queue = new String(key.array(), StandardCharsets.UTF_8);
    } else if (field == ID) {
      id = text(bytes);
    } else if (field == PAYLOAD) {
      payload = Replies.copy(bytes);
    }
    field++;
  }

  private static String text(ByteBuffer bytes) {
    return new String(Replies.copy(bytes), StandardCharsets.UTF_8);
  }

  private void addToHeaders(String text) {
    if (headerTexts-- % 2 == 0) {
      headerName = text;
    } else {
      headers.put(headerName, text);
    }
    if (headerTexts == 0) {
      endHeaders(Map.copyOf(headers));
      headers.clear();
    }
  }

  @Override
  public void set(long number) {
    if (skipIfSurplus()) {
      return;
    }
    switch (field++) {
      case DELIVERIES -> deliveries = (int) number;
      case DELIVERY -> delivery = number;
      case LEASE -> leaseMillis = number;
      default -> isolation = (int) number;
    }
  }

  @Override
  public void set(double number) {
    skipIfSurplus();
  }

  @Override
  public void set(boolean truth) {
    skipIfSurplus();
  }

  /**
   * Skips the current element if it is one that a newer server has added. Returns whether it did.
   */
  private boolean skipIfSurplus() {
    if (surplus <= 0) {
      return false;
    }
    surplus--;
    return true;
  }

  private void endHeaders(Map<String, String> all) {
    itsHeaders = all;
    field++;
  }

  private void endJob(@Nullable String group) {
    jobs.add(
        new RawJob(
            key.array(),
            queue,
            id,
            payload,
            deliveries,
            delivery,
            leaseMillis,
            itsHeaders,
            isolation,
            group));
    field = KEY;
    surplus = elements - GROUP - 1;
  }

  @Override
  public void setError(ByteBuffer message) {
    setError(StandardCharsets.UTF_8.decode(message).toString());
  }
}
