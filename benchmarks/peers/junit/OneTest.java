import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import com.github.fppt.jedismock.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.SetArgs;
import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import java.io.IOException;
import java.io.PrintWriter;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs JUnit with the nested class that its argument names, for {@code benchmarks/run first-try}. */
public final class OneTest {
  @MiniRedisTest
  static class OnMiniRedis {
    @Test
    void storesASession(MiniRedis server) {
      storeSession(server.port());
    }
  }

  static class OnJedisMock {
    @Test
    void storesASession() throws IOException {
      RedisServer server = RedisServer.newRedisServer().start();
      storeSession(server.getBindPort());
      server.stop();
    }
  }

  private static void storeSession(int port) {
    try (RedisClient client = RedisClient.create("redis://127.0.0.1:" + port)) {
      var redis = client.connect().sync();
      redis.set("session", "anna", SetArgs.Builder.ex(1800));
      assertEquals("anna", redis.get("session"));
    }
  }

  public static void main(String[] arguments) {
    var results = new SummaryGeneratingListener();
    var request =
        LauncherDiscoveryRequestBuilder.request().selectors(selectClass("OneTest$" + arguments[0]));
    LauncherFactory.create().execute(request.build(), results);
    results.getSummary().printFailuresTo(new PrintWriter(System.err, true));
    Runtime.getRuntime().halt(results.getSummary().getTestsSucceededCount() == 1 ? 0 : 1);
  }
}
