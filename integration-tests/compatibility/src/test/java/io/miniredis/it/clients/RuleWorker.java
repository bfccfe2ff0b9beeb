package io.miniredis.it.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.client.Children;
import io.miniredis.client.Codec;
import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.Job;
import io.miniredis.client.JsonCodec;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.Outcome;
import io.miniredis.client.PutOptions;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueConnectionException;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.RetryLaterException;
import io.miniredis.client.Steps;
import io.miniredis.client.Worker;
import io.miniredis.client.WorkerBuilder;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;

/** The Java program of {@link WorkerRulesTest}; {@code worker-rules.txt} says what it does. */
public final class RuleWorker {
  private static final Duration HOUR = Duration.ofHours(1);

  private final MiniRedisQueues queues;
  private final List<Worker> workers = new ArrayList<>();
  private final Map<String, Integer> counts = new ConcurrentHashMap<>();
  private final CountDownLatch go = new CountDownLatch(1);
  private final CountDownLatch holding = new CountDownLatch(1);

  /** A value that has no JSON. */
  public record Unencodable(int number) {
    @Override
    public int number() {
      throw new IllegalStateException("no number");
    }
  }

  private RuleWorker(String uri) {
    queues = MiniRedisQueues.connect(uri);
  }

  public static void main(String[] args) throws Exception {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    RuleWorker rule = null;
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      rule = rule == null ? new RuleWorker(args[0]) : rule;
      System.out.println(rule.answer(line.split(" ", -1)));
      if (line.equals("go")) {
        rule.go.countDown(); // after the answer, since the process may end now
      } else if (line.equals("reset")) {
        rule = null;
      }
    }
  }

  private String answer(String[] words) throws InterruptedException {
    switch (words[0]) {
      case "work" -> work(words);
      case "declare" ->
          queue(words[1])
              .declare(it -> it.options(QueueOptions.defaults().withMaxDeliveries(3)))
              .applied()
              .join();
      case "put" -> {
        try {
          queue(words[1]).put("any", PutOptions.defaults(), millis(words[2]));
        } catch (QueueConnectionException e) {
          return "unreachable";
        }
      }
      case "count" -> {
        return counts.getOrDefault(words[1], 0).toString();
      }
      case "health" -> {
        return workers.stream().allMatch(worker -> worker.fetchFailure().isEmpty()) ? "up" : "down";
      }
      case "stop" -> stop();
      case "reset" -> {
        stop();
        queues.close();
      }
      case "go" -> {}
      default -> throw new IllegalArgumentException(words[0]);
    }
    return "ok";
  }

  private void work(String[] words) {
    Queue<String> queue = queue(words[1]);
    WorkerBuilder<?> builder =
        Worker.builder(queue, Codec.string(), this::handle)
            .concurrency(Integer.parseInt(words[2]))
            .prefetch(0);
    Worker worker = (words.length > 3 ? builder.timeLimit(millis(words[3])) : builder).start();
    workers.add(worker);
    Runtime.getRuntime().addShutdownHook(new Thread(worker::close));
  }

  private void stop() throws InterruptedException {
    for (Worker worker : workers) {
      worker.stop(Duration.ZERO);
    }
  }

  private String handle(Job<String> job) throws Exception {
    try {
      for (String action : job.payload().split(",", -1)) {
        act(job.steps(), action);
      }
      return "result";
    } finally {
      count("ended");
    }
  }

  private void act(Steps steps, String action) throws Exception {
    String[] parts = action.split(":", 2);
    if (parts.length == 2) {
      wrap(steps, parts[0], parts[1]);
      return;
    }
    switch (action) {
      case "fail" -> throw new IllegalStateException("broken");
      case "fatal" -> throw new DoNotRetryException("hopeless");
      case "later" -> throw new RetryLaterException(Duration.ofMinutes(1));
      case "hold" -> hold(action);
      case "charge", "cleanup" -> steps.run(action, () -> count(action));
      case "slow-charge" -> steps.run(action, () -> hold(action));
      case "unencodable" ->
          steps.run(action, JsonCodec.of(Unencodable.class), () -> new Unencodable(1));
      case "sleep" -> steps.sleep(action, HOUR);
      case "await" -> {
        Outcome<Integer> answer = steps.await("approval", JsonCodec.of(Integer.class), HOUR);
        count(answer.isDone() ? "approved-" + answer.orElseThrow() : "unanswered");
      }
      default -> {
        count(action);
        List<String> words = List.of(action.split("-", -1));
        if (words.getFirst().equals("gather")) {
          steps
              .gatherSettled(
                  "parts",
                  Children.of(
                      queues.queue("pages", Codec.string()), words.subList(1, words.size())),
                  HOUR)
              .forEach(Outcome::orElseThrow);
        }
      }
    }
  }

  private void wrap(Steps steps, String how, String action) throws Exception {
    switch (how) {
      case "task" -> fork(steps, action).get();
      case "inside" -> steps.run("outer", () -> act(steps, action));
      case "beside" -> {
        FutureTask<?> charge = fork(steps, "slow-charge");
        holding.await();
        act(steps, action);
        charge.get();
      }
      case "cause", "catch", "swallow" -> {
        try {
          act(steps, action);
        } catch (Exception e) {
          if (how.equals("cause")) {
            throw new IllegalStateException("wrapped", e);
          }
        } catch (Error e) {
          if (!how.equals("swallow")) {
            throw e;
          }
        }
      }
      case "finally" -> {
        try {
          act(steps, action);
        } finally {
          act(steps, "cleanup");
        }
      }
      default -> throw new IllegalArgumentException(how);
    }
  }

  private FutureTask<?> fork(Steps steps, String action) {
    FutureTask<?> task =
        new FutureTask<>(() -> {
          act(steps, action);
          return action;
        });
    Thread.startVirtualThread(task);
    return task;
  }

  private void hold(String action) throws InterruptedException {
    count(action);
    holding.countDown();
    try {
      go.await();
    } catch (InterruptedException e) {
      count("interrupted");
      throw e;
    }
  }

  private void count(String event) {
    counts.merge(event, 1, Integer::sum);
  }

  private Queue<String> queue(String name) {
    return queues.queue(name, Codec.string());
  }

  private static Duration millis(String number) {
    return Duration.ofMillis(Long.parseLong(number));
  }
}
