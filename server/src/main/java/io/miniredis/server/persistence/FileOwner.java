package io.miniredis.server.persistence;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;

/**
 * The server that has written the base of an append-only file, among those that share {@code dir}.
 * Such servers differ in both fields. One alone proves nothing: an operator may have changed it.
 *
 * @param snapshotName its {@code dbfilename}
 * @param address its ports and its Unix socket
 */
record FileOwner(String snapshotName, String address) {
  static FileOwner of(Config config) {
    return new FileOwner(
        config.get(Settings.DBFILENAME),
        String.join(
            " ",
            config.text(Settings.PORT),
            config.text(Settings.TLS_PORT),
            config.text(Settings.UNIXSOCKET)));
  }

  boolean isOtherThan(FileOwner server) {
    return !snapshotName.equals(server.snapshotName) && !address.equals(server.address);
  }
}
