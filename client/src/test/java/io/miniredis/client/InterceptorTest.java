package io.miniredis.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.client.internal.queue.FrameworkHooks;
import io.miniredis.client.internal.queue.FrameworkPut;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The interceptors of puts and of jobs form chains. */
@Timeout(60)
class InterceptorTest {
  private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

  private final TestServer server = new TestServer();
  private final MiniRedisQueues queues = server.connect();
  private final Queue<String> queue = queues.queue("q", Codec.string());
  private final List<String> calls = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    TENANT.remove();
    queues.close();
    server.close();
  }

  private PutInterceptor header(String name) {
    return put -> {
      calls.add(name);
      return put.withOptions(put.options().withHeader(name, "yes")).send();
    };
  }

  @Test
  void putsPassAllInterceptorsInOrderBeforeOneDefersThem() throws Exception {
    List<Put> deferred = new ArrayList<>();
    PutInterceptor first = header("first");
    queues.interceptPuts(first);
    queues.interceptPuts(
        new FrameworkHooks() {
          @Override
          public CompletableFuture<List<String>> intercept(Put put) {
            deferred.add(FrameworkPut.of(put));
            return CompletableFuture.completedFuture(deferred.get(0).ids());
          }
        });
    queues.interceptPuts(header("second"));
    queues.interceptPuts(first);

    queue.put("a");
    assertThat(calls).containsExactly("first", "second");
    assertThat(queue.size()).isZero();

    CompletableFuture.supplyAsync(deferred.get(0)::send).get().get();
    assertThat(queue.get().headers()).containsOnlyKeys("first", "second");
    assertThat(calls).hasSize(2);
  }

  @Test
  void anInterceptorCannotMoveTheNextOnesToAnotherThread() {
    queues.interceptPuts(put ->
        CompletableFuture.supplyAsync(put::send, task -> new Thread(task).start())
            .thenCompose(sent -> sent));
    queues.interceptPuts(header("tenant"));

    assertThatThrownBy(() -> queue.put("a")).hasMessageContaining("from another thread");
    assertThat(queue.size()).isZero();
  }

  @Test
  void aPairOfInterceptorsCarriesTheCallersTenantToTheHandler() throws Exception {
    queues.interceptPuts(
        put -> put.withOptions(put.options().withHeader("tenant", TENANT.get())).send());
    queues.interceptJobs((job, chain) -> {
      TENANT.set(job.headers().get("tenant"));
      try {
        chain.proceed();
      } finally {
        TENANT.remove();
      }
    });
    TENANT.set("acme");
    queue.put("a");

    try (Worker worker = Worker.builder(queue, job -> calls.add(TENANT.get())).start()) {
      queue.join();
    }
    assertThat(calls).containsExactly("acme");
  }

  @Test
  void jobInterceptorsNestAroundTheHandlerAndKeepItsResult() throws Exception {
    for (String name : List.of("outer", "inner")) {
      queues.interceptJobs((job, chain) -> {
        calls.add(name + " " + job.headers().get("tenant"));
        chain.proceed();
        calls.add("end of " + name);
      });
    }
    String id = queue.put("a", PutOptions.defaults().withHeader("tenant", "acme"));

    try (Worker worker =
        Worker.builder(queue, Codec.string(), job -> job.payload() + "!").start()) {
      assertThat(queue.result(id, Codec.bytes(), Duration.ofMinutes(1)).orElseThrow())
          .isEqualTo("a!".getBytes(UTF_8));
    }
    assertThat(calls).containsExactly("outer acme", "inner acme", "end of inner", "end of outer");
  }

  @Test
  void theExceptionOfAJobInterceptorCountsAsThatOfTheHandler() throws Exception {
    queues.interceptJobs((job, chain) -> {
      throw new DoNotRetryException("unknown tenant");
    });
    String id = queue.put("a");

    try (Worker worker = Worker.builder(queue, job -> calls.add("handler")).start()) {
      queue.join();
    }
    assertThat(queue.admin().job(id).orElseThrow().error().orElseThrow())
        .contains("unknown tenant");
    assertThat(calls).isEmpty();
  }
}
