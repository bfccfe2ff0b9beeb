package io.miniredis.stack.json;

import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;

/** The parts that the specifications of the JSON.* commands share. */
final class JsonSpecs {
  static final String COMPLEXITY = "O(N) where N is the size of the values that are visited";

  private JsonSpecs() {}

  static CommandSpec.Builder json(String name, int arity, String usage) {
    return CommandSpec.command(CommandGroup.JSON, name, arity, usage);
  }

  static CommandSpec.Builder reading(String name, int arity, String usage) {
    return json(name, arity, usage).reads(1);
  }

  /** A write needs the permission to read too, because a filter in its path reveals content. */
  static CommandSpec.Builder writing(String name, int arity, String usage) {
    return json(name, arity, usage).readsAndUpdates(1);
  }

  static CommandSpec.Builder growing(String name, int arity, String usage) {
    return writing(name, arity, usage).denyOom().reservesMore();
  }
}
