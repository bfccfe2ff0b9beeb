package io.miniredis.server.config.table;

import io.miniredis.server.config.Config;

/** The sections of the settings in the documentation. */
public enum SettingGroup {
  SERVER("Server"),
  NETWORK("Network and clients"),
  TLS("TLS"),
  SECURITY("Security"),
  MEMORY("Memory and expiry"),
  ENCODING("Encodings of values"),
  TIME_SERIES("Time series"),
  OBSERVING("Logs and observation"),
  PERSISTENCE("Persistence"),
  REPLICATION("Replication"),
  CLUSTER("Cluster"),
  SEARCH("Search");

  /** The maximum number of settings in one group, as {@link Config}'s arrays are laid out. */
  public static final int ROOM = 64;

  private final String title;

  SettingGroup(String title) {
    this.title = title;
  }

  public String title() {
    return title;
  }

  int firstIndex() {
    return ordinal() * ROOM;
  }
}
