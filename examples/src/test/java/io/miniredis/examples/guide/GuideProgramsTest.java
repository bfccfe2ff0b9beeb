package io.miniredis.examples.guide;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.miniredis.async.Async;
import io.miniredis.async.TimeoutError;
import io.miniredis.client.Codec;
import io.miniredis.client.Job;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.PutOptions;
import io.miniredis.client.Queue;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.Launcher;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the programs of {@code docs/guides/async.md}, and ends them with SIGTERM, which acts as
 * Ctrl-C.
 */
@Timeout(120)
@Tag("external")
class GuideProgramsTest {
  private static Launcher program(Class<?> main, Object... arguments) {
    return Launcher.mainClass(main, arguments).separateErrors();
  }

  @ParameterizedTest
  @ValueSource(classes = {TwoPages.class, ChatServer.class, Crawler.class, ProducerConsumer.class})
  void theProgramNeedsOnlyTheLibrary(Class<?> program) throws IOException {
    assertThat(sourceOf(program).lines().filter(line -> line.startsWith("import ")))
        .allMatch(line -> line.matches("import (static )?(java|io\\.miniredis\\.async)\\..*"));
  }

  @ParameterizedTest
  @ValueSource(classes = {TwoPages.class, JobConsumer.class})
  void theGuideHasTheWholeProgram(Class<?> program) throws IOException {
    assertThat(Files.readString(Path.of("../docs/guides/async.md")))
        .contains("```java\n" + sourceOf(program) + "```");
  }

  private static String sourceOf(Class<?> program) throws IOException {
    String file = "src/main/java/" + program.getName().replace('.', '/') + ".java";
    return Files.readString(Path.of(file)).replaceFirst("package .*;\n\n", "");
  }

  @Test
  void twoCoroutinesWaitAtTheSameTime() {
    assertThat(program(TwoPages.class).run().lines()).containsExactly("[page a, page b]");
  }

  @Test
  void theChatServerSendsEachLineToAllClients() throws Exception {
    try (ChildProcess program = program(ChatServer.class, 0).start()) {
      int port = Integer.parseInt(program.nextLine().replaceAll("\\D", ""));
      try (Socket one = new Socket("127.0.0.1", port);
          Socket two = new Socket("127.0.0.1", port)) {
        for (Socket from : List.of(one, two)) {
          // A client hears itself once it is connected.
          from.getOutputStream().write("hello\n".getBytes(StandardCharsets.UTF_8));
          assertThat(line(from)).isEqualTo("hello");
        }
        assertThat(line(one)).isEqualTo("hello");
        program.terminate();
        assertThat(one.getInputStream().read()).isEqualTo(-1);
      }
      program.awaitExit(143);
    }
  }

  private static String line(Socket socket) throws IOException {
    return new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
        .readLine();
  }

  @Test
  void theCrawlerReadsTenPagesAtATimeAndPassesOverUnusableLinks() throws Exception {
    AtomicInteger now = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    CyclicBarrier ten = new CyclicBarrier(10);
    HttpServer site =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    site.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
    String unusable =
        "href=\"{malformed}\" href=\"ftp://127.0.0.1:" + site.getAddress().getPort() + "/\"";
    site.createContext("/", page -> reply(page, unusable + links(20)));
    site.createContext(
        "/page",
        page -> {
          most.accumulateAndGet(now.incrementAndGet(), Math::max);
          awaitOthers(ten);
          now.decrementAndGet();
          reply(page, "<a href=\"/\">home</a> <a href=\"http://elsewhere.invalid/\">other</a>");
        });
    site.start();
    String address = "http://127.0.0.1:" + site.getAddress().getPort() + "/";
    assertThat(program(Crawler.class, address).run().lines())
        .hasSize(21)
        .allMatch(line -> line.startsWith("200 "));
    assertThat(most).hasValue(10);
    site.stop(0);
  }

  private static String links(int count) {
    return IntStream.range(0, count)
        .mapToObj(number -> "<a href=\"/page" + number + "\">page</a>")
        .collect(Collectors.joining("\n"));
  }

  private static void awaitOthers(CyclicBarrier others) throws IOException {
    try {
      others.await(60, TimeUnit.SECONDS);
    } catch (Exception missing) {
      throw new IOException("fewer requests than expected at the same time", missing);
    }
  }

  private static void reply(HttpExchange page, String html) throws IOException {
    try (page) {
      byte[] body = html.getBytes(StandardCharsets.UTF_8);
      page.sendResponseHeaders(200, body.length);
      page.getResponseBody().write(body);
    }
  }

  @Test
  void allThatWasProducedIsConsumedAfterTheSignalToEnd() {
    List<String> lines;
    try (ChildProcess program = program(ProducerConsumer.class).start()) {
      assertThat(program.nextLine()).isEqualTo("produced 1");
      program.terminate().awaitExit(143);
      lines = program.remainingLines();
    }
    long produced = 1 + lines.stream().filter(line -> line.startsWith("produced")).count();
    assertThat(lines).filteredOn(line -> line.contains(" consumed ")).hasSize((int) produced);
    assertThat(lines).last().isEqualTo("all consumed");
  }

  @Test
  void theConsumerOfTheGuideFinishesTheJobsOfAServer() {
    try (MiniRedis server = MiniRedis.start()) {
      server.execute("Q.PUT", "emails", "a");
      assertThat(program(JobConsumer.class, server.uri()).run().lines())
          .containsExactly("sending a", "no job for two seconds");
    }
  }

  @Test
  void aTimeoutAroundAGetStrandsNoJob() {
    try (MiniRedis server = MiniRedis.start();
        MiniRedisQueues queues = MiniRedisQueues.connect(server.uri())) {
      Queue<String> queue = queues.queue("q", Codec.string());
      queue.putAllNowait(Collections.nCopies(100, ""), PutOptions.defaults());
      Async.run(() -> {
        long nanos = 100_000; // settles where the reply and the timeout race
        for (int received = 0; received < 100; ) {
          try {
            Job<String> job =
                Async.waitFor(Async.wrapFuture(queue.async().get()), Duration.ofNanos(nanos));
            assertThat(job.deliveries()).isOne();
            Async.await(Async.wrapFuture(queue.async().taskDone(job)));
            received++;
            nanos = nanos / 2 + 1;
          } catch (TimeoutError e) {
            nanos *= 2;
          }
        }
      });
    }
  }
}
