package io.miniredis.stack.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.testing.TranscriptTest;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class JsonCommandsTest extends TranscriptTest {
  @Test
  void setReplacesAllMatchesOrAddsOneMember() {
    expect(
        """
        JSON.SET k $.a 1 -> -ERR new objects must be created at the root
        JSON.SET k $ 1 XX -> nil
        JSON.SET k $ {"a":1,"b":{"a":2}} NX -> +OK
        JSON.SET k $..a 3 -> +OK
        JSON.SET k $.a 4 NX -> nil
        JSON.SET k c [1,0.12345] FPHA BF16 -> +OK
        JSON.SET k c [1e9] FPHA FP16 -> -value out of range for F16
        JSON.SET k $.x.y 1 -> nil
        JSON.SET k $..x 1 -> -Err wrong static path
        JSON.SET k $.c[2] 1 -> -ERR array index out of range
        JSON.SET k $ 1 NX XX -> -ERR syntax error
        JSON.GET k -> '{"a":3,"b":{"a":3},"c":[1.0,0.1235]}'
        JSON.MERGE k $ {"c":null,"b":{"d":{"e":null}}} -> +OK
        JSON.GET k -> '{"a":3,"b":{"a":3,"d":{}}}'
        """);
  }

  @Test
  void theDialectOfAPathDecidesTheReply() {
    expect(
        """
        JSON.SET k . {"a":[1,{}],"s":"abc"}
        JSON.GET k $.s -> '["abc"]'
        JSON.GET k s -> "abc"
        JSON.GET k $.x -> '[]'
        JSON.GET k x -> -ERR Path does not exist
        JSON.GET k s a[0] -> '{"s":"abc","a[0]":1}'
        JSON.GET k s $.x -> '{"s":["abc"],"$.x":[]}'
        JSON.GET k INDENT > NEWLINE / SPACE _ -> '{/>"a":_[/>>1,/>>{}/>],/>"s":_"abc"/}'
        JSON.TYPE k $..* -> [array string integer object]
        JSON.ARRLEN k $.* -> [:2 nil]
        JSON.ARRLEN k s -> -ERR Path does not exist or not an array
        JSON.STRLEN k s -> :3
        JSON.STRLEN k a -> -WRONGTYPE wrong type of path value - expected string
        JSON.OBJLEN k -> :2
        JSON.OBJKEYS k $ -> [[a s]]
        JSON.OBJKEYS none -> nil
        JSON.OBJKEYS none $ -> -ERR could not perform this operation on a key that doesn't exist
        JSON.RESP k a -> [+[ :1 [+{]]
        JSON.DEBUG MEMORY k -> :64
        """);
  }

  @Test
  void resp3HasItsOwnTypes() {
    expect(
        """
        JSON.SET k $ {"n":1,"a":[true,0.5]}
        JSON.GET k FORMAT EXPAND $ -> -ERR FORMAT argument is not supported on RESP2
        HELLO 3
        JSON.GET k FORMAT EXPAND $ -> [[{n :1 a [#t ,0.5]}]]
        JSON.GET k FORMAT EXPAND1 $.* -> [[:1 '[true,0.5]']]
        JSON.NUMINCRBY k $.* 1 -> [:2 nil]
        JSON.TYPE k $.n -> [[integer]]
        JSON.ARRPOP k FORMAT EXPAND $.a -> [,0.5]
        """);
  }

  @Test
  void arraysChangeFromTheInsideOut() {
    expect(
        """
        JSON.SET k $ {"a":[[1],2]}
        JSON.ARRINSERT k $..* 0 0 -> [:3 :2 nil nil]
        JSON.ARRAPPEND k a 3 4.0 -> :5
        JSON.ARRINDEX k a [0,1] -> :1
        JSON.ARRINDEX k a 4 -> :-1
        JSON.ARRINDEX k a 3 0 3 -> :-1
        JSON.ARRPOP k a 99 -> 4.0
        JSON.ARRTRIM k $.a 1 -2 -> [:2]
        JSON.GET k a -> '[[0,1],2]'
        JSON.ARRTRIM k a 5 9 -> :0
        JSON.ARRPOP k a -> nil
        """);
  }

  @Test
  void scalarsChangeByTheirKind() {
    expect(
        """
        JSON.SET k $ [2,1.5,true,"a"]
        JSON.NUMMULTBY k $.* 2 -> '[4,3.0,null,null]'
        JSON.NUMPOWBY k [0] 3 -> 64
        JSON.NUMPOWBY k [0] 1000000000 -> -ERR numeric overflow
        JSON.TOGGLE k $.* -> [nil nil :0 nil]
        JSON.TOGGLE k [2] -> true
        JSON.STRAPPEND k [3] "\\u00e9" -> :3
        JSON.CLEAR k $.* -> :2
        JSON.CLEAR k $.* -> :0
        """);
  }

  @Test
  void theKeyIsDeletedWithItsLastMember() {
    expect(
        """
        JSON.SET k $ {"a":{"a":1},"b":2,"c":3}
        JSON.DEL k $..a -> :1
        JSON.GET k -> '{"c":3,"b":2}'
        JSON.FORGET k $.* -> :2
        EXISTS k -> :0
        """);
  }

  @Test
  @Tag("slow")
  void aCommandThatFailsHalfwayChangesNothing() {
    expect(
        """
        JSON.MSET k $ {"a":1,"b":1e308} l $ [[1],[]] -> +OK
        SET s text
        JSON.NUMMULTBY k $.* 10 -> -ERR result is not a number
        JSON.ARRINSERT l $.* 1 0 -> -ERR index out of bounds
        JSON.MSET k $.a 2 s $ 2 -> -Existing key has wrong Redis type
        JSON.MGET k l s none . -> ['{"a":1,"b":1e308}' '[[1],[]]' nil nil]
        """);
  }

  @Test
  void changesCannotExceedTheLimits() {
    String deep = "[".repeat(127) + "]".repeat(127);
    send("JSON.SET k $ [" + "0,".repeat(9999) + "0]");
    assertThat(send("JSON.SET k $[0] " + deep)).isEqualTo("nil");
    assertThat(send("JSON.ARRAPPEND k $ " + deep)).isEqualTo("-ERR recursion limit exceeded");
    assertThat(send("JSON.SET k $.* \"" + "x".repeat(60_000) + "\"")).contains("maximum allowed");
    assertThat(send("JSON.GET k INDENT " + "x".repeat(60_000))).contains("maximum allowed");
    assertThat(send("JSON.NUMINCRBY k $[" + "0,".repeat(200) + "0] 1")).contains("too complex");
  }

  @Test
  @Tag("slow")
  void thePathsOfOneCommandShareTheBoundOnWork() {
    send("JSON.SET k $ [" + ("[\"" + "x".repeat(1000) + "\"],").repeat(99) + "0]");
    assertThat(send("JSON.GET k" + paths(100, "$..a"))).contains("\"$..a99\":[]");
    assertThat(send("JSON.GET k" + paths(10_000, "$.a"))).contains("\"$.a9999\":[]");
    assertThat(send("JSON.GET k" + paths(10_000, "$..a"))).contains("too complex");
    assertThat(send("JSON.MSET" + " k $[99] 1".repeat(2000))).isEqualTo("+OK");
    assertThat(send("JSON.MSET" + " k $..[99] 2".repeat(5000))).contains("too complex");
    assertThat(send("JSON.GET k $[99]")).isEqualTo("'[1]'");
  }

  @Test
  @Tag("slow")
  void aComparisonCountsAtEveryLevelOfNesting() {
    String nested = "[".repeat(120) + "1" + ",1,1,1]".repeat(120);
    send("JSON.SET k $ [" + nested + "]");
    assertThat(send("JSON.GET k $[?(@==$[0])]")).isEqualTo("'[" + nested + "]'");
    assertThat(send("JSON.GET k $..[?(@==$..*)]")).contains("too complex");
  }

  private static String paths(int count, String prefix) {
    return IntStream.range(0, count).mapToObj(i -> " " + prefix + i).collect(Collectors.joining());
  }

  /** Searching each time would take minutes. */
  @Test
  @Tag("slow")
  void aRepeatedKeyOrArrayIsSearchedOnlyOnceMore() {
    send("JSON.SET k $ [[" + "0,".repeat(300_000) + "1],[1]]");
    send("JSON.SET other $ [[2]]");
    assertThat(send("JSON.ARRINDEX k $[" + "0,".repeat(20_000) + "1] 1"))
        .isEqualTo("[" + ":300000 ".repeat(20_000) + ":0]");
    assertThat(send("JSON.MGET" + " k other".repeat(5_000) + " $[0][?(@>0)]"))
        .isEqualTo("[" + "'[1]' '[2]' ".repeat(5_000).strip() + "]");
    assertThat(send("JSON.MGET k k k absent")).isEqualTo("[nil nil nil]");
  }

  @Test
  void aDocumentIsAKeyAsAnyOther() {
    expect(
        """
        JSON.SET k $ 1
        EXPIRE k 10
        MULTI
        JSON.SET k $ [1]
        COPY k copy
        EVAL return(redis.call('JSON.ARRAPPEND',KEYS[1],'$',2)) 1 k
        EXEC -> [+OK :1 [:2]]
        JSON.GET copy -> '[1]'
        TYPE k -> +ReJSON-RL
        ACL SETUSER reader on nopass %R~k +@json
        AUTH reader any
        JSON.GET k -> '[1,2]'
        JSON.DEL k -> -NOPERM No permissions to access a key
        JSON.MGET k copy $ -> -NOPERM No permissions to access a key
        JSON.DEBUG MEMORY copy -> -NOPERM No permissions to access a key
        """);
    server.advance(Duration.ofSeconds(11));
    expect(
        """
        JSON.GET k -> nil
        RESET
        JSON.SET k $ 1
        CONFIG SET maxmemory-policy allkeys-lru maxmemory 1
        """);
    Await.until("the key is evicted", () -> send("JSON.GET k").equals("nil"));
  }

  @Test
  void onlyChangesAreNotified() {
    TestClient subscriber = server.client();
    subscriber.send("SUBSCRIBE", "__keyspace@0__:k");
    expect(
        """
        CONFIG SET notify-keyspace-events Kd
        JSON.SET k $ []
        JSON.ARRPOP k $
        JSON.TOGGLE k $
        JSON.DEL k
        """);
    assertThat(subscriber.read()).endsWith(" json.set]");
    assertThat(subscriber.read()).endsWith(" json.del]");
  }
}
