package io.miniredis.examples;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Runs the example named by the first argument, or lists the examples. */
public final class Main {
  private Main() {}

  /** An example and its description. */
  record Entry(String about, Example example) {}

  static Map<String, Entry> all() {
    Map<String, Entry> all = new LinkedHashMap<>();
    all.put("01", new Entry("obtaining or creating the loop", new EventLoopExample()));
    all.put("02", new Entry("running a coroutine to completion", new RunExample()));
    all.put("03", new Entry("coroutines", new CoroutineExample()));
    all.put("04", new Entry("futures", new FutureExample()));
    all.put("05", new Entry("tasks", new TaskExample()));
    all.put("06", new Entry("custom awaitables", new AwaitableExample()));
    all.put("07", new Entry("async context managers", new AsyncContextExample()));
    all.put("08", new Entry("async iterators", new AsyncIteratorExample()));
    all.put("09", new Entry("async generators", new AsyncGeneratorExample()));
    all.put("10", new Entry("createTask", new CreateTaskExample()));
    all.put(
        "11", new Entry("gather with sleep, and what blocking the loop does", new GatherExample()));
    all.put(
        "12",
        new Entry("gather over HTTP requests, and the blocking way", new GatherHttpExample()));
    all.put("13", new Entry("asCompleted over HTTP requests", new AsCompletedExample()));
    all.put("14", new Entry("runInExecutor with a thread pool", new ThreadPoolExample()));
    all.put("15", new Entry("runInExecutor for calculations, on all cores", new CpuPoolExample()));
    all.put("16", new Entry("a queue, one producer and three consumers", new QueueExample()));
    all.put(
        "17",
        new Entry(
            "a mini Redis on streams, for netcat (--port 1337)", new KeyValueServerExample()));
    all.put("sites", new Entry("several sites at once: sites [URL...]", new SitesExample()));
    all.put("jobs", new Entry("10 jobs and 3 workers", new JobsExample()));
    all.put(
        "jobs-redis",
        new Entry("the same over a Mini-Redis server (--port)", new RedisJobsExample()));
    all.put(
        "endless",
        new Entry(
            "an endless producer and its consumer over a server (--for s)",
            new EndlessQueueExample()));
    all.put(
        "semantic", new Entry("search by meaning in 200 documents", new SemanticSearchExample()));
    return all;
  }

  /** Runs an example. Ctrl-C interrupts its thread, so that it can end properly. */
  public static void main(String[] args) throws Exception {
    String name = args.length == 0 ? "" : args[0];
    Map<String, Entry> all = all();
    Entry entry = all.get(name.matches("\\d") ? "0" + name : name);
    if (entry == null) {
      System.out.println("usage: bin/example NAME [--port N]");
      all.forEach((key, it) -> System.out.printf(Locale.ROOT, "  %-11s %s%n", key, it.about()));
      System.exit(name.isEmpty() ? 0 : 2);
      return;
    }
    Thread runs = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupt(runs)));
    Arguments arguments = Arguments.of(Arrays.copyOfRange(args, 1, args.length));
    try {
      entry.example().run(System.out, arguments);
    } catch (IllegalArgumentException wrong) {
      System.err.println(wrong.getMessage());
      System.exit(2);
    }
  }

  private static void interrupt(Thread runs) {
    runs.interrupt();
    try {
      runs.join(3000);
    } catch (InterruptedException hurry) {
      Thread.currentThread().interrupt();
    }
  }
}
