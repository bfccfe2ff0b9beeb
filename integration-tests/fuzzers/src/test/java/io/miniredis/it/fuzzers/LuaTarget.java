package io.miniredis.it.fuzzers;

import io.miniredis.server.MiniRedis;
import java.util.List;

/** The source of a script. It may run forever, but SCRIPT KILL must end it soon. */
final class LuaTarget extends ServerTarget {

  LuaTarget() {
    super(MiniRedis.builder());
    require("HSET hash a 1 b 2");
  }

  @Override
  List<String> seeds() {
    return paragraphs("lua.txt");
  }

  @Override
  void run(String input) {
    send(List.of(List.of("EVAL_RO", input, "1", "hash", "text", "12")));
    String reply = require("EVAL_RO \"return string.upper('ok')\" 0").get(0);
    if (!reply.equals("OK")) {
      throw new Finding("a script has changed the next one: " + reply);
    }
  }
}
