package io.miniredis.server.queue.value.steps;

import io.miniredis.server.queue.value.jobs.JobAttribute;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A named step of a job: a stored value, a sleep, a gather of child jobs, or a wait for a value.
 * Its times are relative: milliseconds after the job was put.
 */
public final class JobStep {
  static final byte[] NO_BYTES = {};

  public static final int MAX_NAME_LENGTH = 512;

  /** The deadline of a wait without a timeout. */
  public static final long NEVER = Long.MAX_VALUE;

  private static final int OBJECT_BYTES = 56 + 56; // with its entry in the map of its job
  private static final int HEAD = 3 + 2 * Integer.BYTES + 3 * Long.BYTES;

  /** What a step stores. */
  public enum Type {
    VALUE,
    SLEEP,
    GATHER,
    AWAIT;

    /** The name in replies. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    public String withArticle() {
      return (this == AWAIT ? "an " : "a ") + label();
    }
  }

  /** What a worker stores in a step of the type {@link Type#VALUE}. */
  public enum Content {
    /**
     * The return value of the step's work. Storing it for the first time resets the job's delivery
     * count.
     */
    RESULT,
    /** A checkpoint within long work, which the worker may overwrite as it proceeds. */
    CURSOR,
    /** The step's work has failed, and the stored value describes the exception. */
    FAILED
  }

  /** How a step has ended. */
  public enum Outcome {
    WAITING,
    DONE,
    /** A child has failed, or the step's work has failed permanently. */
    FAILED,
    TIMEOUT,
    /** The job was removed from its queue while this step was still waiting. */
    CANCELLED;

    /** The name in replies. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A step without its values, as the history keeps it.
   *
   * @param ended meaningless while it waits
   */
  public record Summary(
      Slice name, Type type, Outcome outcome, long started, long ended, int children, int failed) {
    public int size() {
      return 2 + 2 * Long.BYTES + 3 * Integer.BYTES + name.length();
    }

    /**
     * Packs this summary for the history. A step that still waits is recorded as cancelled, {@code
     * at} milliseconds after the put.
     */
    public void pack(ByteBuffer out, long at) {
      boolean waits = outcome == Outcome.WAITING;
      putText(out, name.toBytes());
      out.put((byte) type.ordinal()).put((byte) (waits ? Outcome.CANCELLED : outcome).ordinal());
      out.putLong(started).putLong(waits ? at : ended).putInt(children).putInt(failed);
    }

    public static Summary unpack(ByteBuffer in) {
      Slice name = text(in);
      Type type = Type.values()[in.get()];
      Outcome outcome = Outcome.values()[in.get()];
      return new Summary(name, type, outcome, in.getLong(), in.getLong(), in.getInt(), in.getInt());
    }
  }

  private final String name;
  private final Type type;
  private final @Nullable JobChildren children;
  public final long started;
  public final long deadline;
  public byte[] value = NO_BYTES;
  public long ended;
  public boolean wasOverwritten; // with another value
  private Outcome outcome = Outcome.WAITING; // that of a gather follows from its children

  /**
   * Creates a step that has not ended yet. {@code started} and {@code deadline} are milliseconds
   * after the job's put.
   *
   * @param deadline {@link #NEVER} for no timeout
   * @param children null unless the step is a gather
   */
  public JobStep(
      Slice name, Type type, long started, long deadline, @Nullable JobChildren children) {
    this.name = name.toString();
    this.type = type;
    this.started = started;
    this.ended = started;
    this.deadline = deadline;
    this.children = children;
  }

  /** Creates a step that is done. */
  public static JobStep of(Slice name, Type type, byte[] value, long started, long ended) {
    JobStep step = new JobStep(name, type, started, NEVER, null);
    step.value = value;
    step.end(Outcome.DONE, ended);
    return step;
  }

  public void end(Outcome how, long at) {
    outcome = how;
    ended = at;
  }

  /** The step's name as a map key, with one character per byte. */
  public String key() {
    return name;
  }

  public byte[] name() {
    return name.getBytes(StandardCharsets.ISO_8859_1);
  }

  public Type type() {
    return type;
  }

  public Outcome outcome() {
    return children == null ? outcome : children.outcome();
  }

  /**
   * The value, the failure, or the milliseconds of a sleep in decimal digits. Must not be changed.
   */
  public byte[] value() {
    return value;
  }

  /** Returns the child jobs of this step; null unless the step is a gather. */
  public @Nullable JobChildren children() {
    return children;
  }

  public Summary summary() {
    int count = children == null ? 0 : children.count();
    int failed = children == null ? 0 : children.failed();
    return new Summary(Slice.of(name()), type, outcome(), started, ended, count, failed);
  }

  public long size() {
    return name.length() + value.length + (children == null ? 0 : children.size());
  }

  public long bytes() {
    return OBJECT_BYTES
        + HeapSize.ofText(name)
        + HeapSize.ofBytes(value.length)
        + (children == null ? 0 : children.bytes());
  }

  /**
   * Serializes this step, as the value of {@link JobAttribute#STEP} or {@link JobAttribute#SENT}.
   */
  public Slice pack() {
    ByteBuffer out = ByteBuffer.allocate(HEAD + (int) size());
    out.put((byte) type.ordinal()).put((byte) outcome().ordinal());
    putText(out, name());
    putText(out, value);
    out.putLong(started).putLong(ended).putLong(deadline).put((byte) (wasOverwritten ? 1 : 0));
    if (children != null) {
      children.pack(out);
    }
    return Slice.of(out.array());
  }

  public static JobStep unpack(ByteBuffer in) {
    Type type = Type.values()[in.get()];
    Outcome outcome = Outcome.values()[in.get()];
    Slice name = text(in);
    Slice value = text(in);
    if (type == Type.SLEEP && !value.isLong()) {
      throw new IllegalArgumentException("a sleep has no duration");
    }
    long started = in.getLong();
    long ended = in.getLong();
    long deadline = in.getLong();
    boolean wasOverwritten = in.get() != 0;
    JobChildren children = type == Type.GATHER ? JobChildren.unpack(in) : null;
    JobStep step = new JobStep(name, type, started, deadline, children);
    step.value = value.toBytes();
    step.wasOverwritten = wasOverwritten;
    step.end(outcome, ended);
    return step;
  }

  /**
   * Deserializes a packed job attribute with {@code reader}, which must consume all its bytes.
   *
   * @throws IllegalArgumentException if the bytes are invalid
   */
  public static <T> T parse(Slice packed, Function<ByteBuffer, T> reader) {
    ByteBuffer in = ByteBuffer.wrap(packed.array(), packed.offset(), packed.length());
    T read;
    try {
      read = reader.apply(in);
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("a job has an invalid step or parent", e);
    }
    if (in.hasRemaining()) {
      throw new IllegalArgumentException("a job has an invalid step or parent");
    }
    return read;
  }

  static void putText(ByteBuffer out, byte[] text) {
    out.putInt(text.length).put(text);
  }

  static Slice text(ByteBuffer in) {
    return text(in, in.getInt());
  }

  static Slice text(ByteBuffer in, int length) {
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    Slice text = new Slice().wrap(in.array(), in.arrayOffset() + in.position(), length);
    in.position(in.position() + length);
    return text;
  }
}
