package io.miniredis.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.Reply;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Finds everyday tips by their meaning, with FT.SEARCH on a server in this program.
 *
 * <p>The 200 tips and the questions were written for this example. Their embeddings were computed
 * beforehand by {@code examples/embeddings/Embed.java}, with the quantized model all-MiniLM-L6-v2,
 * and rounded to a byte for each component. The model is not shipped, so the questions are fixed;
 * an application embeds a question when it arrives.
 */
final class SemanticSearchExample implements Example {
  private static final int DIMENSIONS = 384;
  private static final String ANY_TOPIC = "any";

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Sentence(String topic, String text, byte[] embedding) {}

  @Override
  public void run(PrintStream out, Arguments arguments) throws IOException {
    try (MiniRedis server =
        MiniRedis.builder().port(arguments.port(0)).config("save", "").start()) {
      List<Sentence> tips = load("tips");
      index(server, tips);
      out.println(tips.size() + " tips are indexed");
      for (Sentence question : load("questions")) {
        out.printf(Locale.ROOT, "%n%s (topic: %s)%n", question.text(), question.topic());
        search(server, question).forEach(tip -> out.println("  " + tip));
      }
    }
  }

  private static void index(MiniRedis server, List<Sentence> tips) {
    String schema =
        "topic TAG embedding VECTOR HNSW 6 TYPE FLOAT32 DISTANCE_METRIC COSINE DIM " + DIMENSIONS;
    server.execute(("FT.CREATE tips ON HASH PREFIX 1 tip: SCHEMA " + schema).split(" "));
    for (int i = 0; i < tips.size(); i++) {
      Sentence tip = tips.get(i);
      server.execute("HSET", "tip:" + i, "topic", tip.topic(), "text", tip.text());
      server.execute(words("HSET", "tip:" + i, "embedding", tip.embedding()));
    }
  }

  /** Returns the three tips of the question's topic that are nearest to it. */
  private static List<String> search(MiniRedis server, Sentence question) {
    String filter =
        question.topic().equals(ANY_TOPIC) ? "*" : "(@topic:{" + question.topic() + "})";
    String query = filter + "=>[KNN 3 @embedding $question AS distance]";
    byte[][] command =
        words(
            "FT.SEARCH",
            "tips",
            query,
            "PARAMS",
            2,
            "question",
            question.embedding(),
            "SORTBY",
            "distance",
            "RETURN",
            1,
            "text",
            "DIALECT",
            2);
    // The reply is the number of hits, then the key and the fields of each.
    List<Reply> reply = server.execute(command).list();
    List<String> tips = new ArrayList<>();
    for (int i = 2; i < reply.size(); i += 2) {
      tips.add(Objects.requireNonNull(reply.get(i).list().getLast().text()));
    }
    return tips;
  }

  private static byte[][] words(Object... words) {
    return Stream.of(words)
        .map(word -> word instanceof byte[] bytes ? bytes : word.toString().getBytes(UTF_8))
        .toArray(byte[][]::new);
  }

  /** Reads sentences, and widens their embeddings to the little-endian floats of FLOAT32. */
  private static List<Sentence> load(String name) throws IOException {
    ByteBuffer components = ByteBuffer.wrap(resource(name + ".int8"));
    List<Sentence> sentences = new ArrayList<>();
    for (String line : new String(resource(name + ".tsv"), UTF_8).lines().toList()) {
      byte[] embedding = new byte[DIMENSIONS * Float.BYTES];
      ByteBuffer floats = ByteBuffer.wrap(embedding).order(ByteOrder.LITTLE_ENDIAN);
      while (floats.hasRemaining()) {
        floats.putFloat(components.get());
      }
      String[] columns = line.split("\t", 2);
      sentences.add(new Sentence(columns[0], columns[1], embedding));
    }
    return sentences;
  }

  private static byte[] resource(String name) throws IOException {
    try (InputStream in = SemanticSearchExample.class.getResourceAsStream(name)) {
      return Objects.requireNonNull(in, name).readAllBytes();
    }
  }
}
