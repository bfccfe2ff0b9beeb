package io.miniredis.server.engine;

import io.miniredis.server.engine.changelog.ChangeLog;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.keyspace.ServerConditions;

/**
 * Decides what the append-only file and the log of a cluster get of a call: the command itself, or
 * its effects.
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

  /** Begins a command. */
  void begin() {
    changed = false;
    effectsLogged = false;
    awaitsAnnouncement = false;
  }

  /**
   * Notes that a value has changed. The command fails as a bug unless {@link Call#changed} is
   * called on this call too, which may be a linked one.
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
   * Begins a command that is propagated in place of this one. The caller adds its arguments and
   * ends it. Only if {@link #isPropagated}.
   */
  public Effects effect(String command) {
    effectsLogged = true;
    return changeLog.unit().begin(keys.database, command);
  }

  /**
   * Marks the command as a change that a change of a key does not cover, so that it is propagated.
   */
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
