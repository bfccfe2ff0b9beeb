package io.miniredis.server.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A fault hits the same call of a script, however the client loads it and whatever is cached. */
class ScriptFaultsTest {
  private static final String SCRIPT = "return redis.call('incr','n')";
  private static final String LIBRARY =
      "#!lua name=counter\nredis.register_function('count', function() " + SCRIPT + " end)";

  private final MiniRedis server = MiniRedis.start();
  private final String sha = server.execute("SCRIPT", "LOAD", SCRIPT).text();

  enum Loading {
    EVAL_AFTER_A_MISS,
    LOAD_AFTER_A_MISS,
    ASK_FIRST,
    ALWAYS_EVAL,
    FUNCTION
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @ParameterizedTest
  @EnumSource
  void aLostReplyIsThatOfAScriptThatRan(Loading loading) {
    assertReplies(loading, scope -> scope.once().cutAfter(), "closed", ":2", ":3");
    assertReplies(loading, scope -> scope.after(1).once().cutAfter(), ":1", "closed", ":3");
  }

  @ParameterizedTest
  @EnumSource
  void aPreventedCallCountsOnce(Loading loading) {
    assertReplies(loading, scope -> scope.once().cutBefore(), "closed", ":1", ":2");
    assertReplies(loading, scope -> scope.after(1).once().error("ERR no"), ":1", "-ERR no", ":2");
  }

  @Test
  void aLostReplyToExecIsThatOfATransactionWhoseScriptRan() {
    server.execute("SCRIPT", "FLUSH");
    server.faults().on("EXEC").once().cutAfter();
    try (TestClient client = new TestClient(server.port())) {
      client.send("MULTI");
      client.send("EVALSHA", sha, "0");
      assertThat(client.send("EXEC")).contains("NOSCRIPT");

      client.send("MULTI");
      client.send("EVAL", SCRIPT, "0");
      client.send("EVALSHA", sha, "0");
      assertThat(client.send("EXEC")).isEqualTo("closed");
    }
    assertThat(server.execute("GET", "n").text()).isEqualTo("2");
  }

  @Test
  void aSimulatedMissSparesTheFallback() {
    Fault miss = server.faults().on("EVALSHA").error("NOSCRIPT No matching script");
    assertThat(call(Loading.EVAL_AFTER_A_MISS)).isEqualTo(":1");
    assertThat(miss.hits()).isEqualTo(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"EVAL_AFTER_A_MISS", "LOAD_AFTER_A_MISS"})
  void aSimulatedMissCountsACallThatReallyMissed(Loading loading) {
    server.execute("SCRIPT", "FLUSH");
    for (String cache : List.of("cold", "warm")) {
      Fault miss = server.faults().on("EVALSHA").after(1).once().error("NOSCRIPT No script");
      call(loading);
      assertThat(miss.hits()).as(cache).isZero();
      call(loading);
      assertThat(miss.hits()).as(cache).isOne();
    }
  }

  @Test
  void aFaultCanNameTheLoadItself() {
    server.execute("SCRIPT", "FLUSH");
    server.faults().on("SCRIPT LOAD").once().cutAfter();
    assertThat(call(Loading.LOAD_AFTER_A_MISS)).isEqualTo("closed");
    assertThat(call(Loading.LOAD_AFTER_A_MISS)).isEqualTo(":1");
  }

  private void assertReplies(
      Loading loading, Function<FaultScope, Fault> effect, String... expected) {
    for (String name : List.of("EVAL", "EVALSHA", "*")) {
      server.execute("SCRIPT", "FLUSH");
      server.execute("FUNCTION", "FLUSH");
      for (String cache : List.of("cold", "warm")) {
        server.execute("DEL", "n");
        Faults faults = server.faults();
        List<String> replies = new ArrayList<>();
        try (Fault unused =
            effect.apply(name.equals("*") ? faults.onAny() : faults.on(name, "FCALL"))) {
          while (replies.size() < expected.length) {
            replies.add(call(loading));
          }
        }
        assertThat(replies).as("on %s, %s", name, cache).containsExactly(expected);
      }
    }
  }

  private String call(Loading loading) {
    try (TestClient client = new TestClient(server.port())) {
      return switch (loading) {
        case ALWAYS_EVAL -> client.send("EVAL", SCRIPT, "0");
        case EVAL_AFTER_A_MISS -> {
          String reply = client.send("EVALSHA", sha, "0");
          yield reply.startsWith("-NOSCRIPT") ? client.send("EVAL", SCRIPT, "0") : reply;
        }
        case LOAD_AFTER_A_MISS -> {
          String reply = client.send("EVALSHA", sha, "0");
          yield reply.startsWith("-NOSCRIPT") ? loadAndRun(client) : reply;
        }
        case ASK_FIRST -> {
          String reply = client.send("SCRIPT", "EXISTS", sha);
          yield switch (reply) {
            case "[:0]" -> loadAndRun(client);
            case "[:1]" -> client.send("EVALSHA", sha, "0");
            default -> reply;
          };
        }
        case FUNCTION -> {
          String reply = client.send("FCALL", "count", "0");
          if (reply.equals("-ERR Function not found")) {
            client.send("FUNCTION", "LOAD", LIBRARY);
            reply = client.send("FCALL", "count", "0");
          }
          yield reply;
        }
      };
    } catch (UncheckedIOException e) {
      return "closed";
    }
  }

  private String loadAndRun(TestClient client) {
    client.send("SCRIPT", "LOAD", SCRIPT);
    return client.send("EVALSHA", sha, "0");
  }
}
