package io.miniredis.client;

import io.lettuce.core.protocol.CommandArgs;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The named steps of a running job, which the server keeps until the job is finished.
 *
 * <pre>{@code
 * List<Page> pages = steps.list("plan", Page.class, () -> planner.pages(report));
 * List<Pdf> parts = steps.gather("render", "pages", pages, Pdf.class);
 * String url = steps.run("merge", String.class, () -> store.merge(parts));
 * steps.sleep("cool-off", Duration.ofHours(1));
 * }</pre>
 *
 * <p>Every delivery runs the handler from its beginning. A step that is stored returns its value
 * instead of running again; code outside of steps runs each time. A step that was interrupted
 * before it was stored, as by a crash, does run again.
 *
 * <p>{@link #gather} and {@link #sleep} end the handler with a {@link JobSuspension}, so the job
 * holds no thread and no lease while it waits. Its attempts then begin anew.
 *
 * <p>A name has from 1 to 512 bytes. A job can have 10,000 steps with 16 MiB in all, including the
 * results of its children. All methods throw:
 *
 * <ul>
 *   <li>{@link DoNotRetryException} for a name that the handler has used already, a value that
 *       cannot be encoded, or a limit that is exceeded
 *   <li>{@link QueueCodecException} for a stored value that cannot be decoded, as after a
 *       deployment
 *   <li>{@link NotLeasedException} if the job was cancelled or delivered again, and the other
 *       exceptions of {@link Queue}
 * </ul>
 *
 * <p>It is thread-safe, and valid until the handler returns.
 *
 * @see Queue#steps
 */
public final class Steps {
  private static final int CHILDREN_PER_READ = 1000;
  private static final int MAX_NAME_LENGTH = 512;
  private static final String CURSOR = "cursor";

  /** Stands for null, which an empty value cannot: that is also the empty string. */
  private static final byte[] NULL = "\0null".getBytes(StandardCharsets.US_ASCII);

  /**
   * The work of a step that has a value.
   *
   * @param <T> the type of the value
   * @param <E> the checked exception that it may throw
   */
  @FunctionalInterface
  public interface Computation<T, E extends Exception> {
    /** Returns the value, which may be null. */
    T compute() throws E;
  }

  /**
   * The work of a step without a value.
   *
   * @param <E> the checked exception that it may throw
   */
  @FunctionalInterface
  public interface Action<E extends Exception> {
    /** Does the work. */
    void run() throws E;
  }

  private final SharedConnection link;
  private final LeasedJob job;
  private final StepSupport support;
  private final Map<String, String> used = new ConcurrentHashMap<>(); // how, by name
  private final Map<String, byte[]> saved = new ConcurrentHashMap<>(); // in this delivery
  private @Nullable CompletableFuture<Map<String, QueueInfo.Facts>> stored; // before it

  Steps(SharedConnection link, LeasedJob job, StepSupport support) {
    this.link = link;
    this.job = job;
    this.support = support;
  }

  /**
   * Computes and stores a value, or returns the stored one. Also the first call returns a decoded
   * copy, so that all deliveries see the same.
   *
   * @throws E if the work throws it; nothing is stored then
   */
  public <T, E extends Exception> T run(
      String name, Class<T> type, Computation<? extends T, E> work) throws E {
    return compute(name, type, work);
  }

  /** Like {@link #run(String, Class, Computation)}, for work without a value. */
  public <E extends Exception> void run(String name, Action<E> work) throws E {
    if (begin(name, "value") == null) {
      work.run();
      store(name, new byte[0]);
    }
  }

  /** Like {@link #run(String, Class, Computation)}, for a list. */
  public <T, E extends Exception> List<T> list(
      String name, Class<T> elementType, Computation<? extends List<? extends T>, E> work)
      throws E {
    return compute(name, new StepCodecs.ListOf(elementType), work);
  }

  @SuppressWarnings({"NullAway", "TypeParameterUnusedInFormals"}) // null if the work returns null
  private <T, E extends Exception> T compute(String name, Type type, Computation<?, E> work)
      throws E {
    Codec<Object> codec = codec(type);
    QueueInfo.Facts step = begin(name, "value");
    if (step != null) {
      return decode(name, type, codec, Replies.bytes(step.get("value")));
    }
    byte[] bytes = encode(name, codec, work.compute());
    T copy;
    try {
      copy = decode(name, type, codec, bytes);
    } catch (QueueCodecException e) {
      throw new DoNotRetryException(String.valueOf(e.getMessage()), e.getCause());
    }
    store(name, bytes);
    return copy;
  }

  /**
   * Stores a cursor, such as the position of a long job in its input. Unlike other steps, it can be
   * stored any number of times.
   */
  public void save(String name, Object value) {
    support.beforeStep(name);
    use(name, CURSOR);
    byte[] bytes = encode(name, codec(value.getClass()), value);
    store(name, bytes);
    saved.put(name, bytes.clone());
  }

  /** Returns the value that this or an earlier delivery has {@linkplain #save saved} last. */
  public <T> Optional<T> load(String name, Class<T> type) {
    use(name, CURSOR);
    QueueInfo.Facts step = stored(name, "value");
    byte[] bytes = saved.getOrDefault(name, step == null ? NULL : Replies.bytes(step.get("value")));
    return Optional.ofNullable(decode(name, type, codec(type), bytes));
  }

  /**
   * Suspends the job for a time. The time is the server's, so a test can advance it.
   *
   * @param duration in whole milliseconds; not negative
   */
  public void sleep(String name, Duration duration) {
    if (begin(name, "sleep") == null) {
      throw suspend(name, Keyword.SLEEP, held(named(name).add(duration.toMillis())));
    }
  }

  /**
   * Puts a child job for each payload, all or none and only once, and suspends the job until all of
   * them have ended. The children inherit its headers. In a cluster, both queues need the same hash
   * tag. If the server refuses the children, the job is dead; if it is full, the job is postponed.
   *
   * @param queue the name of the children's queue
   * @param payloads at most 10,000; each is encoded by its class
   * @return the results in the order of the payloads; null for a child without one
   * @throws ChildFailedException if a child is dead, cancelled or lost
   */
  public <R> List<R> gather(
      String name, String queue, Collection<?> payloads, Class<R> resultType) {
    return gather(name, queue, payloads, resultType, PutOptions.defaults());
  }

  /** Like {@link #gather(String, String, Collection, Class)}, and ignores the results. */
  public void gather(String name, String queue, Collection<?> payloads) {
    requireDone(name, gathered(name, queue, payloads, PutOptions.defaults()));
  }

  /**
   * Like {@link #gather(String, String, Collection, Class)}, with options for every child.
   *
   * @throws DoNotRetryException for any option but the group and the priority
   */
  @SuppressWarnings("NullAway") // as the Javadoc says
  public <R> List<R> gather(
      String name, String queue, Collection<?> payloads, Class<R> resultType, PutOptions options) {
    QueueInfo.Facts step = gathered(name, queue, payloads, options);
    requireDone(name, step);
    return outcomes(name, step, resultType).stream()
        .map(child -> child.result().orElse(null))
        .toList();
  }

  private void requireDone(String name, QueueInfo.@Nullable Facts step) {
    if (step != null && step.number("failed") > 0) {
      throw new ChildFailedException(
          name,
          step.text("queue"),
          read(name, step.number("first-failed"), 1, Void.class).get(0),
          step.number("failed"),
          step.number("children"));
    }
  }

  /**
   * Like {@link #gather(String, String, Collection, Class)}, but returns how each child has ended
   * instead of throwing if one has failed.
   */
  public <R> List<ChildOutcome<R>> gatherSettled(
      String name, String queue, Collection<?> payloads, Class<R> resultType) {
    return gatherSettled(name, queue, payloads, resultType, PutOptions.defaults());
  }

  /** Like {@link #gatherSettled(String, String, Collection, Class)}, with a group or a priority. */
  public <R> List<ChildOutcome<R>> gatherSettled(
      String name, String queue, Collection<?> payloads, Class<R> resultType, PutOptions options) {
    return outcomes(name, gathered(name, queue, payloads, options), resultType);
  }

  /** Returns a gather whose children have ended, or null if it has none; else suspends the job. */
  private QueueInfo.@Nullable Facts gathered(
      String name, String queue, Collection<?> payloads, PutOptions options) {
    QueueInfo.Facts step = begin(name, "gather");
    if (step == null ? payloads.isEmpty() : step.number("retries") == 0) {
      return step;
    }
    CommandArgs<byte[], byte[]> arguments =
        held(named(name)).add("INTO").add(PendingCalls.key(queue));
    addOptions(name, options, arguments);
    arguments.add("VALUES").add(payloads.size());
    Map<Class<?>, Codec<Object>> codecs = new HashMap<>();
    for (Object payload : payloads) {
      if (payload == null) {
        throw new DoNotRetryException("a payload of step " + name + " is null");
      }
      arguments.add(encode(name, codecs.computeIfAbsent(payload.getClass(), this::codec), payload));
    }
    throw suspend(name, Keyword.GATHER, arguments);
  }

  private static void addOptions(
      String name, PutOptions options, CommandArgs<byte[], byte[]> arguments) {
    PutOptions added = PutOptions.defaults();
    String group = options.group();
    if (group != null) {
      added = added.group(group);
      arguments.add("GROUP").add(PendingCalls.key(group));
    }
    Long priority = options.priority();
    if (priority != null) {
      added = added.priority(priority);
      arguments.add("PRIORITY").add(priority.longValue());
    }
    if (!added.equals(options)) {
      throw new DoNotRetryException(
          "the children of step " + name + " can only have a group and a priority, had " + options);
    }
  }

  private <R> List<ChildOutcome<R>> outcomes(
      String name, QueueInfo.@Nullable Facts step, Class<R> resultType) {
    List<ChildOutcome<R>> all = new ArrayList<>();
    for (long start = 0;
        step != null && start < step.number("children");
        start += CHILDREN_PER_READ) {
      all.addAll(read(name, start, CHILDREN_PER_READ, resultType));
    }
    return List.copyOf(all);
  }

  private <R> List<ChildOutcome<R>> read(String name, long start, int count, Class<R> type) {
    CommandArgs<byte[], byte[]> arguments = held(named(name).add(start).add(count));
    Codec<Object> codec = type == Void.class ? null : codec(type);
    boolean mayBeEmpty = type == String.class || type == byte[].class;
    List<ChildOutcome<R>> children = new ArrayList<>();
    for (Object each :
        Queue.await(link.send(new Request<>(Keyword.STEPS, arguments, true, Replies::list)))) {
      List<@Nullable Object> child = Replies.list(each);
      String id = Replies.text(child.get(0));
      ChildOutcome.State state =
          ChildOutcome.State.valueOf(Replies.text(child.get(1)).toUpperCase(Locale.ROOT));
      byte[] value = child.get(2) == null ? null : Replies.bytes(child.get(2));
      if (state != ChildOutcome.State.DONE) {
        children.add(
            new ChildOutcome<>(id, state, null, value == null ? null : Replies.text(value)));
      } else if (codec == null || value == null || (value.length == 0 && !mayBeEmpty)) {
        children.add(new ChildOutcome<>(id, state, null, null));
      } else {
        R result = decode(name + ", child " + id + ",", type, codec, value);
        children.add(new ChildOutcome<>(id, state, result, null));
      }
    }
    return children;
  }

  /** Begins a step. Returns what an earlier delivery has stored for it, or null. */
  private QueueInfo.@Nullable Facts begin(String name, String type) {
    support.beforeStep(name);
    use(name, type);
    return stored(name, type);
  }

  private void checkNotSuspended() {
    JobSuspension suspension = job.suspension;
    if (suspension != null) {
      throw suspension.swallowed(null);
    }
  }

  private void use(String name, String how) {
    checkNotSuspended();
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(name)) { // it would be stored as another
      throw new DoNotRetryException("the name of a step has an unpaired surrogate: " + name);
    }
    int length = PendingCalls.key(name).length;
    if (length < 1 || length > MAX_NAME_LENGTH) {
      throw new DoNotRetryException(
          "the name of a step must have from 1 to " + MAX_NAME_LENGTH + " bytes, had " + length);
    }
    String former = used.putIfAbsent(name, how);
    if (former != null && !(former.equals(CURSOR) && how.equals(CURSOR))) {
      throw new DoNotRetryException(
          "two steps have the name " + name + ": give each its own, in a loop with the index");
    }
  }

  private QueueInfo.@Nullable Facts stored(String name, String type) {
    QueueInfo.Facts step = Queue.await(stored()).get(name);
    if (step != null && !step.text("type").equals(type)) {
      throw new QueueException(
          "step "
              + name
              + " of "
              + job
              + " was stored as a "
              + step.text("type")
              + ", not as a "
              + type
              + ": give a changed step a new name");
    }
    return step;
  }

  private synchronized CompletableFuture<Map<String, QueueInfo.Facts>> stored() {
    if (stored == null || stored.isCompletedExceptionally()) {
      stored = link.send(new Request<>(Keyword.STEPS, held(ofJob()), true, Steps::byName));
    }
    return stored;
  }

  private static Map<String, QueueInfo.Facts> byName(@Nullable Object reply) {
    Map<String, QueueInfo.Facts> steps = new HashMap<>();
    for (Object each : Replies.list(reply)) {
      QueueInfo.Facts step = new QueueInfo.Facts(each);
      steps.put(step.text("name"), step);
    }
    return steps;
  }

  private void store(String name, byte[] value) {
    checkNotSuspended();
    try {
      Queue.await(link.send(QueueCommands.text(Keyword.STEP, held(named(name).add(value)))));
    } catch (QueueCommandException e) {
      throw e.code().equals("ERR") ? refused(name, e) : e;
    }
  }

  /** The failure of a job whose step the server will never accept. */
  static DoNotRetryException refused(String name, QueueException refusal) {
    String advice =
        Replies.hasCode(refusal, "CROSSSLOT")
            ? ": give both queues the same hash tag, as in {reports} and {reports}:pages"
            : "";
    return new DoNotRetryException(
        "step " + name + " was refused: " + refusal.getMessage() + advice);
  }

  private JobSuspension suspend(
      String name, Keyword keyword, CommandArgs<byte[], byte[]> arguments) {
    JobSuspension suspension =
        new JobSuspension(
            name, Acknowledgements.untilAnswered(QueueCommands.text(keyword, arguments)));
    job.suspension = suspension;
    return suspension;
  }

  private CommandArgs<byte[], byte[]> ofJob() {
    return Request.arguments().addKey(job.raw.key()).add(PendingCalls.key(job.raw.id()));
  }

  private CommandArgs<byte[], byte[]> named(String name) {
    return ofJob().add(PendingCalls.key(name));
  }

  private CommandArgs<byte[], byte[]> held(CommandArgs<byte[], byte[]> arguments) {
    return arguments.add("DELIVERY").add(job.raw.delivery());
  }

  @SuppressWarnings("unchecked") // it is only used for that type
  private Codec<Object> codec(Type type) {
    return (Codec<Object>) support.codec(type);
  }

  private static byte[] encode(String name, Codec<Object> codec, @Nullable Object value) {
    try {
      return value == null ? NULL : codec.encode(value);
    } catch (Exception e) {
      throw new DoNotRetryException(
          "cannot encode a value of step " + name + ": " + e.getMessage(), e);
    }
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the codec is that of the type
  private <T> @Nullable T decode(String name, Type type, Codec<Object> codec, byte[] bytes) {
    try {
      return Arrays.equals(bytes, NULL) ? null : (T) codec.decode(bytes);
    } catch (Exception e) {
      throw new QueueCodecException(
          "cannot decode step "
              + name
              + " of "
              + job
              + " as "
              + type.getTypeName()
              + ": "
              + e.getMessage(),
          e);
    }
  }
}
