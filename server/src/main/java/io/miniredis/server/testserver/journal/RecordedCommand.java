package io.miniredis.server.testserver.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyFinder;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A command in the journal.
 *
 * @param runId of the server that got it
 * @param words the name and the arguments, one byte per character; masked and shortened
 * @param keptWords the number of words, without a last one that stands for the omitted arguments
 * @param keyIndexes the positions of the keys among the words, up to the first omitted key
 * @param nameWords 2 for a subcommand, else 1
 * @param handshake whether it has set up the connection, and nothing went wrong
 * @param reply as {@link ReplySummary} writes it; null if there is none yet
 */
public record RecordedCommand(
    String runId,
    long clientId,
    String clientName,
    int database,
    Origin origin,
    List<String> words,
    int keptWords,
    List<Integer> keyIndexes,
    int nameWords,
    boolean handshake,
    @Nullable String reply) {

  /** The way in which a command has reached the server. */
  public enum Origin {
    CLIENT,
    TRANSACTION,
    SCRIPT
  }

  /** Stands for a password. */
  public static final String REDACTED = "(redacted)";

  private static final int MAX_SHOWN_CHARS = 160;
  private static final int MAX_WORD_BYTES = 4096;
  private static final int MAX_BYTES = 64 * 1024;
  private static final int OVERHEAD_PER_WORD = 48;
  private static final int OVERHEAD_PER_KEY = 20;
  private static final int OVERHEAD = 160;

  /** Copies a command, without the arguments at secret indexes. */
  static RecordedCommand of(
      String runId,
      Session session,
      Origin origin,
      Arguments args,
      @Nullable CommandSpec spec,
      boolean handshake,
      IntPredicate secret) {
    List<String> words = new ArrayList<>();
    long bytes = 0;
    int kept = args.argc();
    for (int i = 0; i < args.argc(); i++) {
      if (bytes > MAX_BYTES) {
        words.add("... (" + (args.argc() - i) + " more arguments)");
        kept = i;
        break;
      }
      words.add(secret.test(i) ? REDACTED : shortened(args.arg(i)));
      bytes += OVERHEAD_PER_WORD + words.get(i).length();
    }
    return new RecordedCommand(
        runId,
        session.id(),
        session.name(),
        session.database(),
        origin,
        List.copyOf(words),
        kept,
        keyIndexes(spec, args, kept),
        spec != null && spec.isSubcommand() ? 2 : 1,
        handshake,
        null);
  }

  private static List<Integer> keyIndexes(@Nullable CommandSpec spec, Arguments args, int kept) {
    if (spec == null || !spec.hasKeys()) {
      return List.of();
    }
    KeyFinder keys = new KeyFinder();
    keys.find(spec, args);
    return IntStream.range(0, keys.count())
        .mapToObj(i -> Math.min(keys.index(i), kept))
        .distinct()
        .toList();
  }

  /** Whether the journal lacks the end of the word at an index, or all of it. */
  public boolean isCut(int index) {
    return index < keptWords
        ? words.get(index).length() > MAX_WORD_BYTES
        : keptWords < words.size();
  }

  /** The beginning of a word that {@linkplain #isCut is cut}. */
  public String keptPart(int index) {
    return index < keptWords ? words.get(index).substring(0, MAX_WORD_BYTES) : "";
  }

  private static String shortened(Slice word) {
    int kept = Math.min(word.length(), MAX_WORD_BYTES);
    String text = new String(word.array(), word.offset(), kept, ISO_8859_1);
    return kept == word.length() ? text : text + "... (" + (word.length() - kept) + " more bytes)";
  }

  RecordedCommand withReply(@Nullable String text, boolean failed) {
    return new RecordedCommand(
        runId,
        clientId,
        clientName,
        database,
        origin,
        words,
        keptWords,
        keyIndexes,
        nameWords,
        handshake && !failed,
        text);
  }

  long heapBytes() {
    long bytes = OVERHEAD + clientName.length() + (reply == null ? 0 : 2L * reply.length());
    for (String word : words) {
      bytes += OVERHEAD_PER_WORD + word.length();
    }
    return bytes + (long) OVERHEAD_PER_KEY * keyIndexes.size();
  }

  public String command() {
    return String.join(" ", texts(0, nameWords)).toUpperCase(Locale.ROOT);
  }

  public List<String> arguments() {
    return texts(nameWords, words.size());
  }

  private List<String> texts(int from, int to) {
    return words.subList(from, to).stream()
        .map(word -> new String(word.getBytes(ISO_8859_1), UTF_8))
        .toList();
  }

  /** One short line: {@code [shop] GET price:7 -> "120"}. */
  @Override
  public String toString() {
    String shown =
        shownWords().stream()
            .map(word -> ReplySummary.word(word.getBytes(ISO_8859_1)))
            .collect(joining(" "));
    return "["
        + (clientName().isEmpty() ? "client " + clientId() : clientName())
        + (database() == 0 ? "" : ", db " + database())
        + (origin == Origin.SCRIPT ? ", script" : origin == Origin.TRANSACTION ? ", multi" : "")
        + "] "
        + shown
        + " -> "
        + (reply == null ? "(no reply)" : abbreviate(reply));
  }

  /** The words of {@link #toString}, which end in three dots if the command is long. */
  List<String> shownWords() {
    List<String> shown = new ArrayList<>();
    int room = MAX_SHOWN_CHARS;
    for (String word : words) {
      if (word.length() > room) {
        shown.add(word.substring(0, Math.max(0, room)) + "...");
        break;
      }
      shown.add(word);
      room -= word.length() + 1;
    }
    return shown;
  }

  /** Cuts a text to the length that a report shows. */
  public static String abbreviate(String text) {
    return text.length() <= MAX_SHOWN_CHARS ? text : text.substring(0, MAX_SHOWN_CHARS) + "...";
  }
}
