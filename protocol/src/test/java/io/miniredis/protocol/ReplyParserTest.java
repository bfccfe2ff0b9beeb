package io.miniredis.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.StreamCorruptedException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplyParserTest {
  private static InputStream input(String lines) {
    return new ByteArrayInputStream(lines.replace("|", "\r\n").getBytes(UTF_8));
  }

  @Test
  void readsOneReplyAtATime() throws IOException {
    InputStream in = input("+OK|$4|a|b|*4|:-7|$-1|*-1|*0|%1|:1|_|");

    assertThat(ReplyParser.read(in)).isEqualTo("OK".getBytes(UTF_8));
    assertThat(ReplyParser.read(in)).isEqualTo("a\r\nb".getBytes(UTF_8));
    assertThat(ReplyParser.read(in)).isEqualTo(Arrays.asList(-7L, null, null, List.of()));
    assertThat(ReplyParser.read(in)).isEqualTo(Arrays.asList(1L, null));
    assertThat(in).isEmpty();
  }

  @Test
  void findsANestedErrorButNoneInAString() throws IOException {
    Object reply = ReplyParser.read(input("*3|$4|-ERR|*1|-ERR first|-ERR second|"));

    assertThat(ReplyParser.firstError(reply)).isEqualTo("ERR first");
  }

  @Test
  void refusesIncompleteAndMalformedInput() {
    for (String cut : List.of("", "+OK", "$2000000000|a|", "*2|:1|")) {
      assertThatThrownBy(() -> ReplyParser.read(input(cut))).isInstanceOf(EOFException.class);
    }
    for (String malformed : List.of("HTTP/1.1 400|", ":x|", "$1|ab|")) {
      assertThatThrownBy(() -> ReplyParser.read(input(malformed)))
          .isInstanceOf(StreamCorruptedException.class);
    }
  }
}
