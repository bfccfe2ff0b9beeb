package io.miniredis.search.command;

import static io.miniredis.server.engine.spec.KeySpec.Use.ACCESS;
import static io.miniredis.server.engine.spec.KeySpec.readOnly;

import io.miniredis.search.argument.Utf8;
import io.miniredis.search.expression.Values;
import io.miniredis.search.index.Indexes;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.Map;

/**
 * FT.GET and FT.MGET, which clients of version 1 of search send in place of HGETALL. A document is
 * an array of its fields and values, without those for its language, score and payload; a JSON
 * document has the one field {@code $}. A key that the index does not have is nil.
 *
 * <p>Checked in this order: that the index exists, that the user may read all its prefixes.
 */
final class FtGet {
  private FtGet() {}

  static final CommandSpec FT_GET =
      SearchCommands.reading("FT.GET", 3, "index_name key")
          .keys(readOnly(2, ACCESS))
          .acl(AclCategory.SEARCH, AclCategory.READ)
          .deprecated("2.0.0", "HGETALL")
          .docs("1.0.0", "O(N) for N fields", "Returns a document.");

  static void get(Call call) {
    reply(call, index(call), 2);
  }

  static final CommandSpec FT_MGET =
      SearchCommands.reading("FT.MGET", -3, "index_name key [key ...]")
          .keys(readOnly(2, ACCESS).range(-1, 1, 0))
          .acl(AclCategory.SEARCH, AclCategory.READ)
          .deprecated("2.0.0", "HGETALL")
          .docs("1.0.0", "O(N) for N fields of all documents", "Returns several documents.");

  static void mget(Call call) {
    SearchIndex index = index(call);
    call.reply().array(call.argc() - 2);
    for (int key = 2; key < call.argc(); key++) {
      reply(call, index, key);
    }
  }

  private static SearchIndex index(Call call) {
    SearchIndex index = Indexes.of(call).find(call, SearchCommands.text(call, 1));
    index.prepare();
    return index;
  }

  private static void reply(Call call, SearchIndex index, int key) {
    Map<String, Object> fields = index.fieldsOf(call.arg(key), call.now());
    if (fields == null) {
      call.reply().nil();
      return;
    }
    call.reply().array(2L * fields.size());
    fields.forEach((name, value) -> {
      call.reply().bulk(Utf8.encode(name));
      call.reply().bulk(Values.bytes(value));
    });
  }
}
