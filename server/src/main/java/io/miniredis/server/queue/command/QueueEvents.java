package io.miniredis.server.queue.command;

import io.miniredis.server.engine.spec.KeyspaceEvent;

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

  /** A step of a job was stored, or has learned of a child. */
  static final KeyspaceEvent STEP = KeyspaceEvent.module("q.step");

  static final KeyspaceEvent SUSPEND = KeyspaceEvent.module("q.suspend");

  /** The delay or the suspension of a job is over. */
  static final KeyspaceEvent READY = KeyspaceEvent.module("q.ready");

  /** The lease of a job has ended. */
  static final KeyspaceEvent EXPIRE = KeyspaceEvent.module("q.expire");

  /** A job was dropped, since it was not delivered within its TTL. */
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

  private QueueEvents() {}
}
