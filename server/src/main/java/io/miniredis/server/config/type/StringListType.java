package io.miniredis.server.config.type;

import java.util.List;
import java.util.function.UnaryOperator;

/** Any number of words. A validator may reject them by throwing, or normalize them. */
public final class StringListType extends SettingType<List<String>> {
  private final String description;
  private final UnaryOperator<List<String>> rule;

  public StringListType(String description) {
    this(description, UnaryOperator.identity());
  }

  public StringListType(String description, UnaryOperator<List<String>> rule) {
    this.description = description;
    this.rule = rule;
  }

  @Override
  public boolean manyArguments() {
    return true;
  }

  @Override
  public List<String> parse(List<String> args, List<String> current) {
    boolean none = args.size() == 1 && args.get(0).isEmpty();
    return List.copyOf(rule.apply(none ? List.of() : args));
  }

  @Override
  public String print(List<String> value) {
    return String.join(" ", value);
  }

  /** A start splits the only argument of a list once more, so that may need quotes of its own. */
  @Override
  public List<List<String>> lines(List<String> value) {
    if (value.size() != 1) {
      return List.of(value.isEmpty() ? List.of("") : value);
    }
    String word = value.getFirst();
    boolean staysWhole = value.equals(ArgumentSplitter.split(SurrogateEscape.encode(word)));
    return List.of(staysWhole ? value : List.of(ArgumentSplitter.quoted(word)));
  }

  @Override
  public String describe() {
    return description;
  }
}
