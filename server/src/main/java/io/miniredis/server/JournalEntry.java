package io.miniredis.server;

import io.miniredis.server.testserver.journal.RecordedCommand;
import io.miniredis.server.testserver.journal.ReplySummary;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A command in a {@link Journal}, as it was when the journal was read. Immutable. */
public final class JournalEntry {

  private final RecordedCommand recorded;

  JournalEntry(RecordedCommand recorded) {
    this.recorded = recorded;
  }

  /** The name in upper case, with its subcommand: {@code GET}, {@code CONFIG SET}. */
  public String command() {
    return recorded.command();
  }

  /**
   * The arguments after the name, read as UTF-8. A password is {@code (redacted)}. An argument is
   * cut after 4 KiB, and the list after about 64 KiB.
   */
  public List<String> arguments() {
    return recorded.arguments();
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
    return recorded.toString();
  }
}
