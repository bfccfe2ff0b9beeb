package io.miniredis.it.conformance;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An example of the command reference: commands after {@code "> "}, each followed by its reply as
 * {@code redis-cli -3} prints it. In a reply, {@code ...} stands for any part of a line, or alone
 * for any lines. {@code <name>} stands for a number, which later commands use under that name.
 */
record CommandExample(String session) {
  private static final Pattern BLOCK =
      Pattern.compile("(?sm)^\\*\\*Example.*?^```text\\n(.*?)^```");
  private static final Pattern NUMBER = Pattern.compile("<([a-z]+)>");

  /** Finds the example in the entry of a command. It must use that command. */
  static CommandExample of(String command, String entry) {
    Matcher block = BLOCK.matcher(entry);
    assertThat(block.find()).as("the entry of %s has an example", command).isTrue();
    assertThat(block.group(1))
        .startsWith("> ")
        .containsPattern("(?m)^> " + Pattern.quote(command) + "( |$)");
    return new CommandExample(block.group(1));
  }

  void assertWorks(int port) {
    Map<String, String> numbers = new HashMap<>();
    try (RawConnection connection = new RawConnection(port)) {
      connection.call("HELLO", "3");
      for (String step : session.substring(2).split("(?m)^> ", -1)) {
        String[] parts = step.split("\n", 2);
        List<String> command =
            ArgumentSplitter.split(parts[0]).stream()
                .map(word -> numbers.getOrDefault(word, word))
                .toList();
        String reply = print(connection.call(command).reply(), "");
        Matcher match = pattern(parts[1]).matcher(withoutFieldNumbers(reply));
        assertThat(match.matches())
            .withFailMessage("%s replies%n%sbut the example has%n%s", parts[0], reply, parts[1])
            .isTrue();
        NUMBER
            .matcher(parts[1])
            .results()
            .forEach(name -> numbers.put(name.group(), match.group(name.group(1))));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Pattern pattern(String expected) {
    return Pattern.compile(
        withoutFieldNumbers(expected)
            .lines()
            .map(line -> line.strip().equals("...") ? "(?:.*\n)*?" : linePattern(line))
            .collect(joining()));
  }

  private static String linePattern(String line) {
    String quoted = Pattern.quote(line).replace("...", "\\E.*\\Q");
    return NUMBER.matcher(quoted).replaceAll("\\\\E(?<$1>[0-9]+)\\\\Q") + "\n";
  }

  /** A map may gain fields where an example leaves some out. */
  private static String withoutFieldNumbers(String reply) {
    return reply.replaceAll(" *\\d+# ", "# ");
  }

  private static String print(Reply reply, String indent) {
    if (reply.items() != null) {
      return printItems(reply.list(), reply.type() == '%', indent);
    }
    return switch (reply.type()) {
          case '_' -> "(nil)";
          case '+' -> reply.string();
          case '-' -> "(error) " + reply.string();
          case ':' -> "(integer) " + reply.string();
          case ',' -> "(double) " + reply.string();
          case '$' -> ArgumentSplitter.quote(reply.string());
          default -> throw new IllegalArgumentException("cannot print " + reply);
        }
        + "\n";
  }

  private static String printItems(List<Reply> items, boolean isMap, String indent) {
    int count = isMap ? items.size() / 2 : items.size();
    if (count == 0) {
      return isMap ? "(empty hash)\n" : "(empty array)\n";
    }
    int width = Integer.toString(count).length();
    String inner = indent + " ".repeat(width + 2);
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < count; i++) {
      text.append(i == 0 ? "" : indent)
          .append(String.format(Locale.ROOT, "%" + width + "d", i + 1));
      if (isMap) {
        String value = print(items.get(2 * i + 1), inner);
        text.append("# " + print(items.get(2 * i), inner).strip() + " =>")
            .append(value.lines().count() > 1 ? "\n" + inner : " ")
            .append(value);
      } else {
        text.append(") " + print(items.get(i), inner));
      }
    }
    return text.toString();
  }
}
