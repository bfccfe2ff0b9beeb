package io.miniredis.server.config.table;

import io.miniredis.server.config.type.SettingNumbers;
import io.miniredis.server.value.bytes.Case;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * The table of all settings: those of Redis, and a few of our own. Each group has its own file, but
 * all are members of this class: {@code Settings.PORT}. The rows of extensions follow them.
 */
public final class Settings
    implements ServerSettings,
        NetworkSettings,
        TlsSettings,
        SecuritySettings,
        MemorySettings,
        EncodingSettings,
        MonitoringSettings,
        PersistenceSettings,
        ReplicationSettings,
        ClusterSettings,
        ReplicationGroupSettings,
        TestingSettings {
  private static final List<SettingTable> TABLES =
      List.of(
          SERVER,
          NETWORK,
          TLS,
          SECURITY,
          MEMORY,
          ENCODING,
          OBSERVING,
          PERSISTENCE,
          REPLICATION,
          CLUSTER,
          GROUP,
          TESTING);

  private static final List<Setting<?>> ALL = numberedRows();

  private static final Map<String, Setting<?>> BY_NAME = byName();

  private static final List<Setting<?>> SHARED_ROWS =
      List.of(
          NOTIFY_KEYSPACE_EVENTS,
          BUSY_REPLY_THRESHOLD,
          ACL_PUBSUB_DEFAULT,
          TIMEOUT,
          PROTO_MAX_BULK_LEN,
          CLIENT_QUERY_BUFFER_LIMIT,
          CLIENT_OUTPUT_BUFFER_LIMIT,
          TRACKING_TABLE_MAX_KEYS,
          SANITIZE_DUMP_PAYLOAD,
          CLUSTER_MAX_FEATURE_VERSION,
          CLUSTER_DIGEST_INTERVAL,
          CLUSTER_PROGRESS_TIMEOUT,
          CLUSTER_REQUIRE_FULL_COVERAGE);

  private Settings() {}

  /**
   * Whether CONFIG SET changes a setting on all members of a group. Such settings decide about
   * replies and data: those of memory, encodings and extensions, and a few others. The rest
   * describe one machine.
   */
  public static boolean isShared(Setting<?> setting) {
    boolean ofMachine =
        TABLES.stream()
            .anyMatch(table ->
                !table.equals(MEMORY) && !table.equals(ENCODING) && table.rows().contains(setting));
    return setting.mutable()
        && setting.effective()
        && !setting.secret()
        && (!ofMachine || SHARED_ROWS.contains(setting));
  }

  /** Whether a group orders its changes by the log: it is shared, or it is {@code requirepass}. */
  public static boolean isReplicated(Setting<?> setting) {
    return setting.equals(REQUIREPASS) || isShared(setting);
  }

  /** All settings, including hidden ones, in the order of the table. */
  public static List<Setting<?>> all() {
    return ALL;
  }

  /** Finds a setting by its name or alias, in any case; null if there is none. */
  public static @Nullable Setting<?> find(String name) {
    return BY_NAME.get(Case.lower(name));
  }

  /**
   * Parses a number of bytes with an optional unit: {@code 100}, {@code 64mb}.
   *
   * @return a negative number if the text is invalid
   */
  public static long bytes(String text) {
    return SettingNumbers.bytes(text);
  }

  private static List<Setting<?>> numberedRows() {
    List<Setting<?>> rows = new ArrayList<>();
    for (SettingTable table : TABLES) {
      rows.addAll(table.rows());
    }
    for (SettingSource source :
        ServiceLoader.load(SettingSource.class, SettingSource.class.getClassLoader())) {
      rows.addAll(source.settings());
    }
    for (int i = 0; i < rows.size(); i++) {
      rows.get(i).index(i);
    }
    return List.copyOf(rows);
  }

  private static Map<String, Setting<?>> byName() {
    Map<String, Setting<?>> map = new HashMap<>();
    for (Setting<?> setting : ALL) {
      put(map, setting.name(), setting);
      for (String alias : setting.aliases()) {
        put(map, alias, setting);
      }
    }
    return map;
  }

  private static void put(Map<String, Setting<?>> map, String name, Setting<?> setting) {
    if (map.put(name, setting) != null) {
      throw new IllegalStateException("duplicate setting name " + name);
    }
  }
}
