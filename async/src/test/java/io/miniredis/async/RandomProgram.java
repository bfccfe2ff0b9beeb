package io.miniredis.async;

import static io.miniredis.async.Async.asCompleted;
import static io.miniredis.async.Async.await;
import static io.miniredis.async.Async.createTask;
import static io.miniredis.async.Async.gather;
import static io.miniredis.async.Async.shield;
import static io.miniredis.async.Async.sleep;
import static io.miniredis.async.Async.timeout;
import static io.miniredis.async.Async.with;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs one program of {@link CpythonComparisonTest} with this library; {@code programs.py} does the
 * same in Python.
 */
final class RandomProgram {
  private final StringBuilder log = new StringBuilder();
  private final List<Queue<Integer>> queues = List.of(new Queue<>(), new Queue<>(1));
  private final List<Lock> locks = List.of(new Lock(), new Lock());
  private final Semaphore semaphore = new Semaphore(2);
  private final List<Event> events = List.of(new Event(), new Event());
  private final Condition condition = new Condition();
  private final Barrier barrier = new Barrier(2);
  private final List<Task<?>> tasks = new ArrayList<>();

  static String run(List<String> lines) {
    RandomProgram program = new RandomProgram();
    try (EventLoop loop = TestLoop.newEventLoop()) {
      loop.setExceptionHandler((l, problem) -> {});
      loop.runUntilComplete(() -> program.main(lines));
      String done = program.log.toString();
      loop.allTasks().forEach(Task::cancel);
      loop.runUntilComplete(() -> sleep(0));
      return done;
    }
  }

  private void log(Object who, String what) {
    log.append(TestLoop.elapsed().toSeconds()).append(' ').append(who).append(' ').append(what);
    log.append('\n');
  }

  private void main(List<String> lines) {
    for (int i = 0; i < lines.size(); i++) {
      int who = i;
      tasks.add(createTask(() -> task(who, lines.get(who).split(" "))));
    }
    WaitResult<Task<?>> waitResult =
        Async.wait(tasks, ReturnWhen.ALL_COMPLETED, Duration.ofSeconds(50));
    log("main", waitResult.done().size() + " done");
    for (int i = 0; i < 4; i++) {
      // Tasks that ignore a cancellation need several.
      tasks.forEach(Task::cancel);
      Async.wait(tasks, ReturnWhen.ALL_COMPLETED, Duration.ofSeconds(20));
    }
    for (int who = 0; who < tasks.size(); who++) {
      Task<?> task = tasks.get(who);
      log(
          who,
          !task.done()
              ? "pending"
              : task.cancelled() ? "cancelled" : task.exception() == null ? "None" : "failed");
    }
  }

  private void task(int who, String[] words) throws Exception {
    int stubborn = Integer.parseInt(words[0]);
    for (int i = 1; i < words.length; i++) {
      String op = words[i];
      try {
        Object result = run(who, op.split(","));
        log(who, result == null ? op : op + " " + result);
      } catch (CancelledError cancelled) {
        log(who, op + " cancelled");
        if (--stubborn < 0) {
          throw cancelled;
        }
      } catch (TimeoutError late) {
        log(who, op + " timeout");
      } catch (ExceptionGroup | BaseExceptionGroup group) {
        log(who, op + " failed with " + describe(group));
      } catch (IllegalStateException | BrokenBarrierError | QueueShutDown failed) {
        log(who, op + " failed");
      }
    }
  }

  private @Nullable Object run(int who, String[] op) {
    if (op[0].equals("tree")) {
      run(who, Node.parse(List.of(op).subList(1, op.length).iterator()));
      return null;
    }
    int a = Integer.parseInt(op[1]);
    int b = Integer.parseInt(op[2]);
    switch (op[0]) {
      case "sleep" -> sleep(a);
      case "put" -> queues.get(a).put(b);
      case "get" -> {
        return queues.get(a).get();
      }
      case "getwithin" -> {
        return with(seconds(b), () -> queues.get(a).get());
      }
      case "lock" ->
          with(
              locks.get(a),
              () -> {
                log(who, "has the lock");
                sleep(b);
              });
      case "lockwithin" -> with(seconds(b), () -> with(locks.get(a), () -> sleep(1)));
      case "semaphore" -> with(semaphore, () -> sleep(a));
      case "set" -> events.get(a).set();
      case "clear" -> events.get(a).clear();
      case "wait" -> with(seconds(b), () -> events.get(a).await());
      case "cancel" -> {
        return tasks.get(a % tasks.size()).cancel() ? "True" : "False";
      }
      case "await" -> {
        Task<?> task = tasks.get(a % tasks.size());
        if (task != Async.currentTask()) {
          Async.wait(List.of(task), ReturnWhen.ALL_COMPLETED, Duration.ofSeconds(b));
        }
      }
      case "shield" -> {
        return await(shield(napping(who, b, a)));
      }
      case "gather" -> {
        List<Integer> both = await(gather(napping(who, a, a), napping(who, b, b)));
        return both.get(0) + both.get(1);
      }
      case "first" -> {
        List<Task<Integer>> naps =
            List.of(createTask(napping(who, a, a)), createTask(napping(who, b, b)));
        return Async.wait(naps, ReturnWhen.FIRST_COMPLETED).done().size();
      }
      case "completed" -> {
        if (a != b) {
          StringBuilder order = new StringBuilder();
          List<Task<Integer>> naps =
              List.of(createTask(napping(who, a, a)), createTask(napping(who, b, b)));
          for (Awaitable<Integer> nap : asCompleted(naps)) {
            order.append(await(nap));
          }
          return order;
        }
      }
      case "nested" -> with(seconds(a), () -> with(seconds(b), () -> sleep(2)));
      case "group" ->
          with(
              new TaskGroup(),
              group -> {
                group.createTask(napping(who, a, a));
                group.createTask(a == 2 ? failing(who, b) : napping(who, b, b));
                sleep(1);
              });
      case "condition" ->
          with(
              seconds(b),
              () ->
                  with(
                      condition,
                      () -> {
                        condition.await();
                        log(who, "notified");
                        sleep(a);
                      }));
      case "notify" -> with(condition, () -> condition.notify(a + 1));
      case "barrier" -> {
        return with(seconds(b), () -> barrier.await());
      }
      case "reset" -> barrier.reset();
      case "shutdown" -> queues.get(a).shutdown(b == 3);
      case "join" -> with(seconds(b), () -> queues.get(a).join());
      case "done" -> queues.get(a).taskDone();
      case "waitfor" -> {
        return Async.<Integer>waitFor(() -> queues.get(a).get(), Duration.ofSeconds(b));
      }
      case "waitfortask" -> {
        return Async.waitFor(createTask(napping(who, a, a)), Duration.ofSeconds(b));
      }
      case "uncancel" -> {
        return tasks.get(a % tasks.size()).uncancel();
      }
      default -> throw new AssertionError(op[0]);
    }
    return null;
  }

  /**
   * A statement with nested statements, A to C. {@code then} runs A and then B. {@code finally}
   * runs A with B as its cleanup. {@code catch} logs the failure of A and continues. {@code
   * timeout} limits A. {@code group} has the tasks A and B, and the body C. {@code generator}
   * yields in a group with the task A; its consumer runs B and then closes it.
   */
  record Node(String kind, int number, List<Node> children) {
    static int arity(String kind) {
      return switch (kind) {
        case "group" -> 3;
        case "then", "finally", "generator" -> 2;
        case "catch", "timeout" -> 1;
        default -> 0;
      };
    }

    static Node parse(Iterator<String> words) {
      Node node = new Node(words.next(), Integer.parseInt(words.next()), new ArrayList<>());
      while (node.children.size() < arity(node.kind)) {
        node.children.add(parse(words));
      }
      return node;
    }
  }

  private void run(int who, Node node) {
    List<AsyncRunnable> parts = new ArrayList<>();
    node.children().forEach(child -> parts.add(() -> run(who, child)));
    try {
      run(who, node.kind(), node.number(), parts);
    } catch (Throwable problem) {
      log(who, node.kind() + " throws " + describe(problem));
      throw SneakyThrow.rethrow(problem);
    }
    log(who, node.kind() + " returns");
  }

  private void run(int who, String kind, int number, List<AsyncRunnable> parts) throws Exception {
    switch (kind) {
      case "sleep" -> sleep(number);
      case "fail" -> {
        sleep(number);
        throw new IllegalStateException();
      }
      case "then" -> {
        parts.get(0).run();
        parts.get(1).run();
      }
      case "finally" -> {
        try {
          parts.get(0).run();
        } finally {
          parts.get(1).run();
        }
      }
      case "catch" -> {
        try {
          parts.get(0).run();
        } catch (Exception problem) {
          log(who, "caught " + describe(problem));
        }
      }
      case "timeout" -> with(seconds(number), parts.get(0));
      case "group" ->
          with(
              new TaskGroup(),
              group -> {
                group.createTask(parts.get(0));
                group.createTask(parts.get(1));
                parts.get(2).run();
              });
      case "generator" ->
          with(
              yieldingInAGroup(parts.get(0)),
              generator -> {
                generator.anext();
                parts.get(1).run();
              });
      default -> throw new AssertionError(kind);
    }
  }

  private static AsyncGenerator<Integer> yieldingInAGroup(AsyncRunnable task) {
    return AsyncGenerator.of(out ->
        with(
            new TaskGroup(),
            group -> {
              group.createTask(task);
              out.yield(1);
            }));
  }

  private static String describe(Throwable problem) {
    return switch (problem) {
      case ExceptionGroup group -> describe(group.exceptions());
      case BaseExceptionGroup group -> describe(group.exceptions());
      case IllegalStateException failure -> "ValueError";
      case CoroutineExit exit -> "GeneratorExit";
      default -> problem.getClass().getSimpleName();
    };
  }

  private static String describe(List<? extends Throwable> problems) {
    return problems.stream()
        .map(RandomProgram::describe)
        .collect(Collectors.joining(" ", "[", "]"));
  }

  private static Timeout seconds(int seconds) {
    return timeout(Duration.ofSeconds(seconds));
  }

  private Coroutine<Integer> failing(int who, int seconds) {
    return Coroutine.of(() -> {
      await(napping(who, seconds, seconds));
      throw new IllegalStateException();
    });
  }

  private Coroutine<Integer> napping(int who, int seconds, int result) {
    return Coroutine.of(() -> {
      try {
        sleep(seconds);
      } finally {
        log(who, "nap " + result + " over");
      }
      return result;
    });
  }
}
