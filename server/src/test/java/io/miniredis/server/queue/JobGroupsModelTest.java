package io.miniredis.server.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.changelog.ChangeLogTestBase;
import io.miniredis.server.queue.JobGroupsModel.Job;
import io.miniredis.server.queue.value.jobs.JobState;
import io.miniredis.server.queue.value.options.QueueOrder;
import io.miniredis.server.testing.SeededRandom;
import io.miniredis.testkit.Sample;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random commands on job groups, compared with {@link JobGroupsModel} and {@link
 * ReferenceScheduler} after each one. A replica follows and takes over now and then, and the server
 * restarts from its log or its saved form. {@code -Dgroups.steps=N} sets the length of a run.
 */
class JobGroupsModelTest {
  private static final int STEPS = Integer.getInteger("groups.steps", 1000);
  private static final int DEDUP = 300;
  private static final Pattern ID = Pattern.compile("\\[id (\\S+)");
  private static final List<String> GROUPS = List.of("a", "b", "c");
  private static final Pattern JOB = Pattern.compile("\\[\\[q (\\S+) p :\\d+ :(\\d+) .* (\\S+)]]");

  private final Random random = SeededRandom.random("job groups");
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final Map<String, Long> dedupEnds = new HashMap<>();
  private final Set<Long> deadlines = new HashSet<>();

  /** For each group that could deliver: those that have been served since. */
  private final Map<String, Set<String>> overtaken = new HashMap<>();

  private JobGroupsModel model;
  private ReferenceScheduler scheduler;
  private boolean hasPlans;
  private LocalEngine primary;
  private LocalEngine.Client client;
  private LocalEngine replica;
  private LocalEngine.Client reader;
  private int replicated;
  private boolean logs = true;
  private int puts;
  private int generatedIds;
  private int deliveries;

  static Stream<String[]> queuesWithPlans() {
    return Sample.rows(
        """
        FIFO     | 0
        PRIORITY | 2
        FIFO     | 1
        PRIORITY | 1
        LIFO     | 0
        """);
  }

  @ParameterizedTest
  @MethodSource("queuesWithPlans")
  @Tag("slow")
  void soDoGroupsWithLimitsWeightsAndCosts(QueueOrder order, int limit) throws Exception {
    hasPlans = true;
    groupsFollowTheModel(order, limit);
  }

  @ParameterizedTest
  @CsvSource({"FIFO,1", "FIFO,3", "FIFO,0", "PRIORITY,1", "PRIORITY,2", "LIFO,1", "LIFO,0"})
  @Tag("slow")
  void groupsFollowTheModel(QueueOrder order, int limit) throws Exception {
    model = new JobGroupsModel(order, limit);
    scheduler = new ReferenceScheduler(model, GROUPS);
    newReplica();
    promoteReplica();
    send(
        "Q.CREATE q ORDER %s GROUPLEASED %d MAXDELIVERIES 3 LEASE 0 DEDUP %d", order, limit, DEDUP);
    for (int i = 0; i < STEPS; i++) {
      step();
      replicate();
      GROUPS.forEach(this::compare);
      scheduler.update();
      if (i % 10 == 0) {
        assertThat(reader.send("DEBUG DIGEST")).isEqualTo(send("DEBUG DIGEST"));
      }
      if (random.nextInt(STEPS / 4) == 0) {
        restart();
      }
    }
    assertThat(deliveries).isGreaterThan(STEPS / 20);
    primary.close();
    replica.close();
  }

  private void step() {
    String group = GROUPS.get(random.nextInt(GROUPS.size()));
    switch (random.nextInt(hasPlans ? 32 : 27)) {
      case 0, 1, 2, 3, 4 -> put(group);
      case 5, 6, 7, 8, 9, 10, 27, 28 -> get();
      case 29 -> put(group);
      case 30, 31 -> changePlan(group);
      case 11, 12, 13, 14, 15 -> any(job -> job.state == JobState.LEASED, this::endDelivery);
      case 16 -> any(job -> job.state != JobState.LEASED && !job.delivery.isEmpty(), this::late);
      case 17, 18 -> any(job -> job.state == JobState.DEAD, this::retry);
      case 19 -> administer(group);
      case 20 -> alter();
      case 21 -> reload();
      case 22 -> repair(group);
      case 23 -> stepWallClock();
      default -> advance(1 + random.nextInt(30));
    }
  }

  private void put(String group) {
    Job job = new Job("j" + puts++, group, random.nextInt(3));
    job.cost = hasPlans ? List.of(1, 1, 2, 5, 30).get(random.nextInt(5)) : 1;
    long delay = random.nextInt(5) == 0 ? millis() : 0;
    String priority = model.order == QueueOrder.PRIORITY ? " PRIORITY " + job.priority : "";
    String put =
        String.format(Locale.ROOT, "Q.PUT q p ID %s GROUP %s DELAY %d", job.id, group, delay)
            + priority
            + (hasPlans ? " COST " + job.cost : "");
    if (model.hasRoom(group)) {
      send("%s NOWAIT", put);
    } else {
      assertThat(client.send(put + " NOWAIT")).isEqualTo("-QUEUEFULL the group is full");
      if (random.nextBoolean()) {
        return;
      }
      send("%s FORCE", put);
    }
    dedupEnds.put(job.id, model.now + DEDUP);
    model.place(job, delay == 0 ? 0 : model.now + delay);
  }

  private void get() {
    long lease = millis();
    String reply = send("Q.GET q LEASE %d FULL NOWAIT", lease);
    List<Job> allowed = GROUPS.stream().flatMap(group -> model.next(group).stream()).toList();
    Matcher got = JOB.matcher(reply);
    if (!got.matches()) {
      assertThat(allowed.isEmpty() || !scheduler.next().stream().allMatch(scheduler::affords))
          .as(reply)
          .isTrue();
      return;
    }
    Job job = model.next(got.group(3)).orElseThrow();
    assertThat(ids(scheduler.next())).contains(job.id);
    assertThat(scheduler.affords(job)).isTrue();
    scheduler.deliver(job);
    assertThat(got.group(1)).isEqualTo(job.id);
    for (Job other : allowed) {
      if (model.order == QueueOrder.PRIORITY) {
        assertThat(job.priority).isLessThanOrEqualTo(other.priority);
      } else if (model.order == QueueOrder.FIFO && other != job && !scheduler.isWeighted()) {
        Set<String> served = overtaken.computeIfAbsent(other.group, group -> new HashSet<>());
        assertThat(served.add(job.group)).as("groups take turns").isTrue();
      }
    }
    overtaken.remove(job.group);
    model.lease(job, model.now + lease);
    job.deliveries++;
    job.delivery = got.group(2);
    deliveries++;
  }

  private void endDelivery(Job job) {
    String delivery = job.delivery; // another connection may have fetched a reused id
    job.delivery = "";
    switch (random.nextInt(8)) {
      case 0 -> {
        send("Q.FAIL q %s RELEASE DELIVERY %s", job.id, delivery);
        model.release(job);
        overtaken.clear();
      }
      case 1 -> {
        send("Q.FAIL q %s DEAD DELIVERY %s", job.id, delivery);
        model.die(job);
      }
      case 2, 3 -> {
        long delay = random.nextBoolean() ? millis() : 0;
        send("Q.FAIL q %s DELAY %d DELIVERY %s", job.id, delay, delivery);
        model.fail(job, delay == 0 ? 0 : model.now + delay);
      }
      default -> {
        send("Q.DONE q %s RESULT r DELIVERY %s", job.id, delivery);
        model.jobs.remove(job);
      }
    }
  }

  /** The worker of an expired lease renews it, which must not exceed the limit. */
  private void late(Job job) {
    long lease = millis();
    String reply = client.send("Q.EXTEND q " + job.id + " " + lease + " DELIVERY " + job.delivery);
    boolean hasRoom = !model.isFull(job.group) && model.admits(job);
    assertThat(reply).startsWith(hasRoom ? ":" : "-NOTLEASED");
    if (hasRoom) {
      model.lease(job, model.now + lease);
      job.deliveries = Math.max(1, job.deliveries);
      overtaken.clear();
    }
  }

  private void retry(Job job) {
    assertThat(send("Q.RETRY q %s", job.id)).isEqualTo(":1");
    model.retryDead(job);
  }

  /** What an operator does for one tenant. */
  private void repair(String group) {
    overtaken.clear();
    switch (random.nextInt(8)) {
      case 0 -> {
        List<Job> erased = model.jobs.stream().filter(job -> job.group.equals(group)).toList();
        assertThat(send("Q.PURGE q GROUP %s ERASE", group)).isEqualTo(":" + erased.size());
        assertThat(send("Q.PEEK q GROUP %s STATE FINISHED", group)).isEqualTo("[]");
        model.jobs.removeAll(erased);
        model.pauseEnds.remove(group);
        model.own(group).clear();
      }
      case 1, 2 -> {
        List<Job> woken =
            model.jobs(group, JobState.DELAYED).filter(job -> job.hasStarted).toList();
        if (woken.size() < 2) { // several go by their put times, which the model lacks
          assertThat(send("Q.RETRY q ALL GROUP %s WAKE", group)).isEqualTo(":" + woken.size());
          woken.forEach(job -> job.delivery = "");
          woken.forEach(job -> model.place(job, 0));
        }
      }
      case 3, 4, 5 -> any(job -> job.state == JobState.DEAD, dead -> reuseId(dead, group));
      default -> {
        List<Job> dead = new ArrayList<>(model.dead(group));
        assertThat(send("Q.RETRY q ALL GROUP %s", group)).isEqualTo(":" + dead.size());
        if (model.holds && model.limit == 1) {
          Collections.reverse(dead); // each goes to the front
        }
        dead.forEach(model::retryDead);
      }
    }
  }

  /** A put with the id of a dead job is a duplicate, or leaves that job under a generated id. */
  private void reuseId(Job dead, String group) {
    if (!dead.id.startsWith("j") || (model.holds && dead.group.equals(group))) {
      return;
    }
    String reply = send("Q.PUT q p ID %s GROUP %s FORCE", dead.id, group);
    assertThat(reply).isEqualTo(model.now < dedupEnds.get(dead.id) ? ":0" : dead.id);
    if (reply.equals(dead.id)) {
      dedupEnds.put(dead.id, model.now + DEDUP);
      model.place(new Job(dead.id, group, 0), 0);
      dead.id = Integer.toString(++generatedIds);
    }
  }

  private void administer(String group) {
    overtaken.clear();
    switch (random.nextInt(6)) {
      case 0 -> {
        send("Q.PAUSE q GROUP %s", group);
        model.pauseEnds.put(group, Long.MAX_VALUE);
      }
      case 1 -> {
        long millis = millis();
        send("Q.PAUSE q GROUP %s FOR %d", group, millis);
        model.pauseEnds.merge(group, model.now + millis, Math::max);
      }
      case 2 -> {
        JobState state = JobState.values()[random.nextInt(JobState.values().length)];
        List<Job> purged = model.jobs(group, state).toList();
        assertThat(send("Q.PURGE q GROUP %s STATE %s", group, state))
            .isEqualTo(":" + purged.size());
        model.jobs.removeAll(purged);
      }
      case 3 ->
          any(
              job -> true,
              job -> {
                send("Q.CANCEL q %s", job.id);
                model.jobs.remove(job);
              });
      default -> {
        GROUPS.forEach(each -> send("Q.RESUME q GROUP %s", each));
        model.pauseEnds.clear();
      }
    }
  }

  private void changePlan(String group) {
    overtaken.clear();
    int n = random.nextInt(4);
    switch (random.nextInt(10)) {
      case 0 -> {
        send("Q.ALTERGROUP q %s RESET", group);
        model.own(group).clear();
      }
      case 1 -> {
        send("Q.ALTER q GROUPACTIVE %d", n);
        model.active = n;
      }
      case 2 -> send("Q.ALTER q %s", scheduler.costRate(n < 2 ? 0 : 8L * n));
      case 3 -> alterGroup(group, "GROUPLEASED", n);
      case 4 -> alterGroup(group, "GROUPSIZE", 3 * n);
      case 5, 6 -> alterGroup(group, "GROUPACTIVE", n);
      default -> alterGroup(group, "WEIGHT", n + 1);
    }
    model.limitsChanged();
  }

  private void alterGroup(String group, String option, int value) {
    send("Q.ALTERGROUP q %s %s %d", group, option, value);
    model.own(group).put(option, value);
  }

  /** Only a FIFO queue has one order of a group's jobs with any limit. */
  private void alter() {
    if (model.order == QueueOrder.FIFO) {
      model.limit = random.nextInt(8) == 0 ? random.nextInt(4) : model.limit;
    } else if (model.limit != 1) {
      model.limit = List.of(0, 2, 3).get(random.nextInt(3));
    }
    model.holds = random.nextBoolean();
    send("Q.ALTER q GROUPLEASED %d GROUPDEAD %s", model.limit, model.holds ? "HOLD" : "SKIP");
    model.size = List.of(0, 2, 5).get(random.nextInt(3));
    send("Q.ALTER q GROUPSIZE %d", model.size);
    model.limitsChanged();
  }

  private void compare(String group) {
    String info = send("Q.INFO q GROUP %s", group);
    for (JobState state : JobState.values()) {
      assertThat(info).contains(state.label() + " :" + model.jobs(group, state).count() + " ");
    }
    assertThat(field(info, "retrying")).isEqualTo(":" + model.retrying(group));
    assertThat(field(info, "full")).isEqualTo(model.hasRoom(group) ? ":0" : ":1");
    List<String> line = peek(group, JobState.READY);
    if (model.countActive(group) > 0) {
      assertThat(field(info, "active")).isEqualTo(":" + model.countActive(group));
      List<String> others = ids(model.line(group).stream().filter(job -> !job.isActive).toList());
      assertThat(line.stream().filter(others::contains)).containsExactlyElementsOf(others);
      model.reorder(group, line);
      assertThat(line).containsExactlyInAnyOrderElementsOf(ids(model.line(group)));
    } else {
      assertThat(line).isEqualTo(ids(model.line(group)));
    }
    assertThat(peek(group, JobState.DEAD)).isEqualTo(ids(model.dead(group)));
    long size = model.jobs.stream().filter(job -> job.group.equals(group)).count();
    assertThat(send("INFO queues").contains("jobs=" + size + ",group=" + group))
        .isEqualTo(size > 0);
    String reason = model.waitsFor(group);
    assertThat(field(info, "waits-for")).as(info).isEqualTo(reason);
    JobState blocking =
        Map.of("dead", JobState.DEAD, "lease", JobState.LEASED, "retry", JobState.DELAYED)
            .get(reason);
    if (blocking != null) {
      assertThat(model.jobs(group, blocking).filter(job -> job.hasStarted).map(job -> job.id))
          .contains(field(info, "blocked-by"));
    }
    if (model.next(group).isEmpty()) {
      overtaken.remove(group);
    }
  }

  private List<String> peek(String group, JobState state) {
    String reply = send("Q.PEEK q GROUP %s STATE %s 0 9999", group, state);
    return ID.matcher(reply).results().map(id -> id.group(1)).toList();
  }

  private static List<String> ids(List<Job> jobs) {
    return jobs.stream().map(job -> job.id).toList();
  }

  private static String field(String map, String name) {
    List<String> words = List.of(map.split("[ \\[\\]]"));
    return words.contains(name) ? words.get(words.indexOf(name) + 1) : "";
  }

  // ---- servers

  private void advance(long millis) {
    primary.advance(Duration.ofMillis(millis));
    replica.clock.advance(Duration.ofMillis(millis));
    model.advance(millis);
  }

  /** The model has no wall clock, so a step must change nothing. */
  private void stepWallClock() {
    (random.nextBoolean() ? primary : replica)
        .clock.adjust(Duration.ofHours(random.nextBoolean() ? 2 : -2));
  }

  private void replicate() throws Exception {
    if (replicated < log.size()) {
      byte[] all = log.toByteArray();
      ChangeLogTestBase.replay(replica, Arrays.copyOfRange(all, replicated, all.length));
      replicated = all.length;
    }
  }

  /** Fails over, either to the replica or to a server that has just replayed the whole log. */
  private void restart() throws Exception {
    primary.close();
    if (random.nextBoolean()) {
      replica.close();
      newReplica();
    }
    promoteReplica();
  }

  /** Replaces the queue by what its saved form loads as, on the primary alone. */
  private void reload() {
    logs = false;
    String script = "return redis.call('RESTORE', 'q', 0, redis.call('DUMP', 'q'), 'REPLACE')";
    assertThat(client.sendWords("EVAL", script, "1", "q")).isEqualTo("+OK");
    logs = true;
  }

  private void newReplica() throws Exception {
    replica = new LocalEngine();
    replica.clock.advance(Duration.ofMillis(model.now));
    reader = replica.client();
    replicated = 0;
    replicate();
  }

  private void promoteReplica() throws Exception {
    primary = replica;
    client = reader;
    primary.engine.follow(
        new ChangeLog.Follower() {
          @Override
          public void append(byte[] bytes, int offset, int length) {
            log.write(bytes, offset, logs ? length : 0);
          }

          @Override
          public void missed() {
            throw new AssertionError("a change is not in the log");
          }
        });
    newReplica();
  }

  /** A duration whose end no other timer has, so that the order of the timers is certain. */
  private long millis() {
    long millis = 1 + random.nextInt(60);
    while (!deadlines.add(model.now + millis)) {
      millis++;
    }
    return millis;
  }

  private void any(Predicate<Job> filter, Consumer<Job> action) {
    List<Job> found = model.jobs.stream().filter(filter).toList();
    if (!found.isEmpty()) {
      action.accept(found.get(random.nextInt(found.size())));
    }
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private String send(String format, Object... arguments) {
    String command = String.format(Locale.ROOT, format, arguments);
    String reply = client.send(command);
    assertThat(reply).as(command).doesNotStartWith("-");
    return reply;
  }
}
