package io.miniredis.spring.queue;

import io.miniredis.testkit.DatabaseServer;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** No build runs this, since Debian has no MySQL: {@code bin/test OutboxOnMySql} does. */
@Tag("external")
class OutboxOnMySql extends OutboxContract {
  private static DatabaseServer database;

  @BeforeAll
  static void startDatabase() {
    database = DatabaseServer.mysql();
  }

  @AfterAll
  static void stopDatabase() throws IOException {
    if (database != null) {
      database.close();
    }
  }

  @Override
  String url() {
    return database.url();
  }
}
