package io.miniredis.server.engine;

/**
 * An effect that several commands of search and the queue can have, and the command that stands for
 * it in ACL rules. Whatever has the effect, now or later by a timer, needs that command on the
 * affected keys too: see {@link LinkPermissions#require(Right,
 * io.miniredis.server.value.bytes.Slice)}. Redis's core commands keep Redis's rights.
 */
public enum Right {
  PUT_JOBS("q.put", "puts jobs"),
  DELETE_KEYS("del", "deletes keys"),
  DROP_INDEX("ft.dropindex", "drops an index");

  final String command;
  final String effect;

  Right(String command, String effect) {
    this.command = command;
    this.effect = effect;
  }
}
