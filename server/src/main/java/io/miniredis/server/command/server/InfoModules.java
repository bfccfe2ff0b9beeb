package io.miniredis.server.command.server;

import io.miniredis.server.command.shared.ModuleListReply;
import io.miniredis.server.engine.Extensions;
import io.miniredis.server.engine.VersionGate;
import io.miniredis.server.engine.spec.RedisModule;
import java.util.LinkedHashMap;
import java.util.Map;

/** The section Modules of INFO. */
final class InfoModules {
  private static final String DETAILS =
      ",api=1,filters=0,usedby=[],using=[],options=[handle-io-errors]";

  private InfoModules() {}

  /** Writes the modules, and with {@code withData} their figures, such as those of indexes. */
  static void write(InfoText text, Extensions extensions, VersionGate version, boolean withData) {
    text.section("Modules");
    for (RedisModule module : ModuleListReply.modules(version)) {
      text.put("module", "name=" + module.label() + ",ver=" + module.version() + DETAILS);
    }
    if (withData) {
      extensions.info().forEach(text::put);
    }
  }

  /** Writes the lines of search alone, also before its first use. */
  static void writeSearch(InfoText text, Extensions extensions) {
    String name = RedisModule.SEARCH.label();
    if (Extensions.named(name) != null) {
      Map<String, Long> lines = new LinkedHashMap<>();
      extensions.state(name).info(lines);
      lines.forEach(text.section("Search")::put);
    }
  }
}
