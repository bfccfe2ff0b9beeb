package io.miniredis.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The JDK changes the case of some letters in quadratic time, which would take minutes here. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LongKeywordsTest {
  private static final String SHARP_S = "ß".repeat(1_000_000); // sent as Latin-1
  private static final String SIGMA = new String("Σ".repeat(200_000).getBytes(UTF_8), ISO_8859_1);

  @AutoClose private static final MiniRedis SERVER = MiniRedis.start();

  @ParameterizedTest
  @CsvSource({
    "INFO ß, ''",
    "ACL SETUSER anna %ß~key, ERR Error in ACL SETUSER",
    "CONFIG GET Σ, ''",
    "CONFIG SET Σ 1, ERR Unknown option",
    "CONFIG SET maxmemory 1Σ, ERR CONFIG SET failed",
    "CONFIG SET shutdown-on-sigint Σ, ERR CONFIG SET failed"
  })
  @Tag("slow")
  void aLongKeywordIsReadInLinearTime(String command, String error) {
    byte[][] words =
        Stream.of(command.split(" "))
            .map(word -> word.replace("ß", SHARP_S).replace("Σ", SIGMA).getBytes(ISO_8859_1))
            .toArray(byte[][]::new);
    try {
      SERVER.execute(words);
      assertThat(error).isEmpty();
    } catch (CommandException e) {
      assertThat(error).isNotEmpty();
      assertThat(e).hasMessageStartingWith(error);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"~", "&", "+select|"})
  @Tag("slow")
  void manyRulesAreReadInLinearTime(String prefix) {
    Stream<String> rules = IntStream.range(0, 200_000).mapToObj(i -> prefix + i);
    SERVER.execute(
        Stream.concat(Stream.of("ACL", "SETUSER", "many"), rules).toArray(String[]::new));
    SERVER.execute("ACL", "DELUSER", "many");
  }
}
