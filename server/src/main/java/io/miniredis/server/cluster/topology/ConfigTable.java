package io.miniredis.server.cluster.topology;

import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import java.util.Map;

/**
 * The users, or the shared settings, at one point of a log. Immutable.
 *
 * @param lines as in a configuration file, by {@code user NAME} or by the name of the setting.
 *     Users have only hashes of passwords, and a setting with its default has no line
 * @param files travel with the lines, so that a move of slot 0 loses nothing
 */
public record ConfigTable(ConfigVersion version, Map<String, String> lines, RecordedFiles files) {
  public static final ConfigTable NONE =
      new ConfigTable(ConfigVersion.NONE, Map.of(), RecordedFiles.of(Map.of()));

  /** This table, unless the other one is newer. */
  public ConfigTable newer(ConfigTable other) {
    return other.version.isNewerThan(version) ? other : this;
  }

  public void write(WireWriter out) {
    out.value(version::write).texts(lines).value(files::write);
  }

  public static ConfigTable read(WireReader in) {
    return new ConfigTable(ConfigVersion.read(in), in.texts(), RecordedFiles.read(in));
  }
}
