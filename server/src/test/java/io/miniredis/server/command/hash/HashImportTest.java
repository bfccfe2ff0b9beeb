package io.miniredis.server.command.hash;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.client.HashFieldsets.Fieldset;
import io.miniredis.server.engine.client.NoConnection;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.testing.LineTest;
import io.miniredis.server.value.bytes.Slice;
import org.junit.jupiter.api.Test;

class HashImportTest extends LineTest {
  @Test
  void valuesBelongToTheFieldsInTheOrderOfPrepare() {
    send("HIMPORT PREPARE u name email age");
    assertThat(send("HIMPORT SET user:1 u alice a@b 30")).isEqualTo("+OK");
    assertThat(send("HMGET user:1 name email age")).isEqualTo("[alice a@b 30]");
    assertThat(send("HKEYS user:1")).isEqualTo("[age name email]");
  }

  @Test
  void aRefusedFieldsetKeepsTheOldOne() {
    send("HIMPORT PREPARE u a b");
    assertThat(send("HIMPORT PREPARE u x x")).isEqualTo("-ERR duplicate field name in fieldset");
    assertThat(send("HIMPORT SET k u 1 2")).isEqualTo("+OK");
  }

  @Test
  void largeHashesAreTables() {
    StringBuilder fields = new StringBuilder();
    for (int i = 0; i < 600; i++) {
      fields.append(" f").append(i);
    }
    send("HIMPORT PREPARE wide" + fields);
    send("HIMPORT SET k wide" + fields);
    assertThat(send("HLEN k")).isEqualTo(":600");
    assertThat(send("HGET k f599")).isEqualTo("f599");
    assertThat(send("OBJECT ENCODING k")).isEqualTo("hashtable");
  }

  @Test
  void theMemoryOfFieldsetsCountsAsTheClients() {
    long before = memory();
    send("HIMPORT PREPARE u " + "f".repeat(5000));
    assertThat(memory()).isGreaterThan(before + 5000);
    send("HIMPORT DISCARDALL");
    assertThat(memory()).isLessThan(before + 5000);
  }

  private long memory() {
    String info = send("CLIENT INFO");
    return Long.parseLong(info.replaceFirst("(?s).* tot-mem=(\\d+).*", "$1"));
  }

  @Test
  void aScriptNeitherSeesNorChangesTheFieldsetsOfItsCaller() {
    send("HIMPORT PREPARE f a b");

    assertThat(eval("return redis.call('HIMPORT', 'SET', 'k', 'f', 1, 2)"))
        .startsWith("-ERR no such fieldset");
    assertThat(eval("return redis.call('HIMPORT', 'DISCARDALL')")).isEqualTo(":0");
    assertThat(eval("redis.call('HIMPORT', 'PREPARE', 'f', 'b', 'a') error('failed')"))
        .contains("failed");

    send("HIMPORT SET k f 1 2");
    assertThat(send("HMGET k a b")).isEqualTo("[1 2]");
  }

  @Test
  void theFieldsetsOfAScriptTakeNoMemoryAfterItsRun() {
    long before = memory();
    assertThat(eval("return redis.call('HIMPORT', 'PREPARE', 'f', string.rep('f', 500000))"))
        .isEqualTo("+OK");
    assertThat(memory()).isLessThan(before + 500_000);
  }

  @Test
  void whileAScriptRunsItsFieldsetsAndThoseOfItsCallerAreCounted() {
    Session session = new Session(0, NoConnection.INSTANCE, server.engine().users(), 0);
    Fieldset large = requireNonNull(Fieldset.of(new byte[][] {new byte[100_000]}));
    session.fieldsets().put(Slice.of("f"), large);

    session.hideFieldsets();
    session.fieldsets().put(Slice.of("f"), large);

    assertThat(session.heapBytes()).isGreaterThan(200_000);
  }

  private String eval(String script) {
    return client.send("EVAL", script, "0");
  }
}
