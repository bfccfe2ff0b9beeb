package io.miniredis.server.persistence;

import io.miniredis.server.testing.ExtremePayloads;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Files load again, whatever numbers RESTORE has put into a value. */
class ExtremeNumbersTest {
  @Test
  @Tag("slow")
  void queues() {
    ExtremePayloads.check(
        "Q.CREATE k DEADLETTER d DEDUP 5 BACKOFF 0; Q.MPUT k VALUES 2 a b; Q.PUT k c ID j; Q.GET k; Q.PUT k d DELAY 500; Q.REPEAT k r EVERY 900 p",
        "Q.MPUT k VALUES 2 e f; Q.EXTEND k 1; Q.FAIL k 1 RELEASE; Q.GET k COUNT 3 NOWAIT; Q.FAIL k 2 DEAD; Q.FAIL k j; Q.DONE k 1 RESULT r; Q.UPDATE k 3 DELAY 0; Q.RETRY d ALL; Q.GET k COUNT 9 LEASE 0 NOWAIT");
  }

  @Test
  @Tag("slow")
  void streams() {
    ExtremePayloads.check(
        "XADD k 1-1 f v; XADD k 2-1 f v; XADD k IDMP p m * f v; XGROUP CREATE k g 0; XREADGROUP GROUP g c COUNT 1 STREAMS k >",
        "XADD k * f v; XADD k IDMP p n * f v; XREADGROUP GROUP g c STREAMS k >; XREADGROUP GROUP g c STREAMS k 0; XAUTOCLAIM k g d 0 0; XNACK k g FAIL IDS 1 1-1; XDEL k 2-1; XTRIM k MAXLEN 1");
  }

  @Test
  void hashes() {
    ExtremePayloads.check(
        "HSET k a 1 b 2; HEXPIRE k 100000000 FIELDS 1 a",
        "HINCRBYFLOAT k a 1; HEXPIRE k 5 FIELDS 1 b; HSETEX k KEEPTTL FIELDS 1 a 3");
  }

  @Test
  void sets() {
    ExtremePayloads.check(
        "SADD k a b; SEXPIRE k 100000000 MEMBERS 1 a", "SEXPIRE k 5 MEMBERS 1 b; SMOVE k s a");
  }

  @Test
  void arrays() {
    ExtremePayloads.check(
        "ARINSERT k a 1; ARSET k 100 b", "ARINSERT k c d e; ARRING k 3 f g; ARDEL k 0");
  }
}
