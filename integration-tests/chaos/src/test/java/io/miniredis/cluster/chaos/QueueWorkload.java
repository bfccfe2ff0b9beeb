package io.miniredis.cluster.chaos;

import static io.miniredis.cluster.chaos.ClientThreads.PATIENT_MILLIS;
import static io.miniredis.cluster.chaos.ClientThreads.isError;

import io.miniredis.cluster.testing.RespClient;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * A producer and a worker. A job stays until the worker has finished it, and never returns. The
 * history knows it then. No window has more deliveries than the rate limit allows.
 */
final class QueueWorkload implements FeatureWorkload {
  private static final int DATABASE = 7;
  private static final Pattern JOB = Pattern.compile("job-\\d+");
  private static final Pattern DELIVERY = Pattern.compile("\\d{16}");
  private static final int RATE = 10;
  private static final int WINDOW_MILLIS = 250;
  private static final int CHECKED_HISTORY = 100; // of the last jobs

  private final AtomicLong jobs = new AtomicLong();
  private final Set<String> put = ConcurrentHashMap.newKeySet();
  private final Set<String> maybeDone = ConcurrentHashMap.newKeySet();
  private final Set<String> done = ConcurrentHashMap.newKeySet();
  private final Set<String> mayLackHistory = ConcurrentHashMap.newKeySet();
  private final Set<String> returned = ConcurrentHashMap.newKeySet();

  private final Set<Long> deliveries = new ConcurrentSkipListSet<>();
  private volatile boolean created;

  @Override
  public void start(ClientThreads clients, List<NodeProcess> nodes) {
    clients.start(nodes, PATIENT_MILLIS, "SELECT " + DATABASE, this::produce);
    clients.start(nodes, PATIENT_MILLIS, "SELECT " + DATABASE, this::work);
  }

  private String produce(RespClient client) throws IOException {
    if (!created) {
      String reply = client.call("Q.CREATE jobs RATE " + RATE + " RATEWINDOW " + WINDOW_MILLIS);
      created = !isError(reply);
      return reply;
    }
    String job = "job-" + jobs.incrementAndGet();
    String reply = client.call("Q.PUT jobs payload ID " + job);
    if (!isError(reply)) {
      put.add(job);
    }
    return reply;
  }

  private String work(RespClient client) throws IOException {
    String reply = client.call("Q.GET jobs COUNT 10 LEASE 2000 TIMEOUT 100");
    List<String> taken = JOB.matcher(reply).results().map(found -> found.group()).toList();
    if (taken.isEmpty()) {
      return reply;
    }
    taken.stream().filter(done::contains).forEach(returned::add);
    DELIVERY.matcher(reply).results().forEach(found -> deliveries.add(Long.valueOf(found.group())));
    reply = client.call("Q.PROGRESS jobs " + taken.get(0) + " 50");
    if (isError(reply)) {
      return reply.startsWith("-NOTLEASED") ? "the lease has ended" : reply;
    }
    maybeDone.addAll(taken);
    reply = client.call("Q.DONE jobs " + String.join(" ", taken));
    if (!isError(reply)) {
      done.addAll(taken);
    }
    return reply.startsWith("-NOTLEASED") ? "the lease has ended" : reply;
  }

  @Override
  public void wasFull() {
    mayLackHistory.addAll(maybeDone);
  }

  @Override
  public void check(Query group, KeyHistory.Verdict verdict) {
    put.stream()
        .filter(job ->
            !maybeDone.contains(job)
                && !group
                    .reply(DATABASE, "Q.JOB jobs " + job)
                    .matches("(?s).*(ready|delayed|leased|dead).*"))
        .forEach(verdict.lost()::add);
    returned.forEach(job -> verdict.lost().add("Q.DONE of " + job));
    done.stream()
        .sorted(Comparator.comparingLong(job -> -Long.parseLong(job.substring("job-".length()))))
        .limit(CHECKED_HISTORY)
        .filter(job -> !mayLackHistory.contains(job))
        .filter(job -> !group.reply(DATABASE, "Q.JOB jobs " + job).contains("done"))
        .forEach(job -> verdict.lost().add("the history of " + job));
    if (done.isEmpty() || deliveries.size() < done.size()) {
      verdict.violations().add(deliveries.size() + " deliveries, " + summary());
    }
    checkRate(verdict);
  }

  /** The number of a delivery contains its millisecond. */
  private void checkRate(KeyHistory.Verdict verdict) {
    List<Long> ticks = deliveries.stream().map(number -> number / 1000).toList();
    for (int i = RATE; i < ticks.size(); i++) {
      long millis = ticks.get(i) - ticks.get(i - RATE);
      if (millis < WINDOW_MILLIS) {
        verdict.violations().add("more than " + RATE + " deliveries in " + millis + " ms");
      }
    }
  }

  @Override
  public String summary() {
    return "jobs " + put.size() + ", done " + done.size();
  }
}
