package io.miniredis.server.engine.host;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.client.OffloadedTask;
import io.miniredis.server.engine.keyspace.BusyScript;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** The server's internal commands with slow work and backpressure. */
class InternalClientTest {
  private final LocalEngine engine = new LocalEngine();

  private static List<byte[]> words(String command) {
    return Arrays.stream(command.split(" ")).map(word -> word.getBytes(US_ASCII)).toList();
  }

  @Test
  void backpressureHoldsBackOnlyAClientThatCanWait() throws InterruptedException {
    try (InternalClient waiting = InternalClient.thatCanWait(engine.engine);
        InternalClient onTheLoop = new InternalClient(engine.engine)) {
      engine
          .engine
          .snapshotLimiter()
          .withoutWrites(() -> {
            assertThat(waiting.reply(words("INCR n"))).isNull();
            assertThat(onTheLoop.run(words("INCR n"))).isNull();
            return null;
          });
      waiting.awaitWork();
      assertThat(waiting.reply(words("INCR n"))).asString(US_ASCII).isEqualTo(":2\r\n");
    }
    engine.close();
  }

  @Test
  void aPauseThatBeginsMeanwhileIsNotWaitedFor() throws IOException, InterruptedException {
    try (InternalClient client = new InternalClient(engine.engine);
        ServerSocket target = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<byte[]> migrate =
          words("MIGRATE 127.0.0.1 " + target.getLocalPort() + " k 0 " + Integer.MAX_VALUE);
      client.run(words("SET k v"));
      assertThat(client.reply(migrate)).isNull();
      engine.engine.pausedCommands().begin(Long.MAX_VALUE, false);
      target.accept().close();
      client.awaitWork();
      assertThat(client.run(migrate)).startsWith("ERR the command would block");
    }
    assertThat(engine.engine.pausedCommands().held()).isZero();
    engine.engine.pausedCommands().end();
    engine.close();
  }

  @Test
  void aResultWaitsForASlowScriptWithoutSpinning() throws InterruptedException {
    BusyScript script = engine.engine.busy();
    try (InternalClient client = InternalClient.thatCanWait(engine.engine)) {
      Callable<Void> work =
          () -> {
            throw CommandError.of("ERR its outcome");
          };
      client.session().slowWork(OffloadedTask.start(work, Runnable::run, null, engine.client()));
      script.begin(BusyScript.Kind.SCRIPT);
      script.markBusy(null);
      assertThat(client.reply(words("CLIENT KILL ID 77"))).isNull();

      Thread waiter =
          new Thread(
              new FutureTask<>(() -> {
                client.awaitWork();
                return null;
              }));
      waiter.start();
      Await.until("it waits", () -> waiter.getState() == Thread.State.TIMED_WAITING);
      script.end();
      engine.advance(Duration.ZERO);
      waiter.join();

      assertThat(client.reply(words("CLIENT KILL ID 77")))
          .asString(US_ASCII)
          .startsWith("-ERR its outcome");
    }
    engine.close();
  }
}
