package io.miniredis.server.cluster.net;

import io.netty.buffer.ByteBuf;

/**
 * Detects from a server's replies whether its client has authenticated. Until then each reply is
 * one line: an error, or {@code +RESET}. The {@code +OK} of QUIT counts as a login, but is the
 * last.
 */
final class LoginDetector {
  private static final String RESET = "+R";

  private int column; // in the current line, up to the length of RESET

  /** Looks at the next bytes, without consuming them. */
  boolean hasSucceeded(ByteBuf replies) {
    for (int i = replies.readerIndex(); i < replies.writerIndex(); i++) {
      byte next = replies.getByte(i);
      if (column == RESET.length()) {
        column = next == '\n' ? 0 : column;
      } else if (column == 0 && next == '-') {
        column = RESET.length();
      } else if (next != RESET.charAt(column++)) {
        return true;
      }
    }
    return false;
  }
}
