package io.miniredis.server.config.type;

/** Who may connect while the default user has no password: the values of {@code protected-mode}. */
public enum ProtectedMode {
  /** This machine. */
  YES,

  /** Everyone. */
  NO,

  /**
   * This machine and private networks. It is the default in the container image, whose clients come
   * through a bridge. It reads as {@code yes}, and no setting can name it.
   */
  PRIVATE_NETWORKS
}
