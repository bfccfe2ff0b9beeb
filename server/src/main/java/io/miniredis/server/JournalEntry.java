package io.miniredis.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.miniredis.server.testserver.journal.RecordedCommand;
import io.miniredis.server.testserver.journal.ReplySummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A command in a {@link Journal}, as it was when the journal was read. Immutable. */
public final class JournalEntry {
  private static final int MAX_SHOWN_CHARS = 160;

  private final RecordedCommand recorded;

  JournalEntry(RecordedCommand recorded) {
    this.recorded = recorded;
  }

  /** The name in upper case, with its subcommand: {@code GET}, {@code CONFIG SET}. */
  public String command() {
    return String.join(" ", texts(0, recorded.nameWords())).toUpperCase(Locale.ROOT);
  }

  /**
   * The arguments after the name, read as UTF-8. A password is {@code (redacted)}. An argument is
   * cut after 4 KiB, and the list after about 64 KiB.
   */
  public List<String> arguments() {
    return texts(recorded.nameWords(), recorded.words().size());
  }

  private List<String> texts(int from, int to) {
    return recorded.words().subList(from, to).stream()
        .map(word -> new String(word.getBytes(ISO_8859_1), UTF_8))
        .toList();
  }

  /**
   * The reply as one line: {@code OK}, {@code 3}, {@code "text"}, {@code (nil)}, {@code ["a",
   * "b"]}, {@code (error) ERR syntax error}. It is cut after 4 KiB. A command between MULTI and
   * EXEC has {@code QUEUED} until it runs.
   *
   * @return null while the command is blocked or held back, and if it never got a reply
   */
  public @Nullable String reply() {
    return recorded.reply();
  }

  /** Whether the reply is an error. */
  public boolean isError() {
    String reply = reply();
    return reply != null && reply.startsWith(ReplySummary.ERROR);
  }

  /** The name that the client had then (CLIENT SETNAME); empty if it had none. */
  public String clientName() {
    return recorded.clientName();
  }

  /** The number of the connection (CLIENT ID). */
  public long clientId() {
    return recorded.clientId();
  }

  /** The selected database, counted from 0. */
  public int database() {
    return recorded.database();
  }

  /** Whether the client sent the command between MULTI and EXEC. */
  public boolean inTransaction() {
    return recorded.origin() == RecordedCommand.Origin.TRANSACTION;
  }

  /** Whether a script or function of the client called the command. */
  public boolean inScript() {
    return recorded.origin() == RecordedCommand.Origin.SCRIPT;
  }

  RecordedCommand recorded() {
    return recorded;
  }

  /** Entries are equal if the same client sent the same command, and got the same reply. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof JournalEntry entry && recorded.equals(entry.recorded);
  }

  @Override
  public int hashCode() {
    return recorded.hashCode();
  }

  /** One short line: {@code [shop] GET price:7 -> "120"}. */
  @Override
  public String toString() {
    String words =
        shownWords().stream()
            .map(word -> ReplySummary.word(word.getBytes(ISO_8859_1)))
            .collect(joining(" "));
    String reply = reply();
    return "["
        + (clientName().isEmpty() ? "client " + clientId() : clientName())
        + (database() == 0 ? "" : ", db " + database())
        + (inScript() ? ", script" : inTransaction() ? ", multi" : "")
        + "] "
        + words
        + " -> "
        + (reply == null ? "(no reply)" : shortened(reply));
  }

  /** The words of {@link #toString}, which end in three dots if the command is long. */
  List<String> shownWords() {
    List<String> shown = new ArrayList<>();
    int room = MAX_SHOWN_CHARS;
    for (String word : recorded.words()) {
      if (word.length() > room) {
        shown.add(word.substring(0, Math.max(0, room)) + "...");
        break;
      }
      shown.add(word);
      room -= word.length() + 1;
    }
    return shown;
  }

  static String shortened(String text) {
    return text.length() <= MAX_SHOWN_CHARS ? text : text.substring(0, MAX_SHOWN_CHARS) + "...";
  }
}
