package io.miniredis.standalone;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Uses a temporary server as clients do, while its JVM records the start-up cache of {@code
 * bin/mini-redis}. The cache holds the loaded classes, and from JDK 25 on the compiler's profiles.
 * Code with a profile is compiled early, and a branch in the profile does not make the JVM discard
 * that code later.
 */
public final class TrainingRun {
  private static final int LIMIT_SECONDS = 60;
  private static final int PIPELINE = 100;
  private static final int IDLE_CLIENTS = 500;
  private static final String VALUE = "v".repeat(100);

  private final int port;
  private final int rounds;
  private int lastJob; // its id

  TrainingRun(int port, int rounds) {
    this.port = port;
    this.rounds = rounds;
  }

  /**
   * Trains a server of this machine, and leaves data and files there. Ends after a minute at most.
   *
   * @param args the port, and the number of rounds: the optimizing compiler needs 5,000 calls
   */
  public static void main(String[] args) throws IOException {
    CompletableFuture.delayedExecutor(LIMIT_SECONDS, TimeUnit.SECONDS)
        .execute(() -> System.exit(0));
    new TrainingRun(Integer.parseInt(args[0]), Integer.parseInt(args[1])).run();
  }

  void run() throws IOException {
    try (TrainingClient client = new TrainingClient(port)) {
      rareCommands(client);
      ApplicationTraining applications = new ApplicationTraining(client, port);
      applications.run(rounds / 14);
      everydayCommands(client, rounds / 14);
      slowSubscriber(client);
      idleClients();
      persistence(client);
      applications.run(rounds / 3);
      everydayCommands(client, rounds / 2); // the profiles that count most come last
    }
  }

  private void everydayCommands(TrainingClient client, int times) throws IOException {
    try (TrainingClient subscriber = new TrainingClient(port);
        TrainingClient worker = new TrainingClient(port)) {
      subscriber.run("HELLO 3", "CLIENT TRACKING ON", "SUBSCRIBE news");
      for (int i = 0; i < times; i++) {
        worker.send(List.of("Q.GET jobs")); // waits by the time of the put
        shortConnection(i);
        subscriber.run("GET tracked");
        client.run("SET tracked " + i, "PUBLISH news " + VALUE, "PUBLISH nobody hello");
        subscriber.receive();
        subscriber.receive();
        client.pipeline(List.of("PING", "GET key:" + i));
        client.inline("PING", i % 8 == 0 ? 16 : 1);
        List<String> strings = strings(i);
        client.pipeline(strings);
        client.run(strings.get(i % strings.size()));
        client.run("Q.PUT jobs " + VALUE);
        worker.receive();
        worker.run("Q.DONE jobs " + ++lastJob);
        if (i % 10 == 0) {
          client.run("INFO");
          client.pipeline(writes(i));
          client.pipeline(collections(i));
        }
      }
    }
  }

  /** Sends a command or none, reads the reply or not, and closes or resets. */
  private void shortConnection(int i) throws IOException {
    try (TrainingClient client = new TrainingClient(port)) {
      if (i % 2 == 0) {
        client.resetOnClose();
      }
      switch (i % 5) {
        case 0 -> {}
        case 1 -> client.send(List.of("PING"));
        default -> client.run("PING");
      }
    }
  }

  /** Opens many connections, and closes them at once. */
  private void idleClients() throws IOException {
    for (int i = 0; i < rounds; i += IDLE_CLIENTS) {
      List<TrainingClient> clients = new ArrayList<>();
      while (clients.size() < Math.min(rounds, IDLE_CLIENTS)) {
        clients.add(new TrainingClient(port));
        clients.getLast().run("PING");
      }
      for (TrainingClient client : clients) {
        client.resetOnClose();
        client.close();
      }
    }
  }

  private static List<String> strings(int i) {
    return List.of(
        "SET key:" + i + " value",
        "GET key:" + i / 2,
        "GET missing",
        "SET session:" + i + " value EX 100",
        "EXPIRE session:" + i + " 200",
        "DEL session:" + i / 2,
        "INCR counter:" + i % 100);
  }

  private static List<String> collections(int i) {
    String element = " element:" + i % 1000;
    return List.of(
        "HSET hash:" + i % 7 + element + " value",
        "HGET hash:" + i % 7 + element,
        "LPUSH list job",
        "RPOP list",
        "SADD set" + element,
        "ZADD zset " + i + element);
  }

  private static List<String> writes(int batch) {
    List<String> commands = new ArrayList<>();
    for (int i = 0; i < PIPELINE; i++) {
      commands.add("SET many:" + (batch * PIPELINE + i) % 100_000 + " " + VALUE);
    }
    return commands;
  }

  /** Writes during snapshots, and to the append-only file. */
  private void persistence(TrainingClient client) throws IOException {
    for (String job :
        List.of(
            "BGSAVE SCHEDULE",
            "CONFIG SET appendonly yes",
            "BGREWRITEAOF",
            "CONFIG SET appendonly no")) {
      client.run(job);
      for (int i = 0; i < rounds / 10; i++) {
        client.pipeline(writes(i));
      }
    }
  }

  /** Publishes until a subscriber that reads nothing is disconnected. */
  private void slowSubscriber(TrainingClient client) throws IOException {
    try (TrainingClient subscriber = new TrainingClient(port)) {
      subscriber.run("SUBSCRIBE large");
      List<String> messages = Collections.nCopies(PIPELINE, "PUBLISH large " + VALUE.repeat(100));
      for (int i = 0; i < 50; i++) { // megabytes, more than client-output-buffer-limit
        client.pipeline(messages);
      }
    }
  }

  /** Runs commands once, for their classes. */
  private static void rareCommands(TrainingClient client) throws IOException {
    client.run(
        "CLIENT SETINFO LIB-NAME training",
        "CLIENT LIST",
        "COMMAND COUNT",
        "CONFIG GET *",
        "INFO everything",
        "RPUSH list a b c",
        "LRANGE list 0 -1",
        "HSET hash a b",
        "HGETALL hash",
        "SADD set a b c",
        "SMEMBERS set",
        "ZADD zset 1 a 2.5 b",
        "ZRANGE zset 0 -1 WITHSCORES",
        "XADD stream MAXLEN 10 * a b",
        "XRANGE stream - +",
        "SCAN 0",
        "MULTI",
        "SET key value",
        "EXEC",
        "EVAL return(redis.call('GET',KEYS[1])) 1 key",
        "NOSUCHCOMMAND",
        "SAVE");
  }
}
