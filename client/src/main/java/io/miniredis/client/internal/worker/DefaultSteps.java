package io.miniredis.client.internal.worker;

import io.lettuce.core.protocol.CommandArgs;
import io.miniredis.client.ChildFailedException;
import io.miniredis.client.Children;
import io.miniredis.client.Codec;
import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.JobSuspension;
import io.miniredis.client.Outcome;
import io.miniredis.client.PutOptions;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueCodecException;
import io.miniredis.client.QueueException;
import io.miniredis.client.Steps;
import io.miniredis.client.internal.Codecs;
import io.miniredis.client.internal.CurrentTask;
import io.miniredis.client.internal.Fields;
import io.miniredis.client.internal.LogText;
import io.miniredis.client.internal.Replies;
import io.miniredis.client.internal.Utf8;
import io.miniredis.client.internal.connection.Request;
import io.miniredis.client.internal.queue.ClientState;
import io.miniredis.client.internal.queue.CommandName;
import io.miniredis.client.internal.queue.DefaultAsyncQueue;
import io.miniredis.client.internal.queue.DefaultOutcome;
import io.miniredis.client.internal.queue.DefaultPut;
import io.miniredis.client.internal.queue.PutCommand;
import io.miniredis.client.internal.queue.QueueCommands;
import io.miniredis.client.internal.worker.DefaultChildren.Section;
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
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;

/** Replays and stores the steps of one delivery. {@link StepRunner} coordinates their threads. */
final class DefaultSteps implements Steps {
  private static final int CHILDREN_PER_READ = 1000;
  private static final int MAX_NAME_LENGTH = 512;
  private static final String CURSOR = "cursor";
  private static final String UNKNOWN_DIGEST = "0".repeat(16);

  private final ClientState client;
  private final StepRunner runner;
  private final LeasedJob job;
  private final Map<String, String> used = new ConcurrentHashMap<>(); // step types, by name
  private final Map<String, byte[]> saved = new ConcurrentHashMap<>(); // this delivery's cursors
  private final StepOrder order = new StepOrder();
  private volatile @Nullable Map<String, Fields> stored; // by earlier deliveries; loaded lazily

  DefaultSteps(ClientState client, LeasedJob job, StepRunner runner) {
    this.client = client;
    this.runner = runner;
    this.job = job;
  }

  @Override
  @NullUnmarked
  public void run(String name, Action work) {
    runner.call(
        name,
        () -> {
          if (replay(name) == null) {
            runWork(
                name,
                () -> {
                  work.run();
                  return null;
                });
            storeOutcome(name, new byte[0]);
          }
          return null;
        });
  }

  @Override
  @NullUnmarked
  public <T extends @Nullable Object> T run(
      String name, Codec<T> codec, Callable<? extends T> work) {
    Objects.requireNonNull(codec, "codec");
    return runner.call(
        name,
        () -> {
          byte[] replayed = replay(name);
          if (replayed != null) {
            return decode(name, codec, replayed);
          }
          byte[] bytes = encode(name, codec, runWork(name, work));
          T copy;
          try {
            copy = decode(name, codec, bytes);
          } catch (QueueCodecException e) {
            throw runner.recordFatal(Codecs.withoutRetry(e));
          }
          storeOutcome(name, bytes);
          return copy;
        });
  }

  /**
   * Returns the value that an earlier delivery has stored for a step, or throws its stored failure.
   * Returns null if the step's work has yet to run.
   */
  private byte @Nullable [] replay(String name) {
    Fields step = begin(name, "value");
    if (step == null) {
      return null;
    }
    byte[] value = Replies.bytes(step.get("value"));
    if (step.text("outcome").equals("failed")) {
      throw runner.failures.decode(name, value, null);
    }
    if (!step.text("outcome").equals("done")) {
      throw new QueueException(
          "step "
              + name
              + " of "
              + job
              + " has the outcome "
              + step.text("outcome")
              + ": upgrade this client");
    }
    return value;
  }

  /**
   * Runs a step's work, and returns its value. A permanent failure is stored as the step's outcome
   * and thrown; a transient one ends the delivery.
   */
  @NullUnmarked
  private <T> T runWork(String name, Callable<? extends T> work) {
    T value;
    try {
      value = work.call();
    } catch (Throwable thrown) {
      byte[] failure = Suspension.isIn(thrown) ? null : StepFailures.encodeIfFinal(thrown);
      if (failure == null) {
        throw runner.fail(name, thrown);
      }
      runner.checkOpen(); // the work may have failed only because the delivery is over
      storeOutcome(name, failure, "FAILED");
      throw runner.failures.decode(name, failure, thrown);
    }
    runner.checkWorkComplete();
    return value;
  }

  @Override
  public int attempt() {
    return job.attempt();
  }

  @Override
  public <T> void save(String name, @Nullable T value, Codec<T> codec) {
    runner.runStore(
        name,
        () -> {
          checkAllowed(name);
          use(name, CURSOR);
          byte[] bytes = encode(name, codec, value);
          store(name, bytes, "CURSOR");
          saved.put(name, bytes.clone());
        });
    runner.checkOpen();
  }

  @Override
  public <T> Optional<T> load(String name, Codec<T> codec) {
    runner.checkOpen();
    use(name, CURSOR);
    Fields step = stored(name, "value");
    return Optional.ofNullable(saved.get(name))
        .or(() -> Optional.ofNullable(step).map(cursor -> cursor.bytes("value")))
        .flatMap(bytes -> Optional.ofNullable(decode(name, codec, bytes)));
  }

  @Override
  public void sleep(String name, Duration duration) {
    if (begin(name, "sleep") == null) {
      long millis = Math.max(0, duration.toMillis());
      throw suspend(name, CommandName.SLEEP, withDelivery(named(name).add(millis)));
    }
  }

  @Override
  public <T> Outcome<T> await(String name, Codec<T> codec, Duration timeout) {
    return runAwait(name, codec, Objects.requireNonNull(timeout, "timeout"));
  }

  @Override
  @NullUnmarked
  public <T> T await(String name, Codec<T> codec) {
    return runAwait(name, codec, null).orElseThrow();
  }

  private <T> Outcome<T> runAwait(String name, Codec<T> codec, @Nullable Duration timeout) {
    Fields step = begin(name, "await");
    if (step == null) {
      throw suspend(name, CommandName.AWAIT, withTimeout(withDelivery(named(name)), timeout));
    }
    T value;
    try {
      value = step.get("value") == null ? null : decode(name, codec, step.bytes("value"));
    } catch (QueueCodecException e) {
      // A value that has led to later steps did decode once, so a deployment is at fault.
      throw runner.failures.blame(e, name, order.isLast(name));
    }
    Outcome.State state = Fields.constant(step.text("outcome"), Outcome.State.UNKNOWN);
    return new DefaultOutcome<>(
        job.queue,
        job.raw.id(),
        state,
        value,
        Optional.empty(),
        outcome ->
            runner.failures.blame(
                new NoSuchElementException(
                    "step " + LogText.escape(name) + " has ended without a value: " + state),
                name,
                true));
  }

  @Override
  @NullUnmarked
  public <P, R> List<R> gather(
      String name, Queue<P> queue, Collection<? extends P> payloads, Codec<R> results) {
    return gather(name, Children.of(queue, payloads, results));
  }

  @Override
  @NullUnmarked
  public <R> List<R> gather(String name, Children<R> children) {
    List<Section<?, ? extends R>> sections = DefaultChildren.sections(children);
    Fields step = runGather(name, sections, null);
    if (step != null && step.number("failed") > 0) {
      Object first = read(name, step.number("first-failed"), 1).get(0);
      throw recordChildFailure(name, step, outcome(name, step, first, null));
    }
    if (step != null && sections.stream().allMatch(section -> section.results() == null)) {
      return Collections.nCopies((int) step.number("children"), null);
    }
    return outcomes(name, step, sections).stream().map(Outcome::orElseThrow).toList();
  }

  @Override
  public <R> List<Outcome<R>> gatherSettled(String name, Children<R> children) {
    List<Section<?, ? extends R>> sections = DefaultChildren.sections(children);
    return outcomes(name, runGather(name, sections, null), sections);
  }

  @Override
  public <R> List<Outcome<R>> gatherSettled(String name, Children<R> children, Duration timeout) {
    List<Section<?, ? extends R>> sections = DefaultChildren.sections(children);
    return outcomes(
        name, runGather(name, sections, Objects.requireNonNull(timeout, "timeout")), sections);
  }

  private ChildFailedException recordChildFailure(String name, Fields step, Outcome<?> child) {
    String message =
        step.number("failed")
            + " of "
            + step.number("children")
            + " children failed in step "
            + name
            + "; in queue "
            + child.queue()
            + ", "
            + child;
    return runner.failures.blame(
        new ChildFailedException(LogText.escape(message), name, child.queue(), child.id()),
        name,
        false);
  }

  /**
   * Runs or replays a gather step, and suspends the job if its child jobs have not all ended.
   * Returns the stored step, or null if it has no children. A replay sends digests of the payloads,
   * so that the server can detect that they have changed.
   */
  private @Nullable Fields runGather(
      String name, List<? extends Section<?, ?>> children, @Nullable Duration timeout) {
    for (Section<?, ?> section : children) {
      if (section.queue().client() != client) {
        throw recordMisuse(
            section.queue() + " of step " + name + " belongs to another client than the worker");
      }
    }
    Fields step = begin(name, "gather");
    List<? extends Section<?, ?>> sections =
        children.stream().filter(section -> !section.payloads().isEmpty()).toList();
    boolean puts = !sections.isEmpty() && (step == null || step.number("retries") != 0);
    if (puts) {
      runner.checkMayWait(name);
    } else {
      runner.checkOpen();
    }
    CommandArgs<byte[], byte[]> arguments = withDelivery(named(name));
    for (Section<?, ?> section : sections) {
      arguments.add("INTO").add(Utf8.bytes(section.queue().name()));
      if (puts) {
        List<byte[]> payloads = encodePayloads(name, section);
        PutCommand.addChildren(arguments, intercept(name, section, payloads), payloads);
      } else {
        arguments.add("DIGESTS").add(section.payloads().size());
        digests(section).forEach(arguments::add);
      }
    }
    if (puts) {
      throw suspend(name, CommandName.GATHER, withTimeout(arguments, timeout));
    }
    if (sections.isEmpty()) {
      String queue = children.isEmpty() ? job.queue : children.get(0).queue().name();
      PutCommand.addChildren(
          arguments.add("INTO").add(Utf8.bytes(queue)), PutOptions.defaults(), List.of());
    }
    try {
      if (!runner.send(name, QueueCommands.text(CommandName.GATHER, arguments)).equals("leased")) {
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

  private static <P> List<String> digests(Section<P, ?> section) {
    return section.payloads().stream().map(payload -> digest(section.queue(), payload)).toList();
  }

  private static <P> String digest(DefaultAsyncQueue<P> queue, P payload) {
    try {
      byte[] bytes = queue.encode(payload);
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, Long.BYTES);
    } catch (Exception e) {
      return UNKNOWN_DIGEST; // the results do not depend on today's encoder
    }
  }

  private <P> List<byte[]> encodePayloads(String name, Section<P, ?> section) {
    try {
      return section.payloads().stream().map(section.queue()::encode).toList();
    } catch (QueueCodecException e) {
      throw runner.recordFatal(
          new DoNotRetryException(
              "step " + LogText.escape(name) + " " + e.getMessage(), e.getCause()));
    }
  }

  /** Returns the options that the put interceptors give to children. */
  private PutOptions intercept(String name, Section<?, ?> children, List<byte[]> payloads) {
    PutOptions options =
        DefaultPut.interceptChildren(client, children.queue().name(), payloads, children.options());
    if (options == null) {
      throw recordMisuse(
          "a put interceptor has not sent the children of step "
              + name
              + ", which cannot be deferred or dropped: see Put.isGather()");
    }
    PutOptions ungrouped = priorityCostsAndHeaders(options);
    String group = options.group();
    PutOptions valid = group == null ? ungrouped : ungrouped.withGroup(group);
    if (!withoutSendOptions(options).equals(withoutSendOptions(valid))) {
      throw recordMisuse(
          "the children of step "
              + name
              + " can only have a group, a priority, costs and headers, also from an interceptor, had "
              + options);
    }
    // Unlike a group that is given, an inherited one never makes the children run one by one.
    boolean inherits =
        children.options().group() == null && Objects.equals(options.group(), job.raw.group());
    return inherits ? ungrouped : valid;
  }

  private static PutOptions priorityCostsAndHeaders(PutOptions options) {
    Long priority = options.priority();
    PutOptions kept =
        priority == null ? PutOptions.defaults() : PutOptions.defaults().withPriority(priority);
    Integer cost = options.cost();
    List<Integer> costs = options.costs();
    kept = cost == null ? kept : kept.withCost(cost);
    kept = costs == null ? kept : kept.withCosts(costs);
    for (Map.Entry<String, String> header : options.headers().entrySet()) {
      kept = kept.withHeader(header.getKey(), header.getValue());
    }
    return kept;
  }

  /**
   * Normalizes the options that affect only how a put is sent, so that the others can be compared.
   */
  private static PutOptions withoutSendOptions(PutOptions options) {
    return options.withImmediate().withRetryFor(Duration.ofSeconds(1));
  }

  private <R> List<Outcome<R>> outcomes(
      String name, @Nullable Fields step, List<Section<?, ? extends R>> sections) {
    if (step == null) {
      return List.of();
    }
    List<Section<?, ? extends R>> ofChild = new ArrayList<>();
    sections.forEach(
        section -> ofChild.addAll(Collections.nCopies(section.payloads().size(), section)));
    List<Outcome<R>> all = new ArrayList<>();
    for (int start = 0; start < ofChild.size(); start += CHILDREN_PER_READ) {
      for (Object child : read(name, start, CHILDREN_PER_READ)) {
        all.add(outcome(name, step, child, ofChild.get(all.size()).results()));
      }
    }
    return List.copyOf(all);
  }

  private List<@Nullable Object> read(String name, long start, int count) {
    CommandArgs<byte[], byte[]> arguments = withDelivery(named(name).add(start).add(count));
    return runner.send(name, new Request<>(CommandName.STEPS, arguments, true, Replies::list));
  }

  private <R> Outcome<R> outcome(
      String name, Fields step, @Nullable Object reply, @Nullable Codec<? extends R> codec) {
    List<@Nullable Object> child = Replies.list(reply);
    String id = Replies.text(child.get(0));
    Outcome.State state = Fields.constant(Replies.text(child.get(1)), Outcome.State.UNKNOWN);
    Object value = child.get(2);
    String queue = Replies.text(child.get(3));
    if (state != Outcome.State.DONE) {
      return new DefaultOutcome<>(
          queue,
          id,
          state,
          null,
          Optional.ofNullable(value).map(Replies::text),
          failed -> recordChildFailure(name, step, failed));
    }
    R result =
        codec == null || value == null
            ? null
            : client.codecs().decodeResult(codec, Replies.bytes(value), queue, id);
    return DefaultOutcome.of(queue, id, state, result, null);
  }

  private static CommandArgs<byte[], byte[]> withTimeout(
      CommandArgs<byte[], byte[]> arguments, @Nullable Duration timeout) {
    return timeout == null
        ? arguments
        : arguments
            .add("TIMEOUT")
            .add(Math.max(1, TimeUnit.NANOSECONDS.toMillis(Request.nanos(timeout))));
  }

  /** Begins a step. Returns what an earlier delivery has stored for it, or null. */
  private @Nullable Fields begin(String name, String type) {
    runner.checkNotFailed();
    checkAllowed(name);
    use(name, type);
    Fields step = stored(name, type);
    if (step != null) {
      reach(name);
    }
    return step;
  }

  /** Lets the framework refuse a step, as Spring does inside a transaction. */
  private void checkAllowed(String name) {
    try {
      client.interceptors().beforeStep(name);
    } catch (DoNotRetryException e) {
      throw runner.recordFatal(e);
    }
  }

  /**
   * Records that the handler has misused the steps API, and returns the exception to throw. The job
   * becomes dead even if the handler catches that exception.
   */
  private DoNotRetryException recordMisuse(String message) {
    return runner.recordFatal(new DoNotRetryException(LogText.escape(message)));
  }

  /**
   * Records that the handler has reached a stored step. If changed handler code has moved other
   * steps before it, tells the server the new order, so that a retry from this step keeps them.
   */
  private void reach(String name) {
    List<String> passed = order.reach(name);
    if (!passed.isEmpty()) {
      CommandArgs<byte[], byte[]> arguments = withDelivery(named(name).add("")).add("AFTER");
      passed.forEach(each -> arguments.add(Utf8.bytes(each)));
      runner.send(name, QueueCommands.text(CommandName.STEP, arguments));
    }
    // Steps in other threads have another order in each replay.
    if (CurrentTask.runs(CurrentTask.Kind.HANDLER, job.raw)) {
      order.pass(name);
    }
  }

  private void use(String name, String how) {
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(name)) { // it would be stored as another
      throw recordMisuse("the name of a step has an unpaired surrogate: " + name);
    }
    int length = Utf8.bytes(name).length;
    if (length < 1 || length > MAX_NAME_LENGTH) {
      throw recordMisuse(
          "the name of a step must have from 1 to " + MAX_NAME_LENGTH + " bytes, had " + length);
    }
    String former = used.putIfAbsent(name, how);
    if (former != null && !(former.equals(CURSOR) && how.equals(CURSOR))) {
      throw recordMisuse(
          "two steps have the name " + name + ": give each its own, in a loop with the index");
    }
  }

  private @Nullable Fields stored(String name, String type) {
    Fields step = loadSteps(name).get(name);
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

  private Map<String, Fields> loadSteps(String name) {
    Map<String, Fields> steps = stored;
    if (steps == null) {
      steps =
          runner.send(
              name,
              new Request<>(CommandName.STEPS, withDelivery(ofJob()), true, DefaultSteps::byName));
      order.load(steps.keySet());
      stored = steps;
    }
    return steps;
  }

  private static Map<String, Fields> byName(@Nullable Object reply) {
    Map<String, Fields> steps = new LinkedHashMap<>();
    for (Object each : Replies.list(reply)) {
      Fields step = new Fields(each);
      steps.put(step.text("name"), step);
    }
    return steps;
  }

  private void storeOutcome(String name, byte[] value, String... options) {
    store(name, value, options);
    runner.hasRenewedAttempts = true;
  }

  private void store(String name, byte[] value, String... options) {
    CommandArgs<byte[], byte[]> arguments = withDelivery(named(name).add(value));
    Arrays.stream(options).forEach(arguments::add);
    runner.send(name, QueueCommands.text(CommandName.STEP, arguments));
    order.pass(name);
  }

  private JobSuspension suspend(
      String name, CommandName command, CommandArgs<byte[], byte[]> arguments) {
    return runner.suspend(name, QueueCommands.text(command, arguments));
  }

  private CommandArgs<byte[], byte[]> ofJob() {
    return Request.arguments(job.raw.key(), job.raw.id());
  }

  private CommandArgs<byte[], byte[]> named(String name) {
    return ofJob().add(Utf8.bytes(name));
  }

  private CommandArgs<byte[], byte[]> withDelivery(CommandArgs<byte[], byte[]> arguments) {
    return arguments.add("DELIVERY").add(job.raw.delivery());
  }

  private <T> byte[] encode(String name, Codec<T> codec, @Nullable T value) {
    try {
      return client.codecs().encodeValue(codec, value);
    } catch (Exception e) {
      throw runner.recordFatal(
          Codecs.withoutRetry(Codecs.cannotEncode("a value of step " + name, value, e)));
    }
  }

  private <T> @Nullable T decode(String name, Codec<T> codec, byte[] bytes) {
    try {
      return client.codecs().decodeValue(codec, bytes);
    } catch (Exception e) {
      throw Codecs.cannotDecode("step " + name + " of " + job, e);
    }
  }
}
