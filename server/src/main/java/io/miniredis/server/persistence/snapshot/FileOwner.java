package io.miniredis.server.persistence.snapshot;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;

/**
 * The server that has written the base of an append-only file, among those that share {@code dir}.
 *
 * @param snapshotName its {@code dbfilename}
 * @param address its ports and its Unix socket
 * @param isByDefault whether {@code appendonly} was not set. The file then belongs to the snapshot
 *     of that name, as the server's data would without the file
 */
public record FileOwner(String snapshotName, String address, boolean isByDefault) {
  public static FileOwner of(Config config) {
    return new FileOwner(
        config.get(Settings.DBFILENAME),
        String.join(
            " ",
            config.text(Settings.PORT),
            config.text(Settings.TLS_PORT),
            config.text(Settings.UNIXSOCKET)),
        config.appendsByDefault());
  }

  public FileOwner withSnapshotName(String name) {
    return new FileOwner(name, address, isByDefault);
  }

  /** Whether both differ. One alone proves nothing: an operator may have changed it. */
  public boolean isOtherThan(FileOwner server) {
    return !snapshotName.equals(server.snapshotName) && !address.equals(server.address);
  }
}
