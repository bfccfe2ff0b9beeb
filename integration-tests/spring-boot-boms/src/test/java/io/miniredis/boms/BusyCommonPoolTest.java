package io.miniredis.boms;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.spring.queue.QueueAutoConfiguration;
import io.miniredis.spring.queue.QueueTemplate;
import io.miniredis.testkit.BusyCommonPool;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** With the Lettuce of each BOM, the starter logs in without a thread of the common pool. */
@Timeout(300)
class BusyCommonPoolTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "spring.data.redis.password=secret",
        "spring.data.redis.url=redis://default:secret@127.0.0.1:PORT"
      })
  void aPutReachesAServerWithAPassword(String login) {
    try (MiniRedis server = MiniRedis.builder().config("requirepass secret").start();
        BusyCommonPool busy = new BusyCommonPool()) {
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(QueueAutoConfiguration.class))
          .withPropertyValues(
              "spring.data.redis.host=127.0.0.1",
              "spring.data.redis.port=" + server.port(),
              login.replace("PORT", "" + server.port()))
          .run(context -> context.getBean(QueueTemplate.class).put("emails", "welcome"));

      assertThat(server.execute("TYPE", "emails").text()).isEqualTo("queue");
    }
  }
}
