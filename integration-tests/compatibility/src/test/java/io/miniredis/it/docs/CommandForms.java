package io.miniredis.it.docs;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The forms of all commands by {@code COMMAND DOCS}: the shortest, and one for each option. */
final class CommandForms {
  /**
   * A word of a form: a keyword if it has no name, or else a placeholder.
   *
   * @param token the keyword, or the one before the placeholder
   */
  record Word(String token, String name, boolean isKey) {}

  private CommandForms() {}

  /** The forms without the command's name, by that name, such as {@code config|set}. */
  static Map<String, List<List<Word>>> of(MiniRedis server) {
    Map<String, List<List<Word>>> forms = new TreeMap<>();
    add(server.execute("COMMAND", "DOCS"), forms);
    return forms;
  }

  private static void add(Reply commands, Map<String, List<List<Word>>> forms) {
    fields(commands)
        .forEach((name, reply) -> {
          Map<String, Reply> docs = fields(reply);
          if (docs.containsKey("subcommands")) {
            add(docs.get("subcommands"), forms);
          } else {
            forms.put(name, sequence(list(docs, "arguments")));
          }
        });
  }

  /** The first form has the first form of each argument. Each other one varies one argument. */
  private static List<List<Word>> sequence(List<Reply> arguments) {
    List<List<Word>> forms = List.of(List.of());
    for (Reply argument : arguments) {
      List<List<Word>> choices = argument(fields(argument));
      List<List<Word>> longer = new ArrayList<>();
      for (List<Word> form : forms) {
        longer.add(concat(form, choices.getFirst()));
      }
      for (List<Word> choice : choices.subList(1, choices.size())) {
        longer.add(concat(forms.getFirst(), choice));
      }
      forms = longer;
    }
    return forms;
  }

  private static List<List<Word>> argument(Map<String, Reply> argument) {
    String type = argument.get("type").text();
    String token = argument.containsKey("token") ? argument.get("token").text() : "";
    String name = argument.getOrDefault("display_text", argument.get("name")).text();
    List<Reply> parts = list(argument, "arguments");
    List<List<Word>> bodies =
        switch (type) {
          case "pure-token" -> List.of(List.of());
          case "block" -> sequence(parts);
          case "oneof" -> parts.stream().flatMap(part -> argument(fields(part)).stream()).toList();
          default -> List.of(List.of(new Word(token, name, type.equals("key"))));
        };
    List<List<Word>> forms = new ArrayList<>();
    if (list(argument, "flags").stream().anyMatch(flag -> flag.text().equals("optional"))) {
      forms.add(List.of());
    }
    List<Word> keyword = token.isEmpty() ? List.of() : List.of(new Word(token, "", false));
    bodies.forEach(body -> forms.add(concat(keyword, body)));
    return forms;
  }

  static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private static List<Reply> list(Map<String, Reply> fields, String name) {
    return fields.containsKey(name) ? fields.get(name).list() : List.of();
  }

  static Map<String, Reply> fields(Reply map) {
    Map<String, Reply> fields = new LinkedHashMap<>();
    List<Reply> list = map.list();
    for (int i = 0; i < list.size(); i += 2) {
      fields.put(list.get(i).text(), list.get(i + 1));
    }
    return fields;
  }
}
