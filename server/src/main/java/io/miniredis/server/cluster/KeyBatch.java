package io.miniredis.server.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.Call;
import io.miniredis.server.persistence.KeyDump;
import io.miniredis.server.value.table.PackedRecord;

/** Commands in RESP that copy or delete keys. Text has one character for each byte. */
final class KeyBatch {
  private final ReplyWriter out = new ReplyWriter();

  void delete(String name) {
    command(2, "DEL", name);
  }

  /** Adds the commands that make a key equal to argument 1 of a call, which may not exist. */
  void copy(String name, Call key) {
    delete(name);
    if (!key.has(1)) {
      return;
    }
    long expiry = key.expiry(1);
    command(5, "RESTORE", name, Long.toString(expiry == PackedRecord.NO_EXPIRY ? 0 : expiry));
    out.bulk(KeyDump.of(key, 1));
    out.bulk("ABSTTL");
    if (key.isProtected(1)) {
      command(4, "BLESS", "SET", name, "NO-EVICT");
    }
  }

  void loadLibrary(byte[] source) {
    command(4, "FUNCTION", "LOAD", "REPLACE");
    out.bulk(source);
  }

  private void command(int argc, String... firstWords) {
    out.array(argc);
    for (String word : firstWords) {
      out.bulk(word.getBytes(ISO_8859_1));
    }
  }

  long size() {
    return out.size();
  }

  byte[] toBytes() {
    return out.toBytes();
  }
}
