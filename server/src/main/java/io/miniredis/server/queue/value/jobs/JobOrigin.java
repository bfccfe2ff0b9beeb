package io.miniredis.server.queue.value.jobs;

import io.miniredis.server.value.bytes.Slice;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * The queue from which a dead letter comes.
 *
 * @param queue the key, one character per byte
 * @param deliveries the number of deliveries there
 * @param priority the priority there
 * @param id the id there, one character per byte; empty if the letter has kept it
 * @param died the milliseconds from the put of the job to its death
 */
public record JobOrigin(String queue, int deliveries, long priority, String id, long died) {
  private static final int PARTS = 4;

  /** Parses {@link #toString}. */
  public static JobOrigin parse(Slice text) {
    String[] parts = text.toString().split(" ", PARTS);
    if (parts.length < PARTS) {
      throw new IllegalArgumentException("a job has the origin " + text);
    }
    String[] priorityAndId = parts[1].split(":", 2);
    byte[] id = HexFormat.of().parseHex(priorityAndId.length == 1 ? "" : priorityAndId[1]);
    return new JobOrigin(
        parts[3],
        Integer.parseInt(parts[0]),
        Long.parseLong(priorityAndId[0]),
        Slice.of(id).toString(),
        Long.parseLong(parts[2]));
  }

  /** The key of the original queue. */
  public byte[] key() {
    return queue.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** The id that this dead letter had in its original queue. */
  public Slice idOf(QueueJob letter) {
    return id.isEmpty() ? letter.id(new Slice()) : Slice.of(idBytes());
  }

  /** Returns this origin for a letter that loses the id that it had in its original queue. */
  JobOrigin withId(Slice former) {
    return new JobOrigin(queue, deliveries, priority, former.toString(), died);
  }

  private byte[] idBytes() {
    return id.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Returns {@code deliveries priority[:id] died queue}, with the id in hexadecimal digits. */
  @Override
  public String toString() {
    String formerId = id.isEmpty() ? "" : ":" + HexFormat.of().formatHex(idBytes());
    return deliveries + " " + priority + formerId + " " + died + " " + queue;
  }
}
