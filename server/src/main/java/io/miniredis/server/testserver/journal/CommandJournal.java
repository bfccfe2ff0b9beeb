package io.miniredis.server.testserver.journal;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The latest commands, bounded in number and in bytes. The nodes of an embedded cluster share one.
 * Thread-safe; its lock is the last that a thread takes.
 */
public final class CommandJournal {
  /**
   * The journal at one moment.
   *
   * @param commands the oldest first
   * @param dropped the number of older commands that did not fit
   */
  public record Contents(List<RecordedCommand> commands, long dropped) {}

  /** The place of a command whose reply may come later. */
  static final class Slot {
    private RecordedCommand command;
    private boolean kept = true;

    private Slot(RecordedCommand command) {
      this.command = command;
    }
  }

  private static final int MAX_NAME_CHARS = 64 * 1024;

  private final int maxCommands;
  private final long maxBytes;
  private final Deque<Slot> slots = new ArrayDeque<>();
  private long bytes;
  private long dropped;
  private final Set<String> clientNames = new HashSet<>();
  private long nameChars;

  private CommandJournal(int maxCommands, long maxBytes) {
    this.maxCommands = maxCommands;
    this.maxBytes = maxBytes;
  }

  /** Creates the journal that the settings describe; null if it is off. */
  public static @Nullable CommandJournal of(Config config) {
    int maxCommands = config.integer(Settings.JOURNAL_MAX_LEN);
    return maxCommands == 0
        ? null
        : new CommandJournal(maxCommands, config.number(Settings.JOURNAL_MAX_BYTES));
  }

  synchronized Slot add(RecordedCommand command) {
    Slot slot = new Slot(command);
    slots.add(slot);
    grow(command.heapBytes());
    return slot;
  }

  /** Sets the reply of a command, unless the command has left the journal. */
  synchronized void answer(Slot slot, @Nullable String reply, boolean failed) {
    if (slot.kept) {
      long before = slot.command.heapBytes();
      slot.command = slot.command.withReply(reply, failed);
      grow(slot.command.heapBytes() - before);
    }
  }

  private void grow(long more) {
    bytes += more;
    while (slots.size() > maxCommands || bytes > maxBytes) {
      Slot oldest = slots.remove();
      oldest.kept = false;
      bytes -= oldest.command.heapBytes();
      dropped++;
    }
  }

  synchronized void addClientName(String name) {
    if (nameChars <= MAX_NAME_CHARS && clientNames.add(name)) {
      nameChars += name.length();
    }
  }

  /** The names that clients have ever had, also before {@link #clear}; null if too many to keep. */
  public synchronized @Nullable Set<String> clientNames() {
    return nameChars > MAX_NAME_CHARS ? null : Set.copyOf(clientNames);
  }

  public synchronized Contents contents() {
    return new Contents(slots.stream().map(slot -> slot.command).toList(), dropped);
  }

  public synchronized void clear() {
    slots.forEach(slot -> slot.kept = false);
    slots.clear();
    bytes = 0;
    dropped = 0;
  }
}
