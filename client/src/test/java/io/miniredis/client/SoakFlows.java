package io.miniredis.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;

/**
 * The Java application of {@code integration-tests/scripts/soak}: puts a flow of {@link
 * FlowBacklog} for each number of its input, prints "ok", and runs the workers.
 */
final class SoakFlows {
  private SoakFlows() {}

  /** Takes the group's URI. Exits with 1 if a stored step ran again, or a result was wrong. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    FlowBacklog flows = new FlowBacklog(0, 5, 2048);
    try (MiniRedisQueues app = connect(arguments[0], "app", "APP_PASSWORD");
        MiniRedisQueues steps = connect(arguments[0], "steps", "STEPS_PASSWORD")) {
      Queue<String> reports = steps.queue("jobs:reports", Codec.string());
      Queue<String> pages = steps.queue("jobs:pages", Codec.string());
      try (Worker children = Worker.builder(pages, Codec.string(), flows::page).start();
          Worker parents =
              Worker.builder(reports, Codec.string(), job -> report(flows, job, pages)).start()) {
        putInput(app.queue("jobs:reports", Codec.string()));
      }
    }
    flows.violations().forEach(System.err::println);
    System.exit(flows.violations().isEmpty() ? 0 : 1);
  }

  private static MiniRedisQueues connect(String uri, String user, String variable) {
    return MiniRedisQueues.builder(uri).credentials(user, System.getenv(variable)).build();
  }

  /** The sleep leaves flows with stored steps in every restart and backup. */
  private static String report(FlowBacklog flows, Job<String> job, Queue<String> pages) {
    flows.report(job, pages);
    job.steps().sleep("cool-off", Duration.ofSeconds(5));
    return job.payload();
  }

  private static void putInput(Queue<String> reports) throws IOException, InterruptedException {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    System.out.println("ok");
    for (String number = input.readLine(); number != null; number = input.readLine()) {
      put(reports, number);
      System.out.println("ok");
    }
  }

  /** Retries until the script gives up. The queue deduplicates by the ID. */
  private static void put(Queue<String> reports, String number) throws InterruptedException {
    while (true) {
      try {
        reports.put("report " + number, PutOptions.defaults().withId("flow-" + number));
        return;
      } catch (QueueConnectionException e) {
        System.err.println("retrying flow " + number + ": " + e.getMessage());
      }
    }
  }
}
