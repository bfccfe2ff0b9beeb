package io.miniredis.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.miniredis.client.Codec;
import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.Job;
import io.miniredis.client.JsonCodec;
import io.miniredis.client.Outcome;
import io.miniredis.client.PutInterceptor;
import io.miniredis.client.PutOptions;
import io.miniredis.client.Queue;
import io.miniredis.client.QueueOptions;
import io.miniredis.client.StepFailedException;
import io.miniredis.client.Steps;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

@Timeout(120)
class StepsListenerTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final MiniRedis server = MiniRedis.builder().port(0).start();
  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(QueueAutoConfiguration.class))
          .withPropertyValues("spring.data.redis.url=" + server.uri());

  record Report(int pages) {
    String owner() {
      return "ann";
    }
  }

  record Page(int number) {}

  record Pdf(String name) {}

  @AfterEach
  void stop() {
    server.close();
  }

  static class Reports {
    @Autowired QueueTemplate jobs;

    private final TransactionTemplate transaction =
        new TransactionTemplate(
            new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:steps")));

    @QueueListener("reports")
    String report(Report report, Steps steps) {
      List<Page> pages = steps.run("plan", JsonCodec.listOf(Page.class), () -> plan(report));
      List<Pdf> parts =
          steps.gather("render", jobs.queue("pages", Page.class), pages, JsonCodec.of(Pdf.class));
      String url = steps.run("merge", Codec.string(), () -> transaction.execute(tx -> "" + parts));
      steps.sleep("cool-off", Duration.ofHours(1));
      return url;
    }

    private static List<Page> plan(Report report) {
      return IntStream.range(0, report.pages()).mapToObj(Page::new).toList();
    }

    @QueueListener("pages")
    Pdf render(Page page) {
      return new Pdf("p" + page.number());
    }

    @QueueListener("wrong")
    void inATransaction(Steps steps) {
      transaction.executeWithoutResult(tx -> steps.run("insert", () -> {}));
    }
  }

  /** Records the queue, the trace and the error of the observations of listeners. */
  private record Recorder(Set<String> stopped) implements ObservationHandler<ReceiverContext<?>> {
    @Override
    public boolean supportsContext(Observation.Context context) {
      return context instanceof ReceiverContext;
    }

    @Override
    public void onStop(ReceiverContext<?> context) {
      stopped.add(context.getContextualName() + context.getCarrier() + context.getError());
    }
  }

  @Test
  void aListenerGathersAndSleepsWithinOneTrace() {
    Recorder recorder = new Recorder(ConcurrentHashMap.newKeySet());
    ObservationRegistry observations = ObservationRegistry.create();
    observations.observationConfig().observationHandler(recorder);
    application
        .withBean(Reports.class)
        .withBean(ObservationRegistry.class, () -> observations)
        .run(context -> {
          QueueTemplate jobs = context.getBean(QueueTemplate.class);
          Queue<Report> reports = jobs.queue("reports", Report.class);
          PutOptions traced = PutOptions.defaults().withHeader("traceparent", "t");
          String id = reports.put(new Report(2), traced);
          Await.until(
              "the sleep",
              () -> server.execute("Q.STEPS", "reports", id).toString().contains("cool-off"));

          server.clock().advance(Duration.ofHours(1));

          assertThat(reports.result(id, Codec.bytes(), MINUTE).orElseThrow())
              .isEqualTo("[Pdf[name=p0], Pdf[name=p1]]".getBytes(StandardCharsets.UTF_8));
          assertThat(recorder.stopped())
              .containsExactlyInAnyOrder(
                  "reports process{traceparent=t}null", "pages process{traceparent=t}null");

          Queue<String> wrong = jobs.queue("wrong", String.class);
          assertThatThrownBy(() -> wrong.result(wrong.put(""), Codec.bytes(), MINUTE).orElseThrow())
              .hasMessageContaining("step insert is in a transaction");
        });
  }

  record Approval(String approvedBy) {}

  static class Orders {
    @Autowired QueueTemplate jobs;

    @QueueListener("orders")
    String order(Steps steps) {
      Outcome<Approval> answer =
          steps.await("approval", JsonCodec.of(Approval.class), Duration.ofDays(3));
      return answer.orElseThrow()
          + " "
          + steps.gather("ship", jobs.queue("parcels", String.class), List.of("a"), Codec.string());
    }

    @QueueListener("parcels")
    String ship(Job<String> parcel) {
      return parcel.headers().toString();
    }
  }

  @Test
  void valuesUseTheApplicationsMapperAndChildrenItsInterceptors() {
    PutInterceptor interceptor =
        put -> put.withOptions(put.options().withHeader("to", put.queue())).send();
    application
        .withBean(Orders.class)
        .withBean(PutInterceptor.class, () -> interceptor)
        .withBean(
            ObjectMapper.class,
            () -> new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE))
        .run(context -> {
          QueueTemplate jobs = context.getBean(QueueTemplate.class);
          String id = jobs.put("orders", "");
          jobs.send("orders", id, "approval", new Approval("ann"));

          assertThat(
                  jobs.queue("orders", String.class)
                      .result(id, Codec.bytes(), MINUTE)
                      .orElseThrow())
              .asString(StandardCharsets.UTF_8)
              .isEqualTo("Approval[approvedBy=ann] [{to=parcels}]");
        });
  }

  /** The guide's recipes for failures. */
  static class Recipes {
    final List<String> calls = new CopyOnWriteArrayList<>();
    private final long timeoutMillis = 1;

    @QueueListener("payments")
    void pay(Steps steps) {
      try {
        steps.run("card", this::charge); // throws DoNotRetryException if the card is declined
      } catch (StepFailedException e) {
        steps.run("invoice", this::sendInvoice);
      }
      steps.sleep("replay", Duration.ZERO);
    }

    private void charge() throws IOException {
      failAtFirst("card", 1);
      throw new DoNotRetryException("declined");
    }

    private void sendInvoice() {
      calls.add("invoice");
    }

    @QueueListener("quotes")
    void price(Steps steps) {
      try {
        steps.run("quote", Codec.string(), this::quote);
      } catch (StepFailedException e) {
        steps.run("estimate", () -> calls.add("estimate"));
      }
      steps.sleep("replay", Duration.ZERO);
    }

    private String quote() throws Exception {
      try {
        return requestQuote().get(timeoutMillis, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        throw new DoNotRetryException("no quote in time", e);
      }
    }

    private CompletableFuture<String> requestQuote() {
      calls.add("quote");
      return new CompletableFuture<>();
    }

    @QueueListener("shipments")
    void order(Steps steps) {
      steps.run("reserve", this::reserve);
      try {
        steps.run("ship", () -> shipOrGiveUp(steps.attempt()));
      } catch (StepFailedException e) {
        steps.run("release", this::release);
        throw e; // the job is dead
      }
    }

    private void shipOrGiveUp(int attempt) throws IOException {
      try {
        ship();
      } catch (IOException e) {
        if (attempt >= 5) {
          throw new DoNotRetryException("the carrier is down", e);
        }
        throw e;
      }
    }

    private void reserve() throws IOException {
      failAtFirst("reserve", 2);
    }

    private void ship() throws IOException {
      failAtFirst("ship", Integer.MAX_VALUE);
    }

    private void release() throws IOException {
      failAtFirst("release", 1);
    }

    private void failAtFirst(String call, int times) throws IOException {
      calls.add(call);
      if (Collections.frequency(calls, call) <= times) {
        throw new IOException("down");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "payments, 0, card card invoice",
    "quotes, 0, quote estimate",
    "shipments, 1, reserve reserve reserve ship ship ship ship ship release release"
  })
  void theRecipesForFailuresHaveTheseEffects(String name, int dead, String effects) {
    Recorder recorder = new Recorder(ConcurrentHashMap.newKeySet());
    ObservationRegistry observations = ObservationRegistry.create();
    observations.observationConfig().observationHandler(recorder);
    application
        .withBean(Recipes.class)
        .withBean(ObservationRegistry.class, () -> observations)
        .run(context -> {
          Queue<String> queue = context.getBean(QueueTemplate.class).queue(name, String.class);
          queue.createOrAlter(QueueOptions.defaults().withBackoff(Duration.ZERO));
          queue.put("");

          assertThat(queue.join(MINUTE)).isTrue();
          assertThat(queue.admin().info().dead()).isEqualTo(dead);
          assertThat(String.join(" ", context.getBean(Recipes.class).calls)).isEqualTo(effects);
          assertThat(recorder.stopped().contains(name + " process{}java.io.IOException: down"))
              .as("a transient failure is observed")
              .isEqualTo(!name.equals("quotes"));
        });
  }

  static class LargeReports {
    @Autowired QueueTemplate jobs;

    final AtomicInteger stepsRun = new AtomicInteger();
    final AtomicInteger pagesRun = new AtomicInteger();

    @QueueListener("reports")
    void report(Report report, Steps steps) {
      steps.run("charge", stepsRun::incrementAndGet);
      steps.gather(
          "render", jobs.queue("pages", Page.class), Reports.plan(report), JsonCodec.of(Pdf.class));
      steps.run("merge", stepsRun::incrementAndGet);
    }

    @QueueListener(value = "pages", concurrency = "20")
    Pdf render(Page page) {
      pagesRun.incrementAndGet();
      return new Pdf("x".repeat(50_000));
    }
  }

  @Tag("slow")
  @Test
  void aBacklogWhoseResultsExceedTheMemoryDrains() {
    server.execute("CONFIG", "SET", "maxmemory", "42mb");
    application
        .withBean(LargeReports.class)
        .run(context -> {
          QueueTemplate jobs = context.getBean(QueueTemplate.class);
          Queue<Report> reports = jobs.queue("reports", Report.class);
          reports.putAll(Collections.nCopies(500, new Report(10)));
          while (!reports.join(Duration.ofMillis(50))) {
            jobs.put("plain", "is never refused");
          }

          assertThat(reports.admin().info().totalDone()).isEqualTo(500);
          assertThat(context.getBean(LargeReports.class).stepsRun).hasValue(1000);
          assertThat(context.getBean(LargeReports.class).pagesRun).hasValue(5000);
        });
  }

  /** The examples of the guide. */
  static class Guide {

    interface Planner {
      List<Page> plan(Report report);
    }

    interface Renderer {
      Pdf render(Page page);
    }

    interface Store {
      String merge(List<Pdf> parts);
    }

    interface Mailer {
      String send(String owner, String url);
    }

    interface Importer {
      void importRows(int first, int count);
    }

    @Autowired QueueTemplate jobs;
    private final Planner planner = report -> List.of(new Page(1), new Page(2));
    private final Renderer renderer = page -> new Pdf("p" + page.number());
    private final Store store = parts -> parts.size() + ".pdf";
    private final Mailer mailer = (owner, url) -> url + " to " + owner;

    @QueueListener("reports")
    String report(Report report, Steps steps) {
      Queue<Page> pages = jobs.queue("pages", Page.class); // from the QueueTemplate
      List<Page> plan = steps.run("plan", JsonCodec.listOf(Page.class), () -> planner.plan(report));
      List<Pdf> parts = steps.gather("render", pages, plan, JsonCodec.of(Pdf.class));
      String url = steps.run("merge", Codec.string(), () -> store.merge(parts));
      steps.sleep("cool-off", Duration.ofHours(1));
      return mailer.send(report.owner(), url);
    }

    @QueueListener(value = "pages", concurrency = "20")
    Pdf render(Page page) {
      return renderer.render(page);
    }

    @QueueListener("imports")
    List<Integer> importAll(Integer rows, Steps steps) {
      List<Integer> imported = new ArrayList<>();
      Importer importer = (first, count) -> imported.add(first);
      Codec<Integer> number = JsonCodec.of(Integer.class);
      for (int row = steps.load("row", number).orElse(0); row < rows; row += 1000) {
        importer.importRows(row, 1000);
        steps.save("row", row + 1000, number);
      }
      return imported;
    }

    @QueueListener("trials")
    String trial(String customer, Steps steps) {
      steps.sleep("trial", Duration.ofDays(30));
      return "billed " + customer;
    }
  }

  @Test
  void theExamplesOfTheGuideWork() {
    application
        .withBean(Guide.class)
        .run(context -> {
          QueueTemplate jobs = context.getBean(QueueTemplate.class);
          Queue<Integer> imports = jobs.queue("imports", Integer.class);
          assertThat(imports.result(imports.put(1500), Codec.bytes(), MINUTE).orElseThrow())
              .isEqualTo("[0,1000]".getBytes(StandardCharsets.UTF_8));

          Queue<Report> reports = jobs.queue("reports", Report.class);
          String report = reports.put(new Report(2));
          Await.until(
              "the sleep",
              () -> server.execute("Q.STEPS", "reports", report).toString().contains("cool-off"));

          server.clock().advance(Duration.ofHours(1));
          assertThat(reports.result(report, Codec.bytes(), MINUTE).orElseThrow())
              .isEqualTo("2.pdf to ann".getBytes(StandardCharsets.UTF_8));

          Queue<String> trials = jobs.queue("trials", String.class);
          String customer = "ann";
          String id = trials.put(customer);
          while (trials.admin().info().suspended() == 0) {
            Thread.onSpinWait();
          }
          server.clock().advance(Duration.ofDays(30));
          assertThat(trials.result(id, Codec.string(), Duration.ofSeconds(5)).isDone()).isTrue();
        });
  }

  @Transactional
  static class InTransaction {
    @QueueListener("q")
    void wrong(Report report, Steps steps) {}
  }

  static class OfList {
    @QueueListener("q")
    void wrong(List<Report> reports, Steps steps) {}
  }

  static class StepsFirst {
    @QueueListener("q")
    void wrong(Steps steps, Report report) {}
  }

  static Stream<Arguments> wrongListeners() {
    return Stream.of(
        Arguments.of(InTransaction.class, "concurrency=1", "must not be @Transactional"),
        Arguments.of(StepsFirst.class, "concurrency=1", "and then perhaps Steps"),
        Arguments.of(OfList.class, "batch-size=2", "with a batchSize cannot take Steps"),
        Arguments.of(OfList.class, "lease=0", "Steps need a lease"));
  }

  @ParameterizedTest
  @MethodSource("wrongListeners")
  void misuseEndsTheStart(Class<?> bean, String property, String reason) {
    application
        .withBean(bean)
        .withPropertyValues("mini-redis.queue.listeners.q." + property)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("@QueueListener " + bean.getName() + ".wrong: ")
                .hasStackTraceContaining(reason));
  }
}
