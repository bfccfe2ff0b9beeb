package io.miniredis.server.cluster.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Two linked queues that receive every queue command with every option, for a {@link
 * ReplayWorkload}. In half of the seeds, no timer fires during the run.
 */
final class ScratchQueues implements ReplayWorkload.Subject {
  private static final int MANY = 2500;
  private static final long LONG = 10_000_000;
  private static final String DELAYED_JOB = "\\[id \\S+ state delayed [^\\[\\]]* put :";
  private static final Pattern DELAYED = Pattern.compile(DELAYED_JOB + nested(3) + "]");
  private static final Pattern PUT_TOGETHER =
      Pattern.compile(
          DELAYED_JOB
              + "(\\d+) "
              + nested(3)
              + "](?: "
              + DELAYED_JOB
              + "\\1 "
              + nested(3)
              + "])++");
  private static final Pattern ON_DISK = Pattern.compile(" on-disk :\\d+ disk-bytes :\\d+");
  private static final Pattern DURATION = Pattern.compile("(-in|-age) :(\\d+)");
  private static final Pattern OF_LEADER =
      Pattern.compile(" (waits-for (isolation|memory)|no-worker [^ \\]]+)");
  private static final Pattern ANY_LEASE =
      Pattern.compile("(?<=waits-for lease blocked-by) [^ \\]]+");
  private static final Pattern LEASE =
      Pattern.compile("\\[id \\S+ state leased " + nested(4) + "]");
  private static final Pattern DELIVERY = Pattern.compile("\\['(\\S+)' (\\S+) \\S+ :\\d+ :(\\d+)]");
  private static final List<String> STATES =
      List.of("READY", "DELAYED", "LEASED", "SUSPENDED", "DEAD");

  private final Simulation simulation;
  private final String main;
  private final String other;
  private final boolean hasTimers;
  private final boolean favorsFlows; // few jobs, which get through many steps, deaths and retries
  private final List<String> creations;
  private final List<String> description = new ArrayList<>();
  private final List<MatchResult> deliveries = new ArrayList<>();
  private String lastEnded = "a"; // the job of the last delivery
  private int lastPayload;

  ScratchQueues(Simulation simulation, String tag) {
    this.simulation = simulation;
    main = tag + "main";
    other = tag + "other";
    hasTimers = simulation.oneIn(2);
    favorsFlows = hasTimers && simulation.oneIn(2);
    String options =
        hasTimers
            ? " LEASE 900 BACKOFF 200"
            : " LEASE " + LONG + " TIMELIMIT 0 BACKOFF " + LONG + " MAX " + LONG + " JITTER 0";
    options += " MAXDELIVERIES 2 ORDER " + anyOf("FIFO", "LIFO", "PRIORITY", "PRIORITY");
    options += maybe("GROUPLEASED 1 GROUPDEAD HOLD") + rarely("DEDUP " + LONG);
    options += hasTimers ? rarely("RATE 9 GROUPRATE 3") + rarely("IDLE 500") : "";
    String link = simulation.oneIn(3) ? "" : " DEADLETTER " + other;
    creations =
        List.of("Q.CREATE " + other + options + " NX", "Q.CREATE " + main + options + link + " NX");
    for (String queue : List.of(main, other)) {
      description.add("Q.INFO " + queue);
      description.add("Q.PEEK " + queue + " STATE READY 0 6");
    }
    // each node has its own order of the parents that wait for children
    for (String state : List.of("DEAD", "FINISHED")) {
      description.add("Q.PEEK " + main + " STATE " + state + " 0 4");
    }
    description.add("Q.PEEK " + main + " STATE DELAYED 0 " + MANY);
    description.add("Q.PEEK " + main + " STATE LEASED 0 " + MANY);
    description.addAll(List.of("Q.JOB " + main + " a", "Q.STEPS " + main + " a"));
    description.addAll(List.of("Q.INFO " + main + " GROUP g", "Q.REPEATS " + main));
  }

  /** Matches text whose brackets are balanced, up to a depth. */
  private static String nested(int depth) {
    return depth == 0 ? "[^\\[\\]]*+" : "(?:[^\\[\\]]++|\\[" + nested(depth - 1) + "])*+";
  }

  @Override
  public List<String> description() {
    return description;
  }

  /**
   * Makes replies comparable between nodes. Durations are rounded to a unit longer than a run, so
   * leases are compared without their order. The lease that a group waits for is ignored, because
   * it may name any of them.
   */
  @Override
  public String normalize(String replies) {
    String shared = OF_LEADER.matcher(ON_DISK.matcher(replies).replaceAll("")).replaceAll("");
    String rounded =
        DURATION
            .matcher(ANY_LEASE.matcher(shared).replaceAll(""))
            .replaceAll(it -> "$1 ~" + Math.round(Long.parseLong(it.group(2)) / 1e6));
    return PUT_TOGETHER
            .matcher(LEASE.matcher(rounded).replaceAll(""))
            .replaceAll(ScratchQueues::sorted)
        + LEASE.matcher(rounded).results().map(MatchResult::group).sorted().toList();
  }

  /** A snapshot lacks the order of jobs that were put and are due in the same millisecond. */
  private static String sorted(MatchResult jobs) {
    return Matcher.quoteReplacement(
        DELAYED
            .matcher(jobs.group())
            .results()
            .map(MatchResult::group)
            .sorted()
            .toList()
            .toString());
  }

  @Override
  public void written(String replies) {
    DELIVERY.matcher(replies).results().forEach(deliveries::add);
  }

  @Override
  public boolean hasTimers() {
    return hasTimers;
  }

  @Override
  public List<String> writes() {
    List<String> writes = new ArrayList<>();
    if (simulation.oneIn(25)) {
      writes.add("DEL " + main + " " + other);
      deliveries.clear();
    }
    if (hasTimers && simulation.oneIn(30)) { // parents lose their children, or the reverse
      writes.add("DEL " + anyOf(main, other));
    }
    writes.addAll(creations);
    if (favorsFlows && simulation.oneIn(8)) {
      writes.add(failedGather());
    }
    for (int i = simulation.random.nextInt(8); i >= 0; i--) {
      String queue = simulation.oneIn(4) ? other : main;
      writes.add(
          switch (simulation.random.nextInt(10)) {
            case 0 -> produce(queue);
            case 1 -> favorsFlows ? "Q.GET " + other + " COUNT 3" : produce(queue);
            case 2 -> favorsFlows ? retry() : produce(queue);
            case 3, 4 -> "Q.GET " + queue + maybe("COUNT 3") + maybe("LEASE " + lease());
            case 5, 6, 7 -> deliveries.isEmpty() ? "Q.GET " + queue : work();
            default -> administer(queue);
          });
    }
    return writes;
  }

  /**
   * Builds a script in which a parent job continues without a dead child and then dies too. Random
   * commands rarely reach that state.
   */
  private String failedGather() {
    String gather =
        "j=get(m);q('Q.GATHER',m,j[2],'all','DELIVERY',j[5],'INTO',o,'VALUES',2,'x','y');";
    String finishChild = "q('Q.DONE',o,get(o)[2],'RESULT','r');";
    String script =
        "(function(q,m,o,get,j)get=function(k)return(q('Q.GET',k)[1])end;"
            + "q('Q.PURGE',m);q('Q.PURGE',o);q('Q.PUT',m,'p','ID','a');"
            + (gather + finishChild + "q('Q.FAIL',o,get(o)[2],'DEAD');")
            + "j=get(m);q('Q.STEP',m,j[2],'two','v','DELIVERY',j[5]);"
            + anyOf("", "q('Q.RETRY',o,'ALL');" + finishChild)
            + "q('Q.FAIL',m,j[2],'DEAD','STEP','all');"
            + anyOf("", "q('Q.RETRY',m,'a','FROM','all');q('Q.RETRY',o,'a','FROM','all');" + gather)
            + "end)(redis.call,KEYS[1],KEYS[2])";
    return String.join(" ", "EVAL", script, "2", main, other);
  }

  private String lease() {
    return simulation.oneIn(3) ? "0" : time();
  }

  private String produce(String queue) {
    String options =
        maybe("GROUP " + anyOf("g", "g", "h"))
            + maybe("DELAY " + time())
            + (creations.getFirst().contains("PRIORITY")
                ? maybe("PRIORITY " + anyOf("1", "2"))
                : "")
            + rarely("TTL " + time())
            + rarely("MAXDELIVERIES 1")
            + rarely("TIMELIMIT " + time())
            + rarely("HEADER trace " + payload())
            + rarely("TOKEN " + payload());
    String put = "Q.PUT " + queue + " " + payload() + options;
    return switch (simulation.random.nextInt(6)) {
      case 0 -> put;
      case 1 -> "Q.MPUT " + queue + options + maybe("IDPREFIX m") + " VALUES 2 x y";
      case 2 -> put + " ID " + id();
      case 3 ->
          simulation.oneIn(3)
              ? "Q.MPUT " + queue + " TOKEN " + id() + " VALUES 2 x y"
              : put + " ID " + id();
      default -> put + " ID " + id() + " REPLACE" + rarely("MAXDELAY " + time()) + rarely("RESET");
    };
  }

  private String work() {
    int index = Math.max(0, deliveries.size() - 1 - simulation.random.nextInt(3));
    MatchResult delivery = deliveries.get(index);
    String job = delivery.group(1) + " " + delivery.group(2);
    String number = " DELIVERY " + delivery.group(3);
    if (simulation.oneIn(3)) {
      String step = "Q.STEP " + job + " " + anyOf("one", "two") + " " + payload();
      return anyOf(
          "Q.EXTEND " + job + " " + time() + number,
          "Q.PROGRESS " + job + " 40" + maybe("MESSAGE " + payload()) + number,
          step + number + anyOf("", " CURSOR", " FAILED"));
    }
    deliveries.remove(index);
    lastEnded = delivery.group(2);
    if (index > 0
        && deliveries.get(index - 1).group(1).equals(delivery.group(1))
        && simulation.oneIn(4)) {
      MatchResult second = deliveries.remove(index - 1);
      return ("Q.DONE " + job + " " + second.group(2) + maybe("RESULT " + payload()))
          + (number + " " + second.group(3) + maybe("REPEATABLE"));
    }
    if (hasTimers && simulation.oneIn(3)) { // a timer cancels grandchildren
      return "Q.GATHER "
          + job
          + " "
          + anyOf("all", "all", "more")
          + number
          + children()
          + rarely("TIMEOUT " + time());
    }
    return anyOf(
        "Q.DONE " + job + maybe("RESULT " + payload()) + number + maybe("REPEATABLE"),
        "Q.FAIL "
            + job
            + maybe("DELAY " + anyOf("0", time()))
            + maybe("ERROR oops")
            + rarely("STEP one")
            + number,
        "Q.FAIL " + job + " DEAD" + maybe("ERROR fatal") + maybe("STEP all") + number,
        "Q.FAIL " + job + " RELEASE" + maybe("DELAY " + time()) + number,
        "Q.SLEEP " + job + " nap " + time() + number,
        "Q.AWAIT " + job + " answer" + number + maybe("TIMEOUT " + time()),
        "Q.DONE " + job);
  }

  /**
   * Returns the children for a Q.GATHER. They are usually the same, because a later delivery must
   * repeat them.
   */
  private String children() {
    String usual =
        " INTO " + other + rarely("GROUP h") + rarely("HEADER trace child") + " VALUES 2 x y";
    String own = " INTO " + main + rarely("PRIORITY 1") + " VALUES " + anyOf("0", "1 z", "1 z");
    if (simulation.oneIn(40)) { // more than a command cancels at once, or a snapshot saves
      return " INTO " + other + " VALUES " + MANY + " x".repeat(MANY);
    }
    return anyOf(usual, usual, usual, own, usual + own);
  }

  private String administer(String queue) {
    String schedule = hasTimers ? anyOf("EVERY 700", "EVERY 3000") : "EVERY " + LONG;
    return switch (simulation.random.nextInt(13)) {
      case 0 -> "Q.CANCEL " + queue + " " + id() + " " + id();
      case 1, 2 -> retry();
      case 3 ->
          ("Q.UPDATE " + queue + " " + id() + " ")
              + anyOf("PAYLOAD " + payload(), "PRIORITY 3", "DELAY 0", "DELAY " + time(), "RESET");
      case 4 -> "Q.PAUSE " + queue + maybe("GROUP g") + maybe("FOR " + time());
      case 5, 6 -> "Q.RESUME " + queue + maybe("GROUP g");
      case 7 -> "Q.PURGE " + queue + maybe("STATE " + simulation.anyOf(STATES)) + maybe("GROUP g");
      case 8 ->
          anyOf(
              "Q.REPEAT " + main + " r " + schedule + maybe("GROUP g") + maybe("NX") + " tick",
              "Q.REPEAT " + main + " r CRON @yearly MISSED RUN tock",
              "Q.TRIGGER " + main + " r",
              "Q.UNREPEAT " + main + " r");
      case 9 -> simulation.oneIn(5) ? "Q.SHUTDOWN " + queue + maybe("IMMEDIATE") : "Q.GET " + other;
      case 10 -> "Q.SEND " + queue + " " + anyId() + " answer " + payload();
      default -> "Q.ALTER " + queue + " " + option();
    };
  }

  private String retry() {
    String options =
        maybe("FROM " + anyOf("one", "all", "all", "nap", "answer")) + maybe("PAYLOAD again");
    return "Q.RETRY "
        + anyOf(main, other)
        + " "
        + anyOf("ALL" + rarely("FROM all"), anyId() + options);
  }

  private String option() {
    return hasTimers && simulation.oneIn(2)
        ? anyOf(
            "MAXDEAD 1",
            "DEADAGE 1000",
            "RESULTS " + anyOf("0", "2000"),
            "HISTORYBYTES 500",
            "IDLE 500",
            "TIMELIMIT 1000",
            "RATE 2 RATEWINDOW 500",
            "GROUPRATE 1 GROUPWINDOW 500")
        : anyOf(
            "ORDER " + anyOf("FIFO", "LIFO", "PRIORITY"),
            "MAXSIZE " + anyOf("0", "4"),
            "DEDUP " + time(),
            "MAXLEASED " + anyOf("0", "3"),
            "GROUPLEASED " + anyOf("0", "1", "2"),
            "GROUPDEAD " + anyOf("SKIP", "HOLD"),
            "RATE 20 RATEWINDOW " + LONG,
            "GROUPRATE 3 GROUPWINDOW " + LONG);
  }

  private String time() {
    return Long.toString(
        hasTimers && !simulation.oneIn(5)
            ? 1 + simulation.random.nextInt(1500)
            : LONG * (1 + simulation.random.nextInt(3)));
  }

  private String anyId() {
    return anyOf(id(), lastEnded);
  }

  private String id() {
    return anyOf("a", "b", "c", "d");
  }

  private String payload() {
    return "p" + ++lastPayload;
  }

  private String maybe(String option) {
    return simulation.oneIn(3) ? " " + option : "";
  }

  private String rarely(String option) {
    return simulation.oneIn(7) ? " " + option : "";
  }

  private String anyOf(String... choices) {
    return simulation.anyOf(List.of(choices));
  }
}
