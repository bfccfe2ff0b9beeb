package io.miniredis.testkit;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Formats replies as text that is easy to compare:
 *
 * <pre>
 * +OK            status               -ERR no such key    error
 * text           bulk                 'two words'         ambiguous bulk
 * :1             integer              nil                 null, of either kind
 * [a :1]         array                {k v}               map (RESP2: an array)
 * ~[a]           set                  >[message c m]      push
 * ,1.5           double               #t                  true
 * (123           big number           =txt:words          verbatim text
 * |{k v} reply   attributes before a reply
 * </pre>
 */
public final class ReplyText {
  private final RespInput in;

  private ReplyText(InputStream in) {
    this.in = new RespInput(in);
  }

  /** Formats a reply. */
  public static String of(byte[] reply) {
    try {
      return read(new ByteArrayInputStream(reply));
    } catch (IOException e) {
      throw new IllegalArgumentException(new String(reply, StandardCharsets.ISO_8859_1), e);
    }
  }

  /** Returns a reply of Q.GET without the delivery numbers, which depend on the time. */
  public static String jobs(String reply) {
    return reply.replaceAll("( :\\d+) :\\d+]", "$1]");
  }

  /** Returns the first delivery number in a reply of Q.GET. */
  public static String delivery(String reply) {
    return reply.substring(reply.lastIndexOf(':', reply.indexOf(']')) + 1, reply.indexOf(']'));
  }

  /**
   * Reads and formats one reply.
   *
   * @throws EOFException if the stream has ended
   */
  static String read(InputStream in) throws IOException {
    return new ReplyText(in).next();
  }

  private String next() throws IOException {
    char type = (char) in.take();
    String head = in.line();
    return switch (type) {
      case '+', '-', ':', ',', '#', '(' -> type + head;
      case '_' -> "nil";
      case '$' -> head.equals("-1") ? "nil" : bulk(in.blob(head));
      case '=', '!' -> type + in.blob(head);
      case '*' -> head.equals("-1") ? "nil" : "[" + items(head, 1) + "]";
      case '~', '>' -> type + "[" + items(head, 1) + "]";
      case '%' -> "{" + items(head, 2) + "}";
      case '|' -> "|{" + items(head, 2) + "} " + next();
      default -> throw new IOException("not a reply: " + type + head);
    };
  }

  private static String bulk(String text) {
    boolean plain =
        !text.isEmpty()
            && !text.equals("nil")
            && "+-:,#(_$=!*~>%|[{".indexOf(text.charAt(0)) < 0
            && !containsAny(text, " '[]{}");
    return plain ? text : "'" + text + "'";
  }

  private static boolean containsAny(String text, String characters) {
    for (int i = 0; i < characters.length(); i++) {
      if (text.indexOf(characters.charAt(i)) >= 0) {
        return true;
      }
    }
    return false;
  }

  private String items(String count, int each) throws IOException {
    List<String> items = new ArrayList<>();
    int n = Integer.parseInt(count) * each;
    for (int i = 0; i < n; i++) {
      items.add(next());
    }
    return String.join(" ", items);
  }
}
