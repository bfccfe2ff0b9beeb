package io.miniredis.server.acl;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** The entries of ACL LOG, the latest first. Thread-safe. */
public final class AclLogEntries {
  private static final long ALIKE_MILLIS = 60_000;
  private static final int MAX_TEXT_LENGTH = 4096;

  /**
   * One or more equal denials within a minute.
   *
   * @param reason the missing permission: command, key, channel, auth or tls-cert
   * @param context toplevel, multi or lua
   * @param object the command, key or channel; bytes as Latin-1 text, as is the user's name
   * @param client the client's line in CLIENT LIST at the last denial
   */
  public record Entry(
      long id,
      long count,
      String reason,
      String context,
      String object,
      String user,
      String client,
      long createdMillis,
      long updatedMillis) {

    private boolean isAlike(Entry other) {
      return reason.equals(other.reason)
          && context.equals(other.context)
          && object.equals(other.object)
          && user.equals(other.user)
          && updatedMillis - other.updatedMillis <= ALIKE_MILLIS;
    }
  }

  /** The entries, and the id of the next new one. */
  private record State(List<Entry> entries, long nextId) {}

  private final AtomicReference<State> state = new AtomicReference<>(new State(List.of(), 0));

  /**
   * Logs a denial.
   *
   * @param max the maximum number of entries to keep
   */
  public void add(
      String reason,
      String context,
      String object,
      String user,
      String client,
      long now,
      long max) {
    state.updateAndGet(s ->
        with(
            s,
            new Entry(s.nextId, 1, reason, context, cut(object), cut(user), cut(client), now, now),
            max));
  }

  /** A denied key may have megabytes, and the log is outside the limits of memory. */
  private static String cut(String text) {
    return text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) : text;
  }

  private static State with(State before, Entry made, long max) {
    List<Entry> after = new ArrayList<>(before.entries);
    Entry first = made;
    for (Entry entry : before.entries) {
      if (made.isAlike(entry)) {
        after.remove(entry);
        first =
            new Entry(
                entry.id,
                entry.count + 1,
                entry.reason,
                entry.context,
                entry.object,
                entry.user,
                made.client,
                entry.createdMillis,
                made.updatedMillis);
        break;
      }
    }
    after.add(0, first);
    long nextId = first == made ? made.id + 1 : made.id;
    return new State(List.copyOf(after.subList(0, (int) Math.min(after.size(), max))), nextId);
  }

  public List<Entry> entries() {
    return state.get().entries;
  }

  public void clear() {
    state.updateAndGet(s -> new State(List.of(), s.nextId));
  }
}
