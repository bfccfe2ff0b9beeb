package io.miniredis.standalone;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The process's score for Linux's out-of-memory killer ({@code oom-score-adj}). */
final class OomScore {
  private static final int MAX = 1000;

  private final Config config;
  private final Path file;
  private @Nullable Integer original; // while the score is adjusted

  private OomScore(Config config, Path file) {
    this.config = config;
    this.file = file;
  }

  /**
   * Writes the score to a file, now and when the settings change. A failure does not end the start.
   */
  static void follow(Config config, Path file) {
    OomScore score = new OomScore(config, file);
    Config.Listener<Object> listener = value -> score.apply();
    config.onChange(Settings.OOM_SCORE_ADJ_VALUES, listener);
    try {
      config.follow(Settings.OOM_SCORE_ADJ, listener);
    } catch (ConfigException e) {
      LoggerFactory.getLogger(OomScore.class).warn("{}", e.getMessage());
    }
  }

  private void apply() {
    String mode = config.get(Settings.OOM_SCORE_ADJ);
    try {
      if (!mode.equals("no")) {
        int base = original != null ? original : Integer.parseInt(Files.readString(file).strip());
        int value = Integer.parseInt(config.get(Settings.OOM_SCORE_ADJ_VALUES).get(0));
        write(mode.equals("absolute") ? value : base + value);
        original = base;
      } else if (original != null) {
        write(original);
        original = null;
      }
    } catch (IOException e) {
      throw new ConfigException("Failed to set oom_score_adj: " + FileErrors.describe(e));
    }
  }

  private void write(int score) throws IOException {
    Files.writeString(file, Integer.toString(Math.clamp(score, -MAX, MAX)));
  }
}
