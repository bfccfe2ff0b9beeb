package io.miniredis.client.internal;

import io.lettuce.core.protocol.CommandArgs;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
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
 * before it was stored, as by a crash, does run again. The first success of a step renews the job's
 * attempts, and {@link StepFailedException} says when a failure is stored.
 *
 * <p>{@link #gather}, {@link #await} and {@link #sleep} end the handler with a {@link
 * JobSuspension}, so the job holds no thread and no lease while it waits. Its attempts then begin
 * anew. A step in a {@code finally} block around them runs only when the wait is over.
 *
 * <p>If the server refuses a step for now, as when it is full, the call blocks and repeats the
 * command until the job's time limit. A step that can never be stored makes the job dead, even if
 * the handler catches the exception.
 *
 * <p>A name has from 1 to 512 bytes. A job can have 10,000 steps with 16 MiB in all, including the
 * results of its children. All methods throw:
 *
 * <ul>
 *   <li>{@link DoNotRetryException} for a name that the handler has used already, a value that
 *       cannot be encoded, a limit that is exceeded, or a command that the server will never accept
 *   <li>{@link QueueCodecException} for a stored value that cannot be decoded, as after a
 *       deployment
 *   <li>{@link NotLeasedException} if the job was cancelled or delivered again, and the other
 *       exceptions of {@link Queue}
 * </ul>
 *
 * <p>It is thread-safe, and valid until the handler returns. The delivery ends when the steps that
 * run in other threads are stored. A job can wait in only one step at a time, and not inside the
 * work of another step.
 *
 * @see Queue#steps
 */
public final class Steps {
  private static final int CHILDREN_PER_READ = 1000;
  private static final int MAX_NAME_LENGTH = 512;
  private static final String CURSOR = "cursor";
  private static final String UNKNOWN_DIGEST = "0".repeat(16);

  /** Stands for null, which an empty value cannot: that is also the empty string. */
  private static final byte[] NULL = "\0null".getBytes(StandardCharsets.US_ASCII);

  /** The work of a step without a value. */
  @FunctionalInterface
  public interface Action {
    /** Does the work. */
    void run() throws Exception;
  }

  private final PendingCalls client;
  private final StepRunner runner;
  private final LeasedJob job;
  private final StepSupport support;
  private final Map<Type, Codec<?>> codecs = new ConcurrentHashMap<>();
  private final Map<String, String> used = new ConcurrentHashMap<>(); // how, by name
  private final Map<String, byte[]> saved = new ConcurrentHashMap<>(); // in this delivery
  private final StepOrder order = new StepOrder();
  private volatile @Nullable Map<String, QueueInfo.Facts> stored; // before it

  Steps(PendingCalls client, LeasedJob job, StepRunner runner, StepSupport support) {
    this.client = client;
    this.runner = runner;
    this.job = job;
    this.support = support;
  }

  /**
   * Computes and stores a value, or returns the stored one. Also the first call returns a decoded
   * copy, so that all deliveries see the same.
   *
   * @param work may return null
   * @throws StepFailedException if the work throws an exception, or its failure is stored. An
   *     {@link Error} passes as it is, and is never stored
   * @throws java.util.concurrent.CancellationException if the work is interrupted; nothing is
   *     stored
   */
  public <T> T run(String name, Class<T> type, Callable<? extends T> work) {
    return compute(name, type, work);
  }

  /** Like {@link #run(String, Class, Callable)}, for work without a value. */
  public void run(String name, Action work) {
    runner.begin();
    try {
      if (replay(name) == null) {
        attempt(
            name,
            () -> {
              work.run();
              return null;
            });
        storeResult(name, new byte[0]);
      }
    } finally {
      runner.end();
    }
  }

  /** Like {@link #run(String, Class, Callable)}, for a list. */
  public <T> List<T> list(
      String name, Class<T> elementType, Callable<? extends List<? extends T>> work) {
    return compute(name, new StepCodecs.ListOf(elementType), work);
  }

  @SuppressWarnings({"NullAway", "TypeParameterUnusedInFormals"}) // null if the work returns null
  private <T> T compute(String name, Type type, Callable<?> work) {
    Codec<Object> codec = codec(type);
    runner.begin();
    try {
      byte[] replayed = replay(name);
      if (replayed != null) {
        return decode(name, type, codec, replayed);
      }
      byte[] bytes = encode(name, codec, attempt(name, work));
      T copy;
      try {
        copy = decode(name, type, codec, bytes);
      } catch (QueueCodecException e) {
        throw runner.fatal(new DoNotRetryException(String.valueOf(e.getMessage()), e.getCause()));
      }
      storeResult(name, bytes);
      return copy;
    } finally {
      runner.end();
    }
  }

  /** Begins a step with work. Returns its stored value or null, or throws its stored failure. */
  private byte @Nullable [] replay(String name) {
    QueueInfo.Facts step = begin(name, "value");
    if (step == null) {
      return null;
    }
    byte[] value = Replies.bytes(step.get("value"));
    if (step.text("outcome").equals("failed")) {
      throw runner.failures.blame(new StepFailedException(name, value), name, true);
    }
    return value;
  }

  private @Nullable Object attempt(String name, Callable<?> work) {
    try {
      return work.call();
    } catch (Exception e) {
      throw runner.failed(name, e);
    }
  }

  /**
   * Stores a cursor, such as the position of a long job in its input. Unlike other steps, it can be
   * stored any number of times. It does not renew the job's attempts.
   */
  public void save(String name, Object value) {
    runner.beginStore();
    try {
      support.beforeStep(name);
      use(name, CURSOR);
      byte[] bytes = encode(name, codec(value.getClass()), value);
      storeFailures(false);
      store(name, bytes, "CURSOR");
      saved.put(name, bytes.clone());
    } finally {
      runner.end();
    }
    runner.checkOpen();
  }

  /** Returns the value that this or an earlier delivery has {@linkplain #save saved} last. */
  public <T> Optional<T> load(String name, Class<T> type) {
    runner.checkOpen();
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
   * Suspends the job until a value with this name is {@linkplain Queue#send sent} to it, such as an
   * approval. A value that was sent earlier counts too.
   *
   * @param timeout at least 1 ms, in whole milliseconds of the server's time
   * @return the first value that was sent; empty after the timeout
   * @throws QueueCodecException if the value cannot be decoded. Unless the handler catches that or
   *     has stored a later step, the job is dead at once, and {@link QueueAdmin#retryFrom} lets it
   *     wait for another value
   */
  public <T> Optional<T> await(String name, Class<T> type, Duration timeout) {
    return awaited(name, type, Objects.requireNonNull(timeout, "timeout"));
  }

  /** Like {@link #await(String, Class, Duration)}, without a timeout. */
  public <T> T await(String name, Class<T> type) {
    return awaited(name, type, null)
        .orElseThrow(
            () ->
                new DoNotRetryException(
                    "step " + name + " has ended without a value: retry the job from that step"));
  }

  private <T> Optional<T> awaited(String name, Class<T> type, @Nullable Duration timeout) {
    Codec<Object> codec = codec(type);
    QueueInfo.Facts step = begin(name, "await");
    if (step == null) {
      throw suspend(name, Keyword.AWAIT, withTimeout(held(named(name)), timeout));
    }
    Object value = step.get("value");
    try {
      return value == null
          ? Optional.empty()
          : Optional.ofNullable(decode(name, type, codec, Replies.bytes(value)));
    } catch (QueueCodecException e) {
      // A value that has led to later steps did decode once, so a deployment is at fault.
      throw runner.failures.blame(e, name, order.isLast(name));
    }
  }

  /**
   * Puts a child job for each payload, all or none and only once, and suspends the job until all of
   * them have ended. While their queue or the server is full, the job waits for room. In a cluster,
   * both queues need the same hash tag.
   *
   * <p>The children inherit the job's headers, its priority if their queue has priorities, and its
   * job group unless their queue keeps groups in order. {@linkplain PutInterceptor Put
   * interceptors} see them.
   *
   * @param queue the name of the children's queue
   * @param payloads at most 10,000; each is encoded by its class. Every delivery must give the same
   *     ones in the same order, in any encoding. The job is dead if their queue or number differs,
   *     or if one has moved to another position; other changes are not detected
   * @return the results in the order of the payloads; null for a child without one
   * @throws ChildFailedException if a child is dead, cancelled or lost
   */
  public <R> List<R> gather(
      String name, String queue, Collection<?> payloads, Class<R> resultType) {
    return gather(name, List.of(Children.of(queue, payloads, resultType)));
  }

  /**
   * Like {@link #gather(String, String, Collection, Class)}, with a timeout, at which the
   * unfinished children are cancelled.
   *
   * @param timeout at least 1 ms, in whole milliseconds of the server's time, from when the
   *     children are put. A wait for room times out only if the backlog ahead finishes no job for
   *     this long
   * @throws ChildFailedException also after the {@linkplain ChildFailedException#timedOut timeout}
   */
  public <R> List<R> gather(
      String name, String queue, Collection<?> payloads, Class<R> resultType, Duration timeout) {
    return gather(name, List.of(Children.of(queue, payloads, resultType)), timeout);
  }

  /** Like {@link #gather(String, String, Collection, Class)}, and ignores the results. */
  public void gather(String name, String queue, Collection<?> payloads) {
    requireDone(name, gathered(name, List.of(Children.of(queue, payloads, Void.class)), null));
  }

  /**
   * Like {@link #gather(String, String, Collection, Class)}, for children in several queues, or
   * with options. The results of all form one list.
   */
  public <R> List<R> gather(String name, List<? extends Children<? extends R>> children) {
    return results(name, children, null);
  }

  /**
   * Like {@link #gather(String, List)}, with a {@linkplain #gather(String, String, Collection,
   * Class, Duration) timeout}.
   */
  public <R> List<R> gather(
      String name, List<? extends Children<? extends R>> children, Duration timeout) {
    return results(name, children, Objects.requireNonNull(timeout, "timeout"));
  }

  /**
   * Like {@link #gather(String, String, Collection, Class)}, but returns how each child has ended
   * instead of throwing if one has failed.
   */
  public <R> List<ChildOutcome<R>> gatherSettled(
      String name, String queue, Collection<?> payloads, Class<R> resultType) {
    return gatherSettled(name, List.of(Children.of(queue, payloads, resultType)));
  }

  /** Like {@link #gather(String, List)}, but returns how each child has ended. */
  public <R> List<ChildOutcome<R>> gatherSettled(
      String name, List<? extends Children<? extends R>> children) {
    gathered(name, children, null);
    return outcomes(name, children);
  }

  /** Like {@link #gather(String, List, Duration)}, but returns how each child has ended. */
  public <R> List<ChildOutcome<R>> gatherSettled(
      String name, List<? extends Children<? extends R>> children, Duration timeout) {
    gathered(name, children, Objects.requireNonNull(timeout, "timeout"));
    return outcomes(name, children);
  }

  @SuppressWarnings("NullAway") // as the Javadoc says
  private <R> List<R> results(
      String name, List<? extends Children<? extends R>> children, @Nullable Duration timeout) {
    requireDone(name, gathered(name, children, timeout));
    List<ChildOutcome<R>> outcomes = outcomes(name, children);
    return outcomes.stream().map(child -> child.result().orElse(null)).toList();
  }

  private void requireDone(String name, QueueInfo.@Nullable Facts step) {
    if (step != null && step.number("failed") > 0) {
      ChildFailedException failure =
          new ChildFailedException(
              name,
              step.text("outcome").equals("timeout"),
              outcome(name, read(name, step.number("first-failed"), 1).get(0), Void.class),
              step.number("failed"),
              step.number("children"));
      throw runner.failures.blame(failure, name, false);
    }
  }

  /**
   * Returns a gather whose children have ended, or null if it has none; else suspends the job. Of
   * one that has ended, the server gets only the digests, to detect a mix-up.
   */
  private QueueInfo.@Nullable Facts gathered(
      String name, List<? extends Children<?>> children, @Nullable Duration timeout) {
    QueueInfo.Facts step = begin(name, "gather");
    List<? extends Children<?>> sections =
        children.stream().filter(section -> !section.payloads.isEmpty()).toList();
    boolean puts = !sections.isEmpty() && (step == null || step.number("retries") != 0);
    if (puts) {
      runner.checkMayWait(name);
    } else {
      runner.checkOpen();
    }
    CommandArgs<byte[], byte[]> arguments = held(named(name));
    for (Children<?> section : sections) {
      arguments.add("INTO").add(PendingCalls.key(section.queue));
      if (puts) {
        List<byte[]> payloads = encodePayloads(name, section);
        intercepted(name, section, payloads).addTo(arguments);
        arguments.add("VALUES").add(payloads.size());
        payloads.forEach(arguments::add);
      } else {
        arguments.add("DIGESTS").add(section.payloads.size());
        section.payloads.forEach(payload -> arguments.add(digest(payload)));
      }
    }
    if (puts) {
      throw suspend(name, Keyword.GATHER, withTimeout(arguments, timeout));
    }
    if (sections.isEmpty()) {
      String queue = children.isEmpty() ? job.queue : children.get(0).queue;
      arguments.add("INTO").add(PendingCalls.key(queue)).add("VALUES").add(0);
    }
    try {
      if (!runner.send(name, QueueCommands.text(Keyword.GATHER, arguments)).equals("leased")) {
        throw runner.suspend(name, null);
      }
    } catch (DoNotRetryException e) {
      // Naming a gather with failed children would rule out a plain retry after a rollback.
      throw step != null && step.number("failed") == 0 ? runner.failures.blame(e, name, false) : e;
    }
    if (step == null) {
      order.pass(name);
    }
    return sections.isEmpty() ? null : step;
  }

  private String digest(Object payload) {
    try {
      byte[] bytes = codec(payload.getClass()).encode(payload);
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, Long.BYTES);
    } catch (Exception e) {
      return UNKNOWN_DIGEST; // the results do not depend on today's encoder
    }
  }

  private List<byte[]> encodePayloads(String name, Children<?> children) {
    List<byte[]> encoded = new ArrayList<>(children.payloads.size());
    for (Object payload : children.payloads) {
      if (payload == null) {
        throw new DoNotRetryException("a payload of step " + name + " is null");
      }
      encoded.add(encode(name, codec(payload.getClass()), payload));
    }
    return encoded;
  }

  /** Returns the options that the put interceptors give to children. */
  private PutOptions intercepted(String name, Children<?> children, List<byte[]> payloads) {
    PutOptions options = Put.interceptChildren(client, children.queue, payloads, children.options);
    if (options == null) {
      throw new DoNotRetryException(
          "a put interceptor has not sent the children of step "
              + name
              + ", which cannot be deferred or dropped: see Put.isGather()");
    }
    if (!options.isValidForChildren()) {
      throw new DoNotRetryException(
          "the children of step "
              + name
              + " can only have a group, a priority and headers, also from an interceptor, had "
              + options);
    }
    // Unlike a group that is given, an inherited one never makes the children run one by one.
    boolean inherits =
        children.options.group() == null && Objects.equals(options.group(), job.raw.group());
    return inherits ? options.withoutGroup() : options;
  }

  private <R> List<ChildOutcome<R>> outcomes(
      String name, List<? extends Children<? extends R>> children) {
    List<Class<?>> types = new ArrayList<>();
    children.forEach(
        section -> types.addAll(Collections.nCopies(section.payloads.size(), section.resultType)));

    List<ChildOutcome<R>> all = new ArrayList<>();
    for (int start = 0; start < types.size(); start += CHILDREN_PER_READ) {
      for (Object child : read(name, start, CHILDREN_PER_READ)) {
        all.add(outcome(name, child, types.get(all.size())));
      }
    }
    return List.copyOf(all);
  }

  private List<@Nullable Object> read(String name, long start, int count) {
    CommandArgs<byte[], byte[]> arguments = held(named(name).add(start).add(count));
    return runner.send(name, new Request<>(Keyword.STEPS, arguments, true, Replies::list));
  }

  private <R> ChildOutcome<R> outcome(String name, @Nullable Object reply, Class<?> type) {
    List<@Nullable Object> child = Replies.list(reply);
    String id = Replies.text(child.get(0));
    ChildOutcome.State state =
        ChildOutcome.State.valueOf(Replies.text(child.get(1)).toUpperCase(Locale.ROOT));
    byte[] value = child.get(2) == null ? null : Replies.bytes(child.get(2));
    String queue = Replies.text(child.get(3));
    if (state != ChildOutcome.State.DONE) {
      return new ChildOutcome<>(queue, id, state, null, value == null ? null : Replies.text(value));
    }
    boolean mayBeEmpty = type == String.class || type == byte[].class;
    if (type == Void.class || value == null || (value.length == 0 && !mayBeEmpty)) {
      return new ChildOutcome<>(queue, id, state, null, null);
    }
    R result = decode(name + ", child " + id + ",", type, codec(type), value);
    return new ChildOutcome<>(queue, id, state, result, null);
  }

  private static CommandArgs<byte[], byte[]> withTimeout(
      CommandArgs<byte[], byte[]> arguments, @Nullable Duration timeout) {
    return timeout == null ? arguments : arguments.add("TIMEOUT").add(timeout.toMillis());
  }

  /** Begins a step. Returns what an earlier delivery has stored for it, or null. */
  private QueueInfo.@Nullable Facts begin(String name, String type) {
    support.beforeStep(name);
    use(name, type);
    QueueInfo.Facts step = stored(name, type);
    storeFailures(!type.equals("value"));
    if (step != null) {
      reach(name);
    }
    return step;
  }

  /** Stores the failures from which the handler goes on to a step or a wait. */
  private void storeFailures(boolean waits) {
    for (StepFailedException failure : runner.failures.leftBehind(waits, runner.isNested())) {
      store(failure.step(), StepFailedException.describe(failure), "FAILED");
      runner.failures.stored(failure);
    }
  }

  /** Keeps the steps that the handler has passed before a stored one, for a retry from that. */
  private void reach(String name) {
    List<String> passed = order.reach(name);
    if (!passed.isEmpty()) {
      CommandArgs<byte[], byte[]> arguments = held(named(name).add("")).add("AFTER");
      passed.forEach(each -> arguments.add(PendingCalls.key(each)));
      runner.send(name, QueueCommands.text(Keyword.STEP, arguments));
    }
    if (runner.failures.isHandlerThread()) { // concurrent steps have another order in each replay
      order.pass(name);
    }
  }

  private void use(String name, String how) {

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
    QueueInfo.Facts step = storedSteps(name).get(name);
    if (step != null && !step.text("type").equals(type)) {
      throw new QueueException(
          "step "
              + name
              + " of "
              + job
              + " was stored with the type "
              + step.text("type")
              + ", not "
              + type
              + ": give a changed step a new name");
    }
    return step;
  }

  private Map<String, QueueInfo.Facts> storedSteps(String name) {
    Map<String, QueueInfo.Facts> steps = stored;
    if (steps == null) {
      steps = runner.send(name, new Request<>(Keyword.STEPS, held(ofJob()), true, Steps::byName));
      order.load(steps.keySet());
      stored = steps;
    }
    return steps;
  }

  private static Map<String, QueueInfo.Facts> byName(@Nullable Object reply) {
    Map<String, QueueInfo.Facts> steps = new LinkedHashMap<>();
    for (Object each : Replies.list(reply)) {
      QueueInfo.Facts step = new QueueInfo.Facts(each);
      steps.put(step.text("name"), step);
    }
    return steps;
  }

  private void storeResult(String name, byte[] value) {
    store(name, value);
    runner.hasRenewedAttempts = true;
  }

  private void store(String name, byte[] value, String... options) {
    CommandArgs<byte[], byte[]> arguments = held(named(name).add(value));
    Arrays.stream(options).forEach(arguments::add);
    runner.send(name, QueueCommands.text(Keyword.STEP, arguments));
    order.pass(name);
  }

  private JobSuspension suspend(
      String name, Keyword keyword, CommandArgs<byte[], byte[]> arguments) {
    return runner.suspend(name, QueueCommands.text(keyword, arguments));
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
    return (Codec<Object>) codecs.computeIfAbsent(type, support::codec);
  }

  private byte[] encode(String name, Codec<Object> codec, @Nullable Object value) {
    try {
      return value == null ? NULL : codec.encode(value);
    } catch (Exception e) {
      throw runner.fatal(
          new DoNotRetryException(
              "cannot encode a value of step " + name + ": " + e.getMessage(), e));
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
