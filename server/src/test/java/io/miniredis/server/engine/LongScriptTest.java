package io.miniredis.server.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.client.OffloadedTask;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.Hashing;
import io.miniredis.testkit.Await;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Work that a slow script postpones is done after its end, as if it had come then. */
class LongScriptTest {
  private static final String BUSY =
      "-BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.";

  private final LocalEngine local = new LocalEngine();
  private final Engine engine = local.engine;
  private final BusyScript busy = engine.busy();
  private final LocalEngine.Client client = local.client();
  private final LocalEngine.Client other = local.client();

  @AfterEach
  void close() {
    local.close();
  }

  /** The thread of a script that is slow from the beginning, as other clients see it. */
  private final class Script implements AutoCloseable {
    private final CountDownLatch runs = new CountDownLatch(1);
    private final CountDownLatch toEnd = new CountDownLatch(1);
    private final Thread thread = new Thread(() -> EngineInvariants.whileLocked(engine, this::run));

    Script() throws InterruptedException {
      thread.setDaemon(true);
      thread.start();
      runs.await();
    }

    private void run() {
      busy.begin(BusyScript.Kind.SCRIPT);
      busy.markBusy(null);
      runs.countDown();
      try {
        toEnd.await();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
      busy.end();
    }

    @Override
    public void close() {
      toEnd.countDown();
      Await.until("the script has ended", () -> !thread.isAlive());
    }
  }

  private static <T> T inAnotherThread(Callable<T> work) throws Exception {
    FutureTask<T> task = new FutureTask<>(work);
    Thread thread = new Thread(task);
    thread.setDaemon(true);
    thread.start();
    return task.get(60, TimeUnit.SECONDS);
  }

  @Test
  void aWatchThatBeginsAfterItLasts() throws Exception {
    client.send("WATCH k");
    try (Script script = new Script()) {
      client.send("MULTI");
      assertThat(client.send("SET k mine")).isEqualTo(BUSY);
      assertThat(client.send("EXEC")).startsWith("-EXECABORT ");
    }
    assertThat(client.send("WATCH k")).isEqualTo("+OK");
    local.advance(Duration.ZERO);
    other.send("SET k changed");
    client.send("MULTI");
    client.send("SET k mine");
    assertThat(client.send("EXEC")).isEqualTo("nil");
  }

  @Test
  void slowWorkThatHasHadItsEffectIsAnsweredAfterIt() throws Exception {
    Callable<Void> work =
        () -> {
          throw CommandError.of("ERR its outcome");
        };
    client.session.slowWork(OffloadedTask.start(work, Runnable::run, null, client));
    try (Script script = new Script()) {
      assertThat(client.send("CLIENT KILL ID 77")).isEqualTo(LocalEngine.Client.HELD);
    }
    local.advance(Duration.ZERO);
    client.session.released();
    assertThat(client.send("CLIENT KILL ID 77")).isEqualTo("-ERR its outcome");
  }

  @Test
  void theOutcomeOfSlowWorkIsOfOneCommandOnly() throws Exception {
    OffloadedTask<Integer> kill =
        OffloadedTask.start(() -> 1, Scheduler.system().background(), null, client);
    client.session.slowWork(kill);
    kill.await();
    other.send("ACL SETUSER default -client");
    assertThat(client.send("CLIENT KILL ID 77")).startsWith("-NOPERM");
    other.send("ACL SETUSER default +@all");
    assertThat(client.send("CLIENT KILL ID 78")).isEqualTo(":0");
  }

  @Test
  void thoseInLineAfterATimeoutGetTheirTurnThoughATickWaitsForItsEnd() throws Exception {
    client.send("Q.CREATE q MAXSIZE 2");
    client.send("Q.PUT q a");
    assertThat(other.send("Q.MPUT q TIMEOUT 100 VALUES 2 b c")).isEqualTo("(waits)");
    LocalEngine.Client after = local.client();
    assertThat(after.send("Q.PUT q d TIMEOUT 100000")).isEqualTo("(waits)");
    try (Script script = new Script()) {
      local.advance(Duration.ofSeconds(1));
      engine
          .serverCron()
          .alsoAtEachTick(() -> { // a tick has begun when the script ends
            script.toEnd.countDown();
            Await.until("the script ends", () -> !busy.isOn());
          });
      inAnotherThread(Executors.callable(() -> engine.serverCron().tick()));
    }
    local.advance(Duration.ZERO); // the remaining work of the script, if the tick was faster
    assertThat(other.hasAnswer()).isTrue();
    assertThat(after.hasAnswer()).isTrue();
  }

  @Test
  void servingAnotherShardDoesNotWaitForTheScript() throws Exception {
    String low = keyOf(0);
    String high = keyOf(engine.shards().count() - 1);
    assertThat(client.send("BLPOP " + high + " " + low + " 0")).isEqualTo("(waits)");
    FutureTask<String> push = new FutureTask<>(() -> other.send("LPUSH " + high + " x"));
    Thread pushing = new Thread(push);
    pushing.setDaemon(true);
    engine.shards().lock(1); // a script is about to lock all shards
    try {
      pushing.start();
      Await.until("it waits", () -> isWaiting(pushing));
      busy.begin(BusyScript.Kind.SCRIPT);
      busy.markBusy(null);
      assertThat(push.get(60, TimeUnit.SECONDS)).isEqualTo(BUSY);
      busy.end();
    } finally {
      engine.shards().unlock(1);
    }
    assertThat(other.send("LPUSH " + high + " x")).isEqualTo(":1");
    assertThat(client.receive()).isEqualTo("[" + high + " x]");
  }

  @Test
  void aKilledScriptWritesNothingAndAWritingScriptIsNotKilled() {
    busy.begin(BusyScript.Kind.SCRIPT);
    assertThat(busy.kill(BusyScript.Kind.SCRIPT)).isEqualTo(BusyScript.Kill.DONE);
    assertThat(busy.mayWrite()).isFalse();
    assertThat(busy.isKillRequested()).isTrue();
    busy.end();
    busy.begin(BusyScript.Kind.SCRIPT);
    assertThat(busy.isKillRequested()).isFalse();
    assertThat(busy.mayWrite()).isTrue();
    assertThat(busy.kill(BusyScript.Kind.SCRIPT)).isEqualTo(BusyScript.Kill.UNKILLABLE);
    assertThat(busy.isKillRequested()).isFalse();
    assertThat(busy.mayWrite()).isTrue();
    busy.end();
  }

  private static boolean isWaiting(Thread thread) {
    return thread.getState() == Thread.State.WAITING
        || thread.getState() == Thread.State.TIMED_WAITING;
  }

  private String keyOf(int shard) {
    for (int i = 0; ; i++) {
      byte[] key = ("k" + i).getBytes(StandardCharsets.US_ASCII);
      if (engine.shards().bit(Hashing.hash(key, 0, key.length)) == 1L << shard) {
        return "k" + i;
      }
    }
  }
}
