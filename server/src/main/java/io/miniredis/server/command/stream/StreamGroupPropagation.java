package io.miniredis.server.command.stream;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.stream.PendingEntry;
import io.miniredis.server.value.stream.StreamGroup;
import io.miniredis.server.value.stream.StreamId;
import java.util.ArrayList;
import java.util.List;

/**
 * Propagates the changes of a group and its pending entries: which entries a consumer gets depends
 * on the time, so they are named.
 */
final class StreamGroupPropagation {
  private final Call call;
  private final int key;
  private final int group;
  private final int consumer;
  private final StreamGroup state;
  private final StreamId stood;
  private final List<StreamId> first = new ArrayList<>(); // delivered for the first time
  private final List<StreamId> acknowledged = new ArrayList<>();
  private boolean changed;
  private boolean reread;

  /**
   * Must be created before the first change.
   *
   * @param group the argument of the group, followed by that of the consumer
   */
  StreamGroupPropagation(Call call, int key, int group, StreamGroup state) {
    this.call = call;
    this.key = key;
    this.group = group;
    this.consumer = group + 1;
    this.state = state;
    this.stood = state.lastDelivered();
  }

  /** Propagates a new consumer. */
  void consumerCreated() {
    if (call.propagation().isPropagated()) {
      call.propagation()
          .effect("XGROUP")
          .add("CREATECONSUMER")
          .add(call.arg(key))
          .add(call.arg(group))
          .add(call.arg(consumer))
          .end();
    }
  }

  /** Propagates a pending entry that has another consumer or was delivered again. */
  void delivered(PendingEntry p) {
    changed = true;
    if (call.propagation().isPropagated()) {
      claim(p.deliveredAt(), p.deliveries(), List.of(p.id()));
    }
  }

  /** Propagates that a consumer has read its own pending entry, which is no reason to save. */
  void reread(PendingEntry p) {
    reread = true;
    delivered(p);
  }

  /** Propagates the first delivery of an entry, now. */
  void deliveredFirst(long ms, long seq) {
    changed = true;
    if (call.propagation().isPropagated()) {
      first.add(new StreamId(ms, seq));
    }
  }

  /** Propagates that an entry is no longer pending. */
  void acknowledged(StreamId id) {
    changed = true;
    if (call.propagation().isPropagated()) {
      acknowledged.add(id);
    }
  }

  /** Ends the propagated effects. An empty read is not propagated. */
  void end() {
    boolean moved = !state.lastDelivered().equals(stood);
    if (!changed && !moved) {
      call.resized(key); // the list of pending entries may have been reordered
      return;
    }
    call.changed(key, KeyspaceEvent.UNPUBLISHED, reread ? 0 : 1);
    if (!acknowledged.isEmpty()) {
      Effects effect = call.propagation().effect("XACK").add(call.arg(key)).add(call.arg(group));
      acknowledged.forEach(id -> id(effect, id));
      effect.end();
    }
    if (!first.isEmpty()) {
      claim(call.time(), 1, first);
    }
    if (moved && call.propagation().isPropagated()) {
      Effects effect =
          call.propagation().effect("XGROUP").add("SETID").add(call.arg(key)).add(call.arg(group));
      long read = Math.max(StreamGroup.UNKNOWN, state.entriesRead()); // a restored one may be less
      id(effect, state.lastDelivered()).add("ENTRIESREAD").add(read).end();
    }
  }

  private void claim(long at, long deliveries, List<StreamId> ids) {
    Effects effect =
        call.propagation()
            .effect("XCLAIM")
            .add(call.arg(key))
            .add(call.arg(group))
            .add(call.arg(consumer))
            .add(0);
    for (StreamId id : ids) {
      id(effect, id);
    }
    effect.add("TIME").add(at).add("RETRYCOUNT").add(deliveries).add("FORCE").add("JUSTID").end();
  }

  private static Effects id(Effects effect, StreamId id) {
    return effect.add(id.toString());
  }
}
