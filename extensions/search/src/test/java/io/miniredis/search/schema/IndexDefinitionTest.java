package io.miniredis.search.schema;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchTestBase;
import java.io.IOException;
import java.nio.file.Files;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class IndexDefinitionTest extends SearchTestBase {
  @Test
  void aFieldNameWithANullByteFromAnOlderRedisLoads() throws IOException {
    assertThat(send("FT.CREATE", "idx", "SCHEMA", "a\0b", "TAG")).contains("null bytes");
    String log =
        command("FT.CREATE idx SCHEMA a\0b TAG") + command("FT.ALTER idx SCHEMA ADD c\0d TAG");
    given("CONFIG SET save ''"); // a later snapshot of ours might be newer than that file
    Files.writeString(directory.resolve("appendonly.aof"), log, ISO_8859_1);

    restart("appendonly yes");
    assertThat(send("FT.INFO idx")).contains("a\0b", "c\0d");
    given("SAVE");
    restart();
    assertThat(send("FT.INFO idx")).contains("a\0b", "c\0d");
  }

  private static String command(String line) {
    String[] words = line.split(" ");
    return Stream.of(words)
        .map(word -> "$" + word.length() + "\r\n" + word + "\r\n")
        .collect(Collectors.joining("", "*" + words.length + "\r\n", ""));
  }
}
