package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.testing.TestLogs;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AcceptFailureHandlerTest {
  @Test
  void failuresPauseAcceptingAndAreLoggedOnce() {
    EmbeddedChannel listener = new EmbeddedChannel(new AcceptFailureHandler(Scheduler.system()));
    listener.freezeTime();
    TestLogs.takeWarnings();

    for (int i = 0; i < 3; i++) {
      listener.pipeline().fireExceptionCaught(new IOException("Too many open files"));
      assertThat(listener.config().isAutoRead()).isFalse();
      listener.advanceTimeBy(1, TimeUnit.SECONDS);
      listener.runPendingTasks();
      assertThat(listener.config().isAutoRead()).isTrue();
    }

    listener.checkException();
    assertThat(TestLogs.takeWarnings())
        .filteredOn(line -> line.contains("Too many open files"))
        .singleElement()
        .asString()
        .contains("ulimit -n");
  }
}
