package io.miniredis.server.engine.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TestServer;
import io.miniredis.testkit.TestClient;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * At no size does a key take much more than its elements, however many it has. Redis cannot take
 * less than they do; {@code benchmarks/run element-sizes} compares with it.
 */
@Tag("slow")
class ElementSizesTest {
  private static final int BYTES_OF_A_KEY = 150_000;

  @RegisterExtension final TestServer server = new TestServer();

  /**
   * The overheads are in bytes. That of a stream is the block that Redis also allocates ahead; that
   * of a hash is the room of a compact one, until it is flattened.
   */
  @ParameterizedTest
  @CsvSource({
    "SET k, 0, 200",
    "HSET k #, 16, 4400",
    "RPUSH k, 0, 300",
    "LPUSH k, 0, 300",
    "XADD k * f, 8, 4400"
  })
  void aKeyTakesAtMostAFifthMoreThanItsElements(String command, int perElement, int perKey) {
    TestClient client = server.client();
    boolean isString = command.startsWith("SET");
    Random random = new Random(Long.getLong("seed", 1));
    for (int size = 100; size < 270_000; size += size / 4) {
      for (boolean varies : new boolean[] {false, true}) {
        client.send("DEL", "k");
        long content = 0;
        int count = isString ? 3 : Math.clamp(BYTES_OF_A_KEY / size, 3, 200);
        for (int i = 0; i < count; i++) {
          int length = varies ? size / 2 + random.nextInt(size) : size;
          client.send((command.replace("#", "f" + i) + " " + "x".repeat(length)).split(" "));
          content = (isString ? 0 : content) + length + perElement;
          assertThat((Long) client.call("MEMORY", "USAGE", "k", "SAMPLES", 0))
              .as("%d elements of %s%d bytes", i + 1, varies ? "about " : "", size)
              .isLessThan(content + content / 5 + perKey);
        }
      }
    }
  }

  /** {@code @} is an element, {@code %} another one, and {@code #} counts the rounds. */
  @ParameterizedTest
  @CsvSource({
    "RPUSH k @@@, LSET k # @",
    "PING, LINSERT k BEFORE pivot @",
    "RPUSH k @ %, LREM k 1 %"
  })
  void soDoesAListThatIsChangedInTheMiddle(String fill, String change) {
    TestClient client = server.client();
    for (int size : new int[] {700, 2100, 2800, 4200, 14_000}) {
      int count = BYTES_OF_A_KEY / size;
      client.pipeline("DEL k", "RPUSH k pivot");
      for (String command : new String[] {fill, change}) {
        String text = command.replace("@", "x".repeat(size)).replace("%", "y".repeat(size));
        for (int i = 1; i <= count; i++) {
          assertThat(client.send(text.replace("#", "" + i).split(" "))).doesNotStartWith("-");
        }
      }
      assertThat((Long) client.call("MEMORY", "USAGE", "k", "SAMPLES", 0))
          .as("elements of %d bytes", size)
          .isLessThan(BYTES_OF_A_KEY + BYTES_OF_A_KEY / 5);
    }
  }
}
