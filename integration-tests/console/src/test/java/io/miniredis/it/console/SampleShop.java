package io.miniredis.it.console;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Stream;

/** The data and the traffic of a small shop, for the screenshots. */
final class SampleShop {
  private static final List<String> NAMES =
      List.of("anna", "ben", "chloe", "david", "elif", "farid", "greta");
  private static final List<String> GOODS =
      List.of(
          "Espresso beans",
          "Filter coffee",
          "Coffee grinder",
          "Green tea",
          "Milk jug",
          "Travel mug");

  private final MiniRedis server;
  private final Random random = new Random(7);

  SampleShop(MiniRedis server) {
    this.server = server;
    addKeys();
    addQueues();
  }

  private void run(Object... words) {
    server.execute(Stream.of(words).map(String::valueOf).toArray(String[]::new));
  }

  private void addKeys() {
    run(
        "FT.CREATE",
        "products",
        "PREFIX",
        1,
        "product:",
        "SCHEMA",
        "name",
        "TEXT",
        "price",
        "NUMERIC",
        "origin",
        "TAG");
    for (int i = 0; i < 240; i++) {
      String name = NAMES.get(i % NAMES.size());
      run("SET", "session:" + Long.toHexString(random.nextLong()), name.repeat(40), "EX", 1800);
      run(
          "HSET",
          "product:" + (100 + i / 5),
          "name",
          GOODS.get(i % GOODS.size()),
          "price",
          5 + random.nextInt(60),
          "origin",
          List.of("Kenya", "Peru", "Japan").get(i % 3));
      run(
          "HSET",
          "cart:" + (1000 + i / 3),
          "product:" + (100 + random.nextInt(48)),
          1 + random.nextInt(4));
      run("SET", "cache:page:" + i / 2, "<html>".repeat(20 + random.nextInt(200)));
      run("ZADD", "bestsellers", random.nextInt(900), "product:" + (100 + i / 5));
      run("SADD", "newsletter", name + i + "@example.org");
      run(
          "TS.ADD",
          "metrics:revenue",
          1_772_352_000_000L + i * 60_000L,
          Math.round(900 + 2 * i + 200 * Math.sin(i / 19.0) + random.nextInt(70)));
    }
    for (int i = 0; i < 12; i++) {
      run(
          "JSON.SET",
          "order:" + (7001 + i),
          "$",
          """
          {"customer":"%s@example.org","paid":true,"total":42.5,"items":[{"name":"Espresso beans","count":2},
          {"name":"Milk jug","count":1}],"address":{"city":"Lisbon","zip":"1100-148"}}\
          """
              .formatted(NAMES.get(i % 7)));
      run(
          "XADD",
          "events",
          "*",
          "type",
          i % 3 == 0 ? "order.paid" : "cart.changed",
          "user",
          NAMES.get(i % 7));
    }
    run("XGROUP", "CREATE", "events", "billing", 0);
    run("XREADGROUP", "GROUP", "billing", "worker-1", "COUNT", 3, "STREAMS", "events", ">");
  }

  private void addQueues() {
    for (int i = 0; i < 150; i++) {
      run(
          "Q.PUT",
          "emails",
          String.format(
              Locale.ROOT, "{\"to\":\"%s@example.org\",\"order\":%d}", NAMES.get(i % 7), 7001 + i),
          "DELAY",
          i < 130 ? 0 : 3_600_000);
      run(
          "Q.PUT",
          i % 4 == 0 ? "invoices" : "thumbnails",
          "order:" + (7001 + i),
          "GROUP",
          NAMES.get(i % 7));
    }
    for (int id = 1; id <= 33; id++) {
      run("Q.GET", "emails", "LEASE", 600_000, "CONSUMER", "mailer-" + (1 + id % 2), "NOWAIT");
      if (id <= 7) {
        run(
            "Q.FAIL",
            "emails",
            id,
            "DEAD",
            "ERROR",
            id % 3 == 0
                ? "550 mailbox is full"
                : "SocketTimeoutException: smtp.example.org\n\tat shop.mail.SmtpClient.send(SmtpClient.java:88)\n\tat shop.mail.Mailer.handle(Mailer.java:41)");
      } else if (id <= 30) {
        run("Q.DONE", "emails", id);
      } else {
        run("Q.PROGRESS", "emails", id, 40, "MESSAGE", "rendering");
      }
    }
    run("Q.REPEAT", "emails", "digest", "CRON", "0 0 7 * * MON", "weekly");
    run("Q.PAUSE", "invoices");
    run("Q.GET", "thumbnails", "COUNT", 2, "LEASE", 600_000, "CONSUMER", "resizer-1", "NOWAIT");
    run("Q.FAIL", "thumbnails", 1, "DELAY", 3_600_000, "ERROR", "IOException: truncated image");
    run("Q.PAUSE", "thumbnails", "GROUP", NAMES.get(4), "FOR", 1_800_000);
  }

  /** Sends about a tenth of a second's traffic. */
  void serveCustomers(TestClient client, int step) {
    for (int i = 0; i < 12 + 6 * Math.sin(step / 17.0) + random.nextInt(4); i++) {
      client.pipeline(
          "HGETALL cart:" + (1000 + random.nextInt(90)),
          "GET cache:page:" + random.nextInt(140),
          "ZINCRBY bestsellers 1 product:" + (100 + random.nextInt(48)));
    }
    client.call(
        "SET", "session:" + Long.toHexString(random.nextLong()), "guest".repeat(40), "EX", 1800);
    if (random.nextInt(3) > 0) {
      client.call("Q.PUT", "emails", "{\"to\":\"guest@example.org\"}");
    }
    if (random.nextInt(3) > 0
        && client.call("Q.GET", "emails", "CONSUMER", "mailer-1", "NOWAIT")
            instanceof List<?> jobs) {
      client.call("Q.DONE", "emails", ((List<?>) jobs.get(0)).get(1));
    }
  }
}
