package io.miniredis.server.command.queue;

import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;

/** The keyspace notifications of queues. */
final class QueueEvents {
  static final KeyspaceEvent CREATE = KeyspaceEvent.module("q.create");

  static final KeyspaceEvent ALTER = KeyspaceEvent.module("q.alter");

  static final KeyspaceEvent PUT = KeyspaceEvent.module("q.put");
  static final KeyspaceEvent GET = KeyspaceEvent.module("q.get");
  static final KeyspaceEvent DONE = KeyspaceEvent.module("q.done");
  static final KeyspaceEvent FAIL = KeyspaceEvent.module("q.fail");
  static final KeyspaceEvent RELEASE = KeyspaceEvent.module("q.release");
  static final KeyspaceEvent EXTEND = KeyspaceEvent.module("q.extend");
  static final KeyspaceEvent PROGRESS = KeyspaceEvent.module("q.progress");
  static final KeyspaceEvent THROTTLE = KeyspaceEvent.module("q.throttle");
  static final KeyspaceEvent DEAD = KeyspaceEvent.module("q.dead");

  /** The delay of a job is over. */
  static final KeyspaceEvent READY = KeyspaceEvent.module("q.ready");

  /** The lease of a job has ended. */
  static final KeyspaceEvent EXPIRE = KeyspaceEvent.module("q.expire");

  /** A job was dropped, since nobody had begun it in time. */
  static final KeyspaceEvent STALE = KeyspaceEvent.module("q.stale");

  /** A dead job was deleted for its age or number. */
  static final KeyspaceEvent DISCARD = KeyspaceEvent.module("q.discard");

  static final KeyspaceEvent UPDATE = KeyspaceEvent.module("q.update");
  static final KeyspaceEvent CANCEL = KeyspaceEvent.module("q.cancel");
  static final KeyspaceEvent SHUTDOWN = KeyspaceEvent.module("q.shutdown");
  static final KeyspaceEvent PAUSE = KeyspaceEvent.module("q.pause");
  static final KeyspaceEvent RESUME = KeyspaceEvent.module("q.resume");
  static final KeyspaceEvent RETRY = KeyspaceEvent.module("q.retry");
  static final KeyspaceEvent PURGE = KeyspaceEvent.module("q.purge");
  static final KeyspaceEvent REPEAT = KeyspaceEvent.module("q.repeat");
  static final KeyspaceEvent UNREPEAT = KeyspaceEvent.module("q.unrepeat");

  private record Effect(String name, KeyspaceEvent event) {}

  private static final Effect[] EFFECTS = {
    new Effect("PUT", PUT),
    new Effect("PUTID", PUT),
    new Effect("DELIVERTO", GET),
    new Effect("TAKEBY", GET),
    new Effect("DONE", DONE),
    new Effect("DONEAT", DONE),
    new Effect("FAIL", FAIL),
    new Effect("RELEASE", RELEASE),
    new Effect("UNTAKE", RELEASE),
    new Effect("EXTEND", EXTEND),
    new Effect("PROGRESS", PROGRESS),
    new Effect("THROTTLE", THROTTLE),
    new Effect("READY", READY),
    new Effect("SLIDE", READY),
    new Effect("EXPIRE", EXPIRE),
    new Effect("STALE", STALE),
    new Effect("DISCARD", DISCARD),
    new Effect("UPDATE", UPDATE),
    new Effect("RESCHEDULE", UPDATE),
    new Effect("CANCEL", CANCEL),
    new Effect("REPEAT", REPEAT),
    new Effect("REPEATMISSED", REPEAT)
  };

  private QueueEvents() {}

  /** The event of the change that an operation of {@link QApply} repeats. Details have none. */
  static KeyspaceEvent ofEffect(Slice operation) {
    for (Effect effect : EFFECTS) {
      if (operation.is(effect.name)) {
        return effect.event;
      }
    }
    return KeyspaceEvent.UNNAMED;
  }
}
