package io.miniredis.server.engine;

import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.value.bytes.Slice;

/**
 * Decides what a call writes to the change log: the command as it was sent, or other commands that
 * reproduce its effects.
 */
public final class Propagation {
  private final DeclaredKeys keys;
  private final ServerConditions conditions;
  private final ChangeLog changeLog;
  private final EventLoopState loop;
  boolean changed; // whether the command has changed data
  private boolean effectsLogged; // whether effects are propagated in place of the command
  private boolean awaitsAnnouncement;

  Propagation(
      DeclaredKeys keys, ServerConditions conditions, ChangeLog changeLog, EventLoopState loop) {
    this.keys = keys;
    this.conditions = conditions;
    this.changeLog = changeLog;
    this.loop = loop;
  }

  /** Resets the state for the next command. */
  void begin() {
    changed = false;
    effectsLogged = false;
    awaitsAnnouncement = false;
  }

  /**
   * Records that a value was modified. If the command then ends without calling {@link
   * Call#changed}, it fails with an internal error.
   */
  public void requireAnnouncement() {
    if (!changed && !awaitsAnnouncement) {
      awaitsAnnouncement = true;
      loop.unannounced++;
    }
  }

  void announced() {
    changed = true;
    if (awaitsAnnouncement) {
      awaitsAnnouncement = false;
      loop.unannounced--;
    }
  }

  /**
   * Whether changes are propagated. Then a command that depends on time or chance logs its
   * {@linkplain #effect effects} instead of itself.
   */
  public boolean isPropagated() {
    return conditions.has(ServerConditions.LOGGED);
  }

  /**
   * Starts recording a command that is logged and replicated in place of the current one. The
   * caller adds its arguments and ends it. Call it only if {@link #isPropagated}.
   */
  public Effects effect(String command) {
    effectsLogged = true;
    return changeLog.unit().begin(keys.database, command);
  }

  /** Like {@link #effect}, for one of many changes to a key: see {@link Effects#beginOrExtend}. */
  public Effects effectOn(String command, Slice key) {
    effectsLogged = true;
    return changeLog
        .unit()
        .beginOrExtend(keys.database, command, key.array(), key.offset(), key.length());
  }

  /** Propagates the command although it has changed no key, as FUNCTION LOAD does. */
  public void changedBeyondKeys() {
    changed = true;
  }

  /** Whether the command itself is propagated, not {@linkplain #effect effects} of it. */
  boolean isPropagatedVerbatim() {
    return changed && !effectsLogged;
  }

  /** Whether the command has neither changed data nor logged an effect. */
  boolean isEmpty() {
    return !changed && !effectsLogged;
  }
}
