package io.miniredis.stack.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.memory.MemoryReservation;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Commands on a document of 500 KB, in a heap with 4 MB of room. */
class JsonWorkingMemoryTest {
  private static final String MANY = "[" + "1,".repeat(200_000) + "1]";

  private final LocalEngine local = LocalEngine.withManualTicker(HeapLimits.ofWholeHeap());
  private final LocalEngine.Client client = local.client();
  private final MemoryReservation others = local.engine.memory().open(MemoryPurpose.WORKING);

  @BeforeEach
  void fillTheHeap() {
    String text = "\"" + "x".repeat(100_000) + "\"";
    client.send("JSON.SET j $ {\"a\":" + MANY + ",\"s\":" + text + ",\"b\":[1,2,3,4,5,6,7,8]}");
    MemoryBudget memory = local.engine.memory();
    others.grow(memory.room(MemoryPurpose.WORKING) - 4_000_000);
  }

  @AfterEach
  void close() {
    local.close();
  }

  static Stream<String> tooLarge() {
    return Stream.of(
        "JSON.TYPE j .a[*]",
        "JSON.TOGGLE j $.a[*]",
        "JSON.GET j $.a.sum()",
        "JSON.GET j $.append(" + "concat($.s,$.s),".repeat(50) + "1).length()",
        "JSON.SET k $ " + MANY + " FPHA FP32",
        IntStream.range(0, 50_000)
            .mapToObj(i -> "\"" + i + "\":1")
            .collect(Collectors.joining(",", "JSON.SET k $ {", "}")));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource
  @Tag("slow")
  void tooLarge(String command) {
    assertThat(replyAfterAnyWait(command)).startsWith("-OOM");
    assertThat(client.send("JSON.ARRLEN j .a")).isEqualTo(":200001");
  }

  /** A write that others' memory keeps out waits until its deadline. */
  private String replyAfterAnyWait(String command) {
    String reply = client.send(command);
    if (!reply.equals(LocalEngine.Client.HELD)) {
      return reply;
    }
    local.advance(Duration.ofSeconds(3));
    return client.send(command);
  }

  @Test
  @Tag("slow")
  void aDocumentStopsGrowingWhileItCanStillBeSaved() {
    // The elements share one string, so the document is long and yet takes little heap.
    long longest = local.engine.memory().heapLimit() / 4;
    others.grow(-8 * longest);
    int length = 1_000_000;
    client.send("JSON.SET k $ [" + "0,".repeat((int) (longest / length) - 2) + "0]");
    String text = "\"" + "x".repeat(length) + "\"";
    assertThat(client.send("JSON.SET k $[*] " + text)).isEqualTo("+OK");
    assertThat(client.send("JSON.ARRAPPEND k $" + (" " + text).repeat(3))).startsWith("-OOM");
    assertThat(client.send("JSON.SET k $[0] [" + (text + ",").repeat(3) + "0]")).startsWith("-OOM");
    assertThat(client.send("JSON.DEL k $[0]")).isEqualTo(":1");
  }

  @Test
  void matchesInsideAFilterDoNotAddUp() {
    assertThat(client.send("JSON.GET j $.b[?(count($.a[:20000])>@)].sum()")).isEqualTo("'[36.0]'");
  }

  @Test
  @Tag("slow")
  void readsOfAScriptOrTransactionDoNotAddUp() {
    String script = "for\ti=1,10\tdo\tredis.call('JSON.TYPE','j','.a[:20000]')end";
    assertThat(client.send("EVAL " + script + " 0")).isEqualTo("nil");
    client.send("MULTI");
    for (int i = 0; i < 10; i++) {
      client.send("JSON.TYPE j .a[:20000]");
    }
    assertThat(client.send("EXEC")).isEqualTo("[" + "integer ".repeat(9) + "integer]");
  }
}
