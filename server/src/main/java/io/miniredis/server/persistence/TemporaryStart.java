package io.miniredis.server.persistence;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.settings.ConfigException;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * The start of a single server that was given no directory. It loads nothing. Commands and settings
 * that need files get a {@link TemporaryDirectory}: the working directory belongs to the embedding
 * program.
 */
final class TemporaryStart {
  private TemporaryStart() {}

  /**
   * @param hasSavePoints whether the user has set {@code save}; its default does not apply
   */
  static void run(Persistence persistence, boolean hasSavePoints) {
    Config config = persistence.engine.config();
    TemporaryDirectory directory =
        persistence.useTemporaryDirectory(() -> {
          persistence.beginWriting(persistence.openLog());
          persistence.lifecycle.runWithoutLoading();
        });
    if (!hasSavePoints) {
      config.put(Settings.SAVE, List.of());
    }
    config.follow(Settings.SAVE, points -> createIf(!points.isEmpty(), directory));
    config.follow(Settings.APPENDONLY, on -> createIf(on, directory));
    AppendOnlyLog log = persistence.ownLog();
    if (log != null) {
      LoggerFactory.getLogger(TemporaryStart.class)
          .warn(
              "No 'dir' is set, so the data files are temporary, and deleted when the server stops."
                  + " To keep the data, set dir");
      if (persistence.modeAtStart.appends()
          && persistence.jobs.await(PersistenceJobs.Kind.REWRITE)) {
        try {
          log.rewrite();
        } finally {
          persistence.jobs.release();
        }
      }
    }
    persistence.cron.followAppendOnly();
  }

  private static void createIf(boolean isNeeded, TemporaryDirectory directory) {
    String failure = isNeeded ? directory.tryToCreate() : null;
    if (failure != null) {
      throw new ConfigException(failure);
    }
  }
}
