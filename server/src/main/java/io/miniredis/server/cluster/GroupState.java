package io.miniredis.server.cluster;

import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a group beside its keys. A published instance never changes: {@link
 * GroupMember#update} edits a copy.
 */
final class GroupState {
  /**
   * Slots that were offered to another group. They are not served until it takes or declines them.
   */
  record Handoff(String attempt, String target, SlotSet slots) {}

  GroupInfo group;
  ClusterMetadata metadata = ClusterMetadata.EMPTY;
  @Nullable Handoff handoff;

  /** Slots of other groups whose keys are to be deleted here. */
  SlotSet garbage = SlotSet.EMPTY;

  /** The last handoff that was taken from each group. */
  Map<String, String> taken = Map.of();

  // CLUSTER SETSLOT: the id of the other group, by slot
  Map<Integer, String> migrating = Map.of();
  Map<Integer, String> importing = Map.of();

  GroupState(GroupInfo group) {
    this.group = group;
  }

  boolean isFounded() {
    return !group.id().isEmpty();
  }

  boolean serves(int slot) {
    return group.slots().contains(slot) && (handoff == null || !handoff.slots.contains(slot));
  }

  /** Whether CLUSTER SETSLOT has begun to move one of these slots. */
  boolean isAnyOpen(SlotSet slots) {
    return Stream.concat(migrating.keySet().stream(), importing.keySet().stream())
        .anyMatch(slots::contains);
  }

  void addSlots(SlotSet slots, long epoch) {
    group = group.withSlots(group.slots().plus(slots), epoch);
    garbage = garbage.minus(slots);
    importing.keySet().removeIf(slots::contains);
  }

  void removeSlots(SlotSet slots) {
    group = group.withSlots(group.slots().minus(slots), group.epoch());
    migrating.keySet().removeIf(slots::contains);
  }

  GroupState copy() {
    return read(new WireReader(write(new WireWriter()).toBytes()));
  }

  WireWriter write(WireWriter out) {
    group.write(out);
    metadata
        .write(out)
        .slots(garbage)
        .map(taken, (source, attempt) -> out.text(source).text(attempt));
    out.map(migrating, (slot, other) -> out.number(slot).text(other));
    out.map(importing, (slot, other) -> out.number(slot).text(other));
    out.flag(handoff != null);
    return handoff == null
        ? out
        : out.text(handoff.attempt).text(handoff.target).slots(handoff.slots);
  }

  static GroupState read(WireReader in) {
    GroupState state = new GroupState(GroupInfo.read(in));
    state.metadata = ClusterMetadata.read(in);
    state.garbage = in.slots();
    state.taken = in.map(in::text, in::text);
    state.migrating = in.map(in::slot, in::text);
    state.importing = in.map(in::slot, in::text);
    state.handoff = in.flag() ? new Handoff(in.text(), in.text(), in.slots()) : null;
    return state;
  }
}
