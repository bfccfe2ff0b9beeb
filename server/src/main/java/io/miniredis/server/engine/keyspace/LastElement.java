package io.miniredis.server.engine.keyspace;

/** What happens when the last element of a key expires. In Redis, that depends on the command. */
public enum LastElement {
  /** Its event is published, and the key is deleted. */
  DELETES_KEY,
  /** The key is deleted, and no event names the element. */
  DELETES_KEY_SILENTLY,
  /**
   * Its event is published, and the key stays for the elements that the command is about to add.
   */
  KEEPS_KEY
}
