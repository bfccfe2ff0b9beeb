package io.miniredis.server.command.server;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.keyspace.Databases;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.hash.HashValue;
import io.miniredis.server.value.table.RecordTable;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** DEBUG HTSTATS and HTSTATS-KEY: statistics of hash tables. */
final class DebugHashTables {

  private static final CommandError NO_DATABASE = CommandError.of("ERR Out of range database");
  private static final CommandError NO_TABLE =
      CommandError.of(
          "ERR The value stored at the specified key is not represented using an hash table");

  private DebugHashTables() {}

  static List<DebugSubcommand> all() {
    return List.of(
        new DebugSubcommand("HTSTATS", 1, 2, DebugHashTables::ofDatabase),
        new DebugSubcommand("HTSTATS-KEY", 1, 2, DebugHashTables::ofKey));
  }

  private static void ofDatabase(Call call) {
    Databases databases = call.databases();
    long number = call.longArg(2);
    if (number < 0 || number >= databases.count()) {
      throw NO_DATABASE;
    }
    int db = (int) number;
    StringBuilder text = new StringBuilder("[Dictionary HT]\n");
    describe(text, databases.slots(db), databases.size(db));
    text.append("[Expires HT]\n");
    describe(
        text,
        databases.expiring(db),
        databases.expiring(db)); // the index has as many slots as entries
    reply(call, text);
  }

  private static void ofKey(Call call) {
    if (!call.has(2)) {
      throw CommandError.NO_SUCH_KEY;
    }
    Value value = call.peek(2);
    RecordTable table = value == null ? null : value.elementTable();
    StringBuilder text = new StringBuilder();
    if (table != null) {
      describe(text, table.slotCount(), table.size());
    } else if (value instanceof HashValue hash && !hash.isListpack()) {
      describe(text, hash.size(), hash.size());
    } else {
      throw NO_TABLE;
    }
    reply(call, text);
  }

  private static void describe(StringBuilder text, long slots, long elements) {
    if (elements > 0) {
      text.append("Hash table 0 stats (main hash table):\n table size: ")
          .append(slots)
          .append("\n number of elements: ")
          .append(elements)
          .append('\n');
    }
  }

  private static void reply(Call call, StringBuilder text) {
    byte[] bytes = text.toString().getBytes(StandardCharsets.US_ASCII);
    call.reply().verbatim("txt", bytes, 0, bytes.length);
  }
}
