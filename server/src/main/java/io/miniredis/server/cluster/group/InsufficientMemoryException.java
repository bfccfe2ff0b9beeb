package io.miniredis.server.cluster.group;

import java.io.IOException;

/** The data of a group does not fit into the heap of this member. */
final class InsufficientMemoryException extends IOException {
  private static final long serialVersionUID = 1L;

  InsufficientMemoryException(String message) {
    super(message);
  }
}
