package io.miniredis.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The documentation of the settings is up to date. */
class ConfigurationDocTest {
  /** Writes the generated pages instead of comparing them. */
  static final String COMMAND = "docs/regenerate";

  private static final Pattern USE = Pattern.compile("Settings\\.([A-Z][A-Z0-9_]*)");

  @Test
  void everySettingHasAShortDescription() {
    assertThat(Settings.all())
        .allSatisfy(setting ->
            assertThat(ConfigurationDoc.description(setting)).isNotBlank().hasSizeLessThan(100));
  }

  @Test
  void everySettingIsImplementedOrHasAReason() {
    assertThat(Settings.all())
        .filteredOn(setting -> setting.effective() != setting.reason().isEmpty())
        .as("each needs one of EFFECTIVE, ignored(reason) and onlyDefault(reason)")
        .isEmpty();
  }

  @Test
  void theServerReadsEverySettingThatIsDocumentedToWork() {
    Set<String> constants =
        Repository.mainSources()
            .filter(source -> !source.toString().contains("config" + File.separator + "table"))
            .flatMap(source -> USE.matcher(Repository.read(source)).results())
            .map(use -> use.group(1))
            .collect(Collectors.toSet());
    assertThat(Settings.all())
        .filteredOn(Setting::effective)
        .filteredOn(setting ->
            !constants.contains(setting.name().toUpperCase(Locale.ROOT).replace('-', '_')))
        .isEmpty();
  }

  @Test
  void theDocumentationIsUpToDate() throws IOException {
    Path file = Repository.ROOT.resolve("docs/reference/configuration.md");
    if ("write".equals(System.getProperty("docs"))) {
      Files.createDirectories(file.getParent());
      Files.writeString(file, ConfigurationDoc.text());
    }
    assertThat(file)
        .as("stale, run %s", COMMAND)
        .exists()
        .content(StandardCharsets.UTF_8)
        .isEqualTo(ConfigurationDoc.text());
  }
}
