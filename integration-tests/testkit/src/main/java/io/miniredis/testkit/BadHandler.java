package io.miniredis.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The ways in which the handler of a job can harm its worker, and what must hold afterwards.
 *
 * <p>The program under test takes the URI of a server. It has a worker with one slot for the queue
 * {@code jobs}, whose payloads are names of these constants, and calls {@link #printHealth}.
 */
public enum BadHandler {
  GOOD,
  HANGS,
  SPINS,
  FILLS_THE_HEAP,
  OVERFLOWS_ITS_STACK,
  STAYS_INTERRUPTED,
  BLOCKS_THE_EVENT_LOOP;

  private static final int OUT_OF_MEMORY_STATUS = 3;

  private static volatile boolean released;

  /**
   * Misbehaves, in the program under test.
   *
   * @param eventLoop runs a task in the callback of a reply
   */
  public void run(Executor eventLoop) throws IOException, InterruptedException {
    switch (this) {
      case GOOD -> Thread.sleep(1); // throws if an earlier handler has left an interrupt
      case HANGS -> hang();
      case SPINS -> {
        while (!released) {
          Thread.yield();
        }
      }
      case FILLS_THE_HEAP -> {
        List<Object> rows = List.of();
        while (!released) {
          rows = List.of(rows, new byte[200]);
        }
      }
      case OVERFLOWS_ITS_STACK -> run(eventLoop);
      case STAYS_INTERRUPTED -> Thread.currentThread().interrupt();
      case BLOCKS_THE_EVENT_LOOP ->
          eventLoop.execute(() -> Await.patiently("the release", () -> released));
    }
  }

  private static void hang() throws IOException {
    try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket socket = new Socket(peer.getInetAddress(), peer.getLocalPort())) {
      socket.getInputStream().read();
    }
  }

  /** Prints the program's health whenever it changes. Any input releases the bad handlers. */
  public static void printHealth(Supplier<String> health) throws IOException, InterruptedException {
    for (String last = ""; ; Thread.sleep(200)) {
      released = System.in.available() > 0;
      String now = health.get();
      if (!now.equals(last)) {
        System.out.println("health: " + now);
      }
      last = now;
    }
  }

  /** Starts a program, gives it this job and a good one, and waits for the expected outcome. */
  private void check(Class<?> program, int serverPort) {
    try (TestClient server = new TestClient(serverPort);
        ChildProcess worker =
            Launcher.java(
                    "-Xmx48m",
                    "-XX:+ExitOnOutOfMemoryError",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1")
                .arguments(
                    "-Dorg.slf4j.simpleLogger.log.io.miniredis.client=info",
                    "-cp",
                    Launcher.CLASS_PATH,
                    program.getName(),
                    "redis://127.0.0.1:" + serverPort + "/" + ordinal(),
                    name())
                .start()) {
      server.call("SELECT", ordinal());
      server.call("Q.CREATE", "jobs", "LEASE", 10_000);
      worker.awaitOutput("health: UP");
      server.call(
          "Q.PUT", "jobs", GOOD.name()); // loads the classes, so that the next starts in time
      awaitJob(worker, server, 1, "done");
      server.call("Q.PUT", "jobs", name(), "MAXDELIVERIES", 1, "TIMELIMIT", 2000);
      if (this == FILLS_THE_HEAP) {
        worker.awaitExit(OUT_OF_MEMORY_STATUS);
        return;
      }
      server.call("Q.PUT", "jobs", GOOD.name());
      if (this == HANGS || this == SPINS) {
        worker.awaitOutput("cannot take jobs: all slots are held");
        worker.await(
            "report the cause",
            () ->
                worker
                    .output()
                    .lines()
                    .anyMatch(line -> line.matches("health: DOWN.*all slots.*")));
        awaitJob(worker, server, 2, "BadHandler.run");
      }
      if (this == SPINS) {
        worker.write("release\n").awaitOutput("takes jobs again");
      }
      if (this == BLOCKS_THE_EVENT_LOOP) {
        worker.await(
            "report, or go on with another event loop",
            () ->
                (worker.output().contains("cannot take jobs")
                        && worker.output().contains("health: DOWN"))
                    || hasText(server, 3, "done"));
        worker.write("release\n");
      }
      if (this != HANGS) {
        awaitJob(worker, server, 3, "done");
        worker.await(
            "be healthy",
            () ->
                worker.output().lastIndexOf("health: UP")
                    > worker.output().lastIndexOf("health: DOWN"));
      }
    }
  }

  /** Checks all cases side by side, since they mostly wait. Each has a database of its own. */
  public static void checkAll(Class<?> program, int serverPort) {
    Executor threads = task -> new Thread(task).start();
    CompletableFuture.allOf(
            Stream.of(values())
                .filter(each -> each != GOOD)
                .map(each ->
                    CompletableFuture.runAsync(() -> each.check(program, serverPort), threads))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }

  private static boolean hasText(TestClient server, int id, String text) {
    return String.valueOf(server.call("Q.JOB", "jobs", id)).contains(text);
  }

  private static void awaitJob(ChildProcess worker, TestClient server, int id, String text) {
    worker.await("give job " + id + " the text " + text, () -> hasText(server, id, text));
  }
}
