package io.miniredis.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.monitoring.HttpEndpoint.Reply;
import io.miniredis.server.cluster.group.Alarm;
import io.miniredis.server.metrics.MonitoredServer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Event loops that answer, those that do not, and the replies about them. */
class HealthTest {
  private static final long BOUND = 1000;

  private final AtomicLong clock = new AtomicLong(50);
  private final AtomicReference<@Nullable String> unavailable = new AtomicReference<>();
  private final AtomicReference<@Nullable String> refusal = new AtomicReference<>();
  private final Map<String, String> alarms = new TreeMap<>();
  private final Queue<Runnable> first = new ArrayDeque<>();
  private final Queue<Runnable> second = new ArrayDeque<>();
  private final List<Long> measured = new ArrayList<>();
  private final EventLoopLag firstProbe = new EventLoopLag(first::add, clock::get, measured::add);
  private final EventLoopLag secondProbe = new EventLoopLag(second::add, clock::get, n -> {});
  private final Health health = health(firstProbe, secondProbe);

  private Health health(EventLoopLag... loops) {
    MonitoredServer server =
        new MonitoredServer() {
          @Override
          public String info() {
            return "";
          }

          @Override
          public boolean showsJobGroupNames() {
            return false;
          }

          @Override
          public List<Executor> eventLoops() {
            return List.of();
          }

          @Override
          public @Nullable String unavailable() {
            return unavailable.get();
          }

          @Override
          public Map<String, String> alarms() {
            return alarms;
          }

          @Override
          public @Nullable String writeRefusal() {
            return refusal.get();
          }
        };
    return new Health(server, List.of(loops), BOUND);
  }

  private static String text(Reply reply) {
    return reply.status() + " " + reply.body().strip();
  }

  @Test
  void aLoopThatWasNeverAskedIsWell() {
    assertThat(text(health.health())).isEqualTo("200 healthy");
  }

  @Test
  void aWaitIsMeasuredWhenItEnds() {
    firstProbe.send();
    clock.addAndGet(30);
    assertThat(firstProbe.waiting()).isEqualTo(30);
    first.remove().run();
    assertThat(measured).containsExactly(30L);
    assertThat(firstProbe.waiting()).isZero();
  }

  @Test
  void aLoopThatHangsIsGivenOneTaskOnly() {
    firstProbe.send();
    firstProbe.send();
    assertThat(first).hasSize(1);
    first.remove().run();
    firstProbe.send();
    assertThat(first).hasSize(1);
  }

  @Test
  void aLoopMayLetATaskWaitForSoLongAndNoLonger() {
    secondProbe.send();
    clock.addAndGet(BOUND);
    assertThat(text(health.health())).isEqualTo("200 healthy");
    clock.addAndGet(1);
    assertThat(text(health.health())).isEqualTo("503 unresponsive event loops: [1]");
    second.remove().run();
    assertThat(text(health.health())).isEqualTo("200 healthy");
  }

  @Test
  void aLoopThatTakesNoTasksDoesNotAnswer() {
    EventLoopLag ended =
        new EventLoopLag(
            task -> {
              throw new RejectedExecutionException();
            },
            clock::get,
            measured::add);
    ended.send();
    clock.addAndGet(BOUND + 1);
    assertThat(text(health(ended).health())).startsWith("503 ");
  }

  @Test
  void theServerIsReadyBetweenItsStartAndItsEnd() {
    unavailable.set("starting");
    assertThat(text(health.ready())).isEqualTo("503 starting");
    assertThat(text(health.health())).isEqualTo("200 healthy");
    unavailable.set(null);
    assertThat(text(health.ready())).isEqualTo("200 ready");
  }

  @Test
  void itIsNotReadyWhileALoopDoesNotAnswer() {
    firstProbe.send();
    clock.addAndGet(BOUND + 1);
    assertThat(text(health.ready())).isEqualTo("503 unresponsive event loops: [0]");
    first.remove().run();
    assertThat(text(health.ready())).isEqualTo("200 ready");
  }

  @Test
  void aMemberWithAnAlarmIsNeitherHealthyNorReadyButAlive() {
    alarms.put("disk-stalled", "check the disk");
    assertThat(text(health.health())).isEqualTo("503 alarm disk-stalled: check the disk");
    assertThat(text(health.ready())).isEqualTo("503 alarm disk-stalled: check the disk");
    assertThat(text(health.live())).isEqualTo("200 alive");
  }

  @Test
  void aLoopThatHangsCallsForARestartUnlessTheDiskHangsToo() {
    firstProbe.send();
    clock.addAndGet(BOUND + 1);
    assertThat(text(health.live())).isEqualTo("503 unresponsive event loops: [0]");
    alarms.put(Alarm.DISK_STALLED.toString(), "check the disk");
    assertThat(text(health.live())).isEqualTo("200 alive");
  }

  @Test
  void itIsReadyToReadWhileWritesAreRefusedAndSaysWhy() {
    refusal.set("MISCONF the disk is full");
    assertThat(text(health.ready()))
        .isEqualTo("200 ready, but writes are refused: MISCONF the disk is full");
  }
}
