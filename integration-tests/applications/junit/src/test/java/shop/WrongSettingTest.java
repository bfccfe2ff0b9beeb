package shop;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import java.io.IOException;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/** The test sets a property, but the application reads a variable. The run must fail. */
@MiniRedisTest(systemProperties = "shop.port={port}")
class WrongSettingTest {
  @Test
  void aNameIsSaved() throws IOException {
    try (Socket redis = new Socket("127.0.0.1", Integer.parseInt(System.getenv("DECOY_PORT")))) {
      redis.getOutputStream().write("SET name anna\r\n".getBytes(US_ASCII));
      assertEquals('+', redis.getInputStream().read());
    }
  }

  @Test
  @DisabledIfSystemProperty(named = "shop.skip", matches = "true")
  void nothingIsSaved(MiniRedis server) {
    server.journal().assertNever("SET");
  }
}
