package io.miniredis.server.command.server;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.cron.KeySizeSampler;
import io.miniredis.server.engine.cron.KeySizes;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.IntStream;

/**
 * INFO keysizes: histograms of the lengths of values, in powers of two. Asked for by name, it
 * visits all keys, as KEYS does. As a part of all sections it never stalls other clients.
 */
final class InfoKeySizes {
  private static final List<String> UNITS = List.of("", "K", "M", "G", "T", "P", "E");

  private InfoKeySizes() {}

  static void write(InfoText text, Call call, KeySizeSampler sampler) {
    boolean named = IntStream.range(1, call.argc()).anyMatch(i -> call.argIs(i, "KEYSIZES"));
    Map<Integer, KeySizes> all = named ? sampler.exact(call.now()) : sampler.recent(call.now());
    text.section("Keysizes");
    all.forEach((db, sizes) -> {
      for (int kind = 0; kind < KeySizes.NAMES.size(); kind++) {
        String line = format(sizes, kind);
        if (!line.isEmpty()) {
          text.put("db" + db + "_distrib_" + KeySizes.NAMES.get(kind), line);
        }
      }
    });
  }

  private static String format(KeySizes sizes, int kind) {
    StringJoiner line = new StringJoiner(",");
    for (int i = 0; i < Long.SIZE; i++) {
      if (sizes.count(kind, i) > 0) {
        String from = i == 0 ? "0" : (1 << ((i - 1) % 10)) + UNITS.get((i - 1) / 10);
        line.add(from + "=" + sizes.count(kind, i));
      }
    }
    return line.toString();
  }
}
