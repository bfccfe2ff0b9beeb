package io.miniredis.server.command.server;

import io.miniredis.server.command.shared.ModuleListReply;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.Extension;
import io.miniredis.server.engine.Extensions;
import io.miniredis.server.engine.VersionGate;
import io.miniredis.server.engine.spec.RedisModule;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/** The section Modules of INFO, and the sections of extensions. */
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

  /** Writes the section of the extension with this name. Safe for use by any thread. */
  static void writeSection(
      InfoText text, String title, Engine engine, Predicate<byte[]> isVisible) {
    Extension extension = Extensions.named(title.toLowerCase(Locale.ROOT));
    if (extension != null) {
      extension.infoSection(engine, isVisible).forEach(text.section(title)::put);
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
