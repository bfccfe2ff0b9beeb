package io.miniredis.server.testserver.journal;

import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.value.bytes.Slice;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A command in the journal.
 *
 * @param runId of the server that got it
 * @param words the name and the arguments, one byte per character; masked and shortened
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

  private static final int MAX_WORD_BYTES = 4096;
  private static final int MAX_BYTES = 64 * 1024;
  private static final int OVERHEAD_PER_WORD = 48;
  private static final int OVERHEAD = 160;

  /** Copies a command, without the arguments at secret indexes. */
  static RecordedCommand of(
      String runId,
      Session session,
      Origin origin,
      Arguments args,
      int nameWords,
      boolean handshake,
      IntPredicate secret) {
    List<String> words = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < args.argc(); i++) {
      if (bytes > MAX_BYTES) {
        words.add("... (" + (args.argc() - i) + " more arguments)");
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
        nameWords,
        handshake,
        null);
  }

  private static String shortened(Slice word) {
    int kept = Math.min(word.length(), MAX_WORD_BYTES);
    String text = new String(word.array(), word.offset(), kept, StandardCharsets.ISO_8859_1);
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
        nameWords,
        handshake && !failed,
        text);
  }

  long heapBytes() {
    long bytes = OVERHEAD + clientName.length() + (reply == null ? 0 : 2L * reply.length());
    for (String word : words) {
      bytes += OVERHEAD_PER_WORD + word.length();
    }
    return bytes;
  }
}
