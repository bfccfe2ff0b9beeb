package io.miniredis.server.command.server;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.keyspace.Databases;

/** INFO keyspace: the number of keys of each database that has any. */
final class InfoKeyspace {
  private InfoKeyspace() {}

  static void write(InfoText text, Call call) {
    Databases databases = call.databases();
    text.section("Keyspace");
    for (int db = 0, used = databases.used(); db < used; db++) {
      long keys = databases.size(db);
      if (keys > 0) {
        text.put(
            "db" + db,
            "keys="
                + keys
                + ",expires="
                + databases.expiring(db)
                + ",avg_ttl="
                + databases.meanTimeToLive(db, call.now())
                + ",subexpiry="
                + databases.elementsExpiring(db));
      }
    }
  }
}
