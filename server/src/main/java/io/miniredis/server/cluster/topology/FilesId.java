package io.miniredis.server.cluster.topology;

import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;

/**
 * Identifies the users and settings in the files of a member, so that a heartbeat can tell the
 * leader of a change.
 *
 * @param reading random, and new when the member starts, or loads or saves its ACL file
 * @param rewrites counts its CONFIG REWRITEs since then
 */
public record FilesId(long reading, long rewrites) {
  public WireWriter write(WireWriter out) {
    return out.number(reading).number(rewrites);
  }

  public static FilesId read(WireReader in) {
    return new FilesId(in.number(), in.number());
  }
}
