package io.miniredis.server.engine.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.Arena;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The bytes of a {@linkplain Slice#LARGE large} element that a reply has borrowed never change in
 * their array, whatever the settings of the encodings are. In the commands, $A is that element and
 * $B another of its length. Strings do change in place; {@code LargeStringsTest} shows that no
 * reader sees it.
 */
@Tag("slow")
class LargeElementsTest {
  private static final String A = "a".repeat(Slice.LARGE);
  private static final String B = "b".repeat(Slice.LARGE);

  private final LocalEngine local =
      new LocalEngine(
          "hash-max-listpack-value 100000000",
          "set-max-listpack-value 100000000",
          "zset-max-listpack-value 100000000",
          "list-max-listpack-size -5",
          "stream-node-max-bytes 0");
  private final LocalEngine.Client client = local.client();

  @AfterEach
  void close() {
    local.close();
  }

  @Test
  void noBlockOfAnArenaIsLongEnoughForAReplyToBorrowIt() {
    assertThat(Arena.sizeOf(Arena.MAX_LENGTH)).isLessThan(Slice.LARGE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          HSET k f $A                | HSET k f $B
          HSET k x y f $A            | HDEL k x
          HSET k x y $A v            | HSET k x longer $A w
          HSET k x y f $A            | HEXPIRE k 100 FIELDS 1 f; HSETEX k KEEPTTL FIELDS 1 f $B
          SADD k x $A                | SREM k x; SADD k $B
          ZADD k 1 $A                | ZADD k 0 x; ZADD k -1 $A; ZREM k $A; ZADD k 1 $B
          RPUSH k $A                 | LSET k 0 $B
          RPUSH k $A                 | LSET k 0 b; RPUSH k b; LPUSH k b
          RPUSH k x $A y             | LSET k 1 $B
          RPUSH k $A x y $B $B       | LPOP k; RPUSH k bbbb; LPUSH k $B
          RPUSH k $B $B $A           | RPOP k; RPUSH k $B
          RPUSH k x $A y             | LREM k 0 x; LINSERT k BEFORE $A b; LREM k 0 $A; LPUSH k $B
          RPUSH k $A $B x            | LMOVE k k LEFT RIGHT; LMOVE k k LEFT RIGHT
          XADD k 1 f $A              | XADD k 2 f $B; XDEL k 1; XADD k MAXLEN 1 3 f $B
          XADD k 1 $A v              | XADD k 2 $A w; XTRIM k MAXLEN 0; XADD k 3 $B v
          ARSET k 1 $A               | ARSET k 0 $B; ARSET k 1 $B; ARDEL k 0
          Q.PUT k $A ID j            | Q.UPDATE k j PAYLOAD $B
          Q.PUT k x ID j; Q.GET k; Q.DONE k j RESULT $A | Q.PUT k x ID j; Q.GET k; Q.DONE k j RESULT $B
          """)
  void aChangeLeavesTheOldBytesAlone(String setup, String change)
      throws ReflectiveOperationException {
    for (boolean isLoaded : List.of(false, true)) {
      run("FLUSHALL");
      run(setup);
      if (isLoaded) {
        restore();
      }
      List<Slice> views = viewsOfA();
      assertThat(views).isNotEmpty();
      BorrowedArrays borrowed = local.engine.shards().borrowedArrays();
      views.forEach(view -> borrowed.borrow(view.array(), true));

      run(change);

      assertThat(views)
          .allMatch(view -> view.toString().equals(A), "unchanged, loaded: " + isLoaded);
      views.forEach(view -> borrowed.giveBack(view.array()));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SET k $A",
        "APPEND k $A",
        "HSET k f $A",
        "SADD k $A",
        "ZADD k 1 $A",
        "RPUSH k $A",
        "XADD k 1 f $A",
        "XADD k 1 $A v",
        "XADD k 1 f v; XGROUP CREATE k $A 0",
        "XGROUP CREATE k g 0 MKSTREAM; XGROUP CREATECONSUMER k g $A",
        "ARSET k 0 $A",
        "Q.PUT k $A",
        "Q.CREATE k DEADLETTER $A",
        "Q.PUT k x ID j; Q.GET k; Q.DONE k j RESULT $A"
      })
  void theAccountHasTheArrayOnce(String commands) {
    int length = 600_000;
    int sizeClass = 606_208;
    run(commands.replace("$A", "a".repeat(length)));
    assertThat(Long.parseLong(client.send("MEMORY USAGE k").substring(1)))
        .isBetween(HeapSize.ofBytes(length), HeapSize.ofBytes(sizeClass) + 4096);
  }

  @ParameterizedTest
  @ValueSource(strings = {"HSET k $I $V", "SADD k $I$V", "ZADD k 1 $I$V"})
  void aPackedArrayEndsAtAMegabyte(String command) {
    for (int i = 0; i < 30; i++) {
      run(command.replace("$I", "f" + i).replace("$V", "v".repeat(50_000)));
      assertThat(client.send("OBJECT ENCODING k").equals("listpack")).isEqualTo(i <= 20);
    }
  }

  private void run(String commands) {
    for (String command : commands.split("; ", -1)) {
      assertThat(client.send(command.replace("$A", A).replace("$B", B))).doesNotStartWith("-");
    }
  }

  private void restore() {
    run("EVAL redis.call('RESTORE','k',0,redis.call('DUMP','k'),'REPLACE') 0");
  }

  private List<Slice> viewsOfA() throws ReflectiveOperationException {
    List<Object> open = new ArrayList<>();
    ShardInspector.forEachDatabase(local.engine.shards(), keys -> open.add(keys.records));
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    List<Slice> views = new ArrayList<>();
    while (!open.isEmpty()) {
      Object object = open.removeLast();
      if (object == null || !seen.add(object)) {
        continue;
      }
      if (object instanceof byte[] bytes && Slice.of(bytes).toString().contains(A)) {
        views.add(new Slice().wrap(bytes, Slice.of(bytes).toString().indexOf(A), A.length()));
      }
      open.addAll(referencesOf(object));
    }
    return views;
  }

  private static Collection<?> referencesOf(Object object) throws ReflectiveOperationException {
    if (object instanceof Object[] array) {
      return Arrays.asList(array);
    }
    if (object instanceof Collection<?> collection) {
      return collection;
    }
    List<Object> references = new ArrayList<>();
    for (Class<?> c = object.getClass();
        c.getName().startsWith("io.miniredis.");
        c = c.getSuperclass()) {
      for (Field field : c.getDeclaredFields()) {
        if (!field.getType().isPrimitive() && !Modifier.isStatic(field.getModifiers())) {
          field.setAccessible(true);
          references.add(field.get(object));
        }
      }
    }
    return references;
  }
}
