package io.miniredis.server.config.table;

import static io.miniredis.server.config.table.Setting.Trait.EFFECTIVE;
import static io.miniredis.server.config.table.Setting.Trait.HIDDEN;
import static io.miniredis.server.config.table.Setting.Trait.IMMUTABLE;
import static io.miniredis.server.config.table.Setting.Trait.SECRET;

import io.miniredis.server.config.type.SettingValidators;

/** Rows of {@link Settings}: the ways to the leader of a replication group. */
interface ReplicationGroupSettings {
  SettingTable GROUP = new SettingTable("High availability");

  /** Port on which every node of a replication group serves the leader's data; 0 disables it. */
  Setting<Integer> LEADER_PORT =
      GROUP.integer("leader-port", 0, 0, 65535).with(IMMUTABLE, HIDDEN, EFFECTIVE);

  /** Port on which a node of a replication group answers as a Sentinel; 0 disables it. */
  Setting<Integer> SENTINEL_PORT =
      GROUP.integer("sentinel-port", 0, 0, 65535).with(IMMUTABLE, HIDDEN, EFFECTIVE);

  /** Name by which Sentinel clients ask for the replication group. */
  Setting<String> SENTINEL_MASTER_NAME =
      GROUP
          .text("sentinel-master-name", "mymaster", "a word", SettingValidators::masterName)
          .with(IMMUTABLE, HIDDEN, EFFECTIVE);

  /** Password of the Sentinel port; none if empty. */
  Setting<String> SENTINEL_PASSWORD =
      GROUP.text("sentinel-password", "").with(SECRET, IMMUTABLE, HIDDEN, EFFECTIVE);

  /** Sentinel port that clients are given; 0 is sentinel-port. */
  Setting<Integer> SENTINEL_ANNOUNCE_PORT =
      GROUP.integer("sentinel-announce-port", 0, 0, 65535).with(IMMUTABLE, HIDDEN, EFFECTIVE);
}
