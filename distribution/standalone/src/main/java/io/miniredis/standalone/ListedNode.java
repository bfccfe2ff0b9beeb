package io.miniredis.standalone;

import io.miniredis.server.cluster.topology.SlotSet;
import java.util.BitSet;

/**
 * A line of CLUSTER NODES.
 *
 * @param master the id of its shard's leader, which may be its own
 * @param importing the slots in that state, which a node lists only for itself; likewise {@code
 *     migrating}
 */
record ListedNode(
    String id,
    String address,
    boolean isSelf,
    String master,
    SlotSet slots,
    SlotSet importing,
    SlotSet migrating) {
  private static final int FIRST_SLOTS = 8;

  static ListedNode parse(String line) {
    String[] fields = line.split(" ", -1);
    BitSet slots = new BitSet();
    BitSet importing = new BitSet();
    BitSet migrating = new BitSet();
    for (int i = FIRST_SLOTS; i < fields.length; i++) {
      String[] parts = fields[i].split("-", -1);
      if (fields[i].startsWith("[")) {
        (parts[1].equals("<") ? importing : migrating).set(Integer.parseInt(parts[0].substring(1)));
      } else {
        slots.set(Integer.parseInt(parts[0]), Integer.parseInt(parts[parts.length - 1]) + 1);
      }
    }
    return new ListedNode(
        fields[0],
        fields[1].substring(0, fields[1].indexOf('@')),
        fields[2].contains("myself"),
        fields[3].equals("-") ? fields[0] : fields[3],
        SlotSet.of(slots),
        SlotSet.of(importing),
        SlotSet.of(migrating));
  }

  boolean isLeader() {
    return id.equals(master);
  }
}
