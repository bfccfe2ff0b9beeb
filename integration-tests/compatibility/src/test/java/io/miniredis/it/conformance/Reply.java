package io.miniredis.it.conformance;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A reply as a tree. A scalar has {@code text} (bytes as characters below 256), an aggregate has
 * {@code items} (alternating keys and values for a map), a null has neither.
 *
 * @param type the type byte of the reply
 */
record Reply(char type, @Nullable String text, @Nullable List<Reply> items) {
  private static final Pattern PLAIN = Pattern.compile("(?!\")[ -~]*[!-~]");

  static Reply scalar(char type, String text) {
    return new Reply(type, text, null);
  }

  static Reply aggregate(char type, List<Reply> items) {
    return new Reply(type, null, List.copyOf(items));
  }

  static Reply nil(char type) {
    return new Reply(type, null, null);
  }

  boolean isNil() {
    return text == null && items == null;
  }

  /** Returns the bytes of a scalar; fails for other types. */
  String string() {
    if (text == null) {
      throw new IllegalStateException("not a string: " + this);
    }
    return text;
  }

  /** Returns the elements of an aggregate; fails for other types. */
  List<Reply> list() {
    if (items == null) {
      throw new IllegalStateException("not an array: " + this);
    }
    return items;
  }

  /** Converts a RESP3 reply to the form that a RESP2 client gets. */
  Reply toResp2() {
    if (items != null) {
      return aggregate('*', items.stream().map(Reply::toResp2).toList());
    }
    return switch (type) {
      case '_' -> nil('$');
      case ',', '(' -> new Reply('$', text, null);
      case '#' -> scalar(':', "t".equals(text) ? "1" : "0");
      case '=' -> scalar('$', string().substring("txt:".length()));
      default -> this;
    };
  }

  /** Converts an expected reply for a RESP3 client, which has only one null. */
  Reply toResp3() {
    if (items != null) {
      return aggregate(type, items.stream().map(Reply::toResp3).toList());
    }
    return isNil() ? nil('_') : this;
  }

  /** Returns a copy in which every error is the same. */
  Reply withoutErrorTexts() {
    if (items != null) {
      return aggregate(type, items.stream().map(Reply::withoutErrorTexts).toList());
    }
    return type == '-' ? scalar(type, "") : this;
  }

  /** Returns the notation of the case files; {@link ReplyNotation} parses it. */
  @Override
  public String toString() {
    if (text != null && (type == '+' || type == '-') && !text.startsWith("\"")) {
      return type + text;
    }
    return nested(false);
  }

  /** As {@link #toString}, but printable and different for any two replies with different bytes. */
  String exactNotation() {
    boolean isPlain = text != null && (type == '+' || type == '-') && PLAIN.matcher(text).matches();
    return isPlain ? type + text : nested(true);
  }

  private String nested(boolean exact) {
    if (items != null) {
      String inner =
          items.stream().map(item -> item.nested(exact)).collect(Collectors.joining(" "));
      return switch (type) {
        case '*' -> "[" + inner + "]";
        case '%' -> "{" + inner + "}";
        default -> type + "[" + inner + "]";
      };
    }
    if (text == null && exact && type != '$' && type != '*') {
      return type == '_' ? "null" : type + "-1";
    }
    if (text == null) {
      return type == '*' ? "nilarray" : "nil";
    }
    return switch (type) {
      case '$' -> ArgumentSplitter.quote(text);
      case ':', ',', '#', '(' -> type + text;
      default -> type + ArgumentSplitter.quote(text);
    };
  }

  /** Returns a copy with {@code change} applied to the text of every scalar. */
  Reply mapText(java.util.function.UnaryOperator<String> change) {
    if (items != null) {
      List<Reply> out = new ArrayList<>(items.size());
      for (Reply item : items) {
        out.add(item.mapText(change));
      }
      return aggregate(type, out);
    }
    return text == null ? this : scalar(type, change.apply(text));
  }
}
