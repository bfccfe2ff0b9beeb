package io.miniredis.it.fuzzers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * A snapshot, an append-only file, or else payloads of RESTORE: one alone, or several after the
 * names of their keys, as linked queues need. What the server accepts must work with the {@link
 * Uses} of its type, and survive a snapshot. The seeds have no checksums.
 */
final class DataTarget extends ServerTarget {

  private static final String NO_CHECKSUM = "\0".repeat(Long.BYTES);
  private static final String SEPARATOR = "\n--\n";
  private static final int MAX_SEED_BYTES = 2000;

  /** The time at which each input is loaded, so that the leases in a finding never grow old. */
  private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

  private final Path file;

  DataTarget() {
    this(temporaryFile());
  }

  /** The server loads the file at each reset. */
  private DataTarget(Path file) {
    super(MiniRedis.builder().clock(InstantSource.fixed(START)).load(file));
    this.file = file;
  }

  private static Path temporaryFile() {
    try {
      return Files.createTempFile("mini-redis-fuzzer", ".data");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  boolean isText() {
    return false;
  }

  @Override
  List<String> seeds() throws IOException {
    List<String> seeds = queues();
    for (Path payloads : files(FIXTURES, "payloads.redis")) {
      commands(read(payloads)).stream()
          .filter(words -> words.get(0).equals("RESTORE"))
          .map(words -> cutChecksum(words.get(3)))
          .filter(payload -> payload.length() < MAX_SEED_BYTES)
          .forEach(seeds::add);
    }
    for (String paragraph : paragraphs("commands.txt")) {
      StringBuilder log = new StringBuilder();
      commands(paragraph)
          .forEach(words -> log.append(TestClient.encode(words.toArray(String[]::new))));
      seeds.add(log.toString());
    }
    for (Path directory : List.of(FIXTURES, Path.of("../../server/src/test/resources"))) {
      files(directory, ".rdb").forEach(each -> seeds.add(cutChecksum(read(each))));
    }
    return seeds.stream().distinct().toList();
  }

  /** What each scenario of the queue leaves: its payloads, and its append-only file. */
  private static List<String> queues() throws IOException {
    List<String> seeds = new ArrayList<>();
    Path directory = Files.createTempDirectory("mini-redis-fuzzer");
    try (CommandsTarget source =
        new CommandsTarget(
            MiniRedis.builder()
                .clock(InstantSource.fixed(START))
                .config("dir", directory.toString())
                .config("appendonly", "yes")
                .config("appendfsync", "always"))) {
      Path log = files(directory, ".incr.aof").get(0);
      for (String scenario : paragraphs("queues.txt")) {
        source.require("FLUSHALL");
        source.server.clock().set(START);
        int logged = read(log).length();
        Scenario.play(source, commands(scenario));
        StringBuilder payloads = new StringBuilder();
        for (String key : source.keys(0)) {
          byte[] payload = source.server.execute("DUMP", key).bytes();
          payloads.append(named(key, cutChecksum(new String(payload, ISO_8859_1))));
        }
        seeds.add(payloads.toString());
        seeds.add(read(log).substring(logged).replaceAll("(?m)^#.*\r\n", "")); // no checksums
      }
    } finally {
      try (Stream<Path> all = Files.walk(directory)) {
        for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(each);
        }
      }
    }
    return seeds;
  }

  private static String named(String key, String payload) {
    return SEPARATOR + key + SEPARATOR + payload;
  }

  private static String cutChecksum(String bytes) {
    return bytes.substring(0, bytes.length() - Long.BYTES);
  }

  @Override
  void run(String input) throws IOException {
    if (!load(input)) {
      return;
    }
    reload();
    Random random = new Random(input.hashCode());
    List<List<String>> uses = new ArrayList<>();
    for (String key : keys(0)) {
      String type = server.execute("TYPE".getBytes(ISO_8859_1), key.getBytes(ISO_8859_1)).text();
      uses.addAll(Uses.of(key, type, random));
    }
    Scenario.play(this, uses);
    server.clock().advance(Duration.ofHours(1)); // for the timers of values
    reload();
  }

  /** Replaces the data, and returns whether the server has accepted the input. */
  boolean load(String input) throws IOException {
    boolean isSnapshot = input.startsWith("REDIS") || input.startsWith("VALKEY");
    boolean isLog = input.startsWith("*");
    Files.writeString(file, isSnapshot ? input + NO_CHECKSUM : isLog ? input : "", ISO_8859_1);
    server.clock().set(START);
    try {
      server.reset();
    } catch (UncheckedIOException refused) {
      return false;
    }
    return isSnapshot || isLog || restore(input);
  }

  /** Returns whether the server has accepted any of the payloads. */
  private boolean restore(String input) {
    String[] parts = (input.startsWith(SEPARATOR) ? input : named("k", input)).split(SEPARATOR, -1);
    List<List<String>> commands = new ArrayList<>();
    for (int i = 1; i + 1 < parts.length; i += 2) {
      commands.add(List.of("RESTORE", parts[i], "0", parts[i + 1] + NO_CHECKSUM, "REPLACE"));
    }
    return send(commands).subList(0, commands.size()).contains("+OK");
  }

  @Override
  public void close() throws IOException {
    super.close();
    Files.delete(file);
  }
}
