package io.miniredis.it.fuzzers;

import io.miniredis.server.MiniRedis;
import java.util.List;

/** JSON texts and paths, as commands in redis-cli's syntax. A document must stay valid JSON. */
final class JsonTarget extends ServerTarget {

  private static final String DOCUMENT =
      """
      JSON.SET k $ '{"a":[1,2.5,"x",true,null,[3],{"a":4}],"b":{"a":"text","c":{"n":-1}},"d e":{}}'
      """;

  JsonTarget() {
    super(MiniRedis.builder());
  }

  @Override
  List<String> seeds() {
    return paragraphs("json.txt");
  }

  @Override
  void run(String input) {
    try {
      require(DOCUMENT);
      exchange(commands(input).stream().filter(words -> words.get(0).startsWith("JSON.")).toList());
      reload();
    } finally {
      require("FLUSHALL");
    }
  }
}
