package io.miniredis.server.cluster.local;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.spi.CommittedEntry;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.spi.StateMachine;
import io.miniredis.server.persistence.disk.ByteBufferChannel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The log of a group as a list in memory, which outlives its members. It needs no majority: any
 * connected member can lead, and an entry is committed when all connected members have applied it.
 * One thread at a time does all the work.
 */
final class LocalGroup {
  private static final long IDLE_MILLIS = 100;

  private final Executor thread =
      new ThreadPoolExecutor(
          0,
          1,
          IDLE_MILLIS,
          TimeUnit.MILLISECONDS,
          new LinkedBlockingQueue<>(),
          Thread.ofPlatform().daemon().name("mini-redis-cluster-log").factory());
  private final List<Member> members = new ArrayList<>();
  private final List<byte[]> entries = new ArrayList<>(); // behind the snapshot
  private byte[] snapshot = {};
  private long compacted; // the number of entries that the snapshot covers
  private Set<NodeAddress> cutOff = Set.of();
  private @Nullable Member leader;
  private long term;

  private static final class Member {
    final NodeAddress address;
    final StateMachine machine;
    long applied;
    long knownTerm; // 0 while it knows no leader

    Member(NodeAddress address, StateMachine machine) {
      this.address = address;
      this.machine = machine;
    }
  }

  GroupLog logOf(NodeAddress address) {
    return new Log(address);
  }

  void setCutOff(Set<NodeAddress> nodes) {
    reconfigure(() -> cutOff = nodes);
  }

  /** Returns when the leader serves, whose first entry is queued behind the election. */
  private void reconfigure(Runnable change) {
    CompletableFuture.runAsync(change, thread)
        .thenRunAsync(this::elect, thread)
        .thenRunAsync(() -> {}, thread)
        .join();
  }

  private List<Member> connected() {
    return members.stream().filter(member -> !cutOff.contains(member.address)).toList();
  }

  private void elect() {
    connected().forEach(this::catchUp);
    List<Member> candidates = connected();
    if (!candidates.contains(leader)) {
      leader = candidates.isEmpty() ? null : candidates.getFirst();
      term++;
    }
    for (Member member : members) {
      if (member.knownTerm != 0 && (member.knownTerm != term || !candidates.contains(member))) {
        member.knownTerm = 0;
        member.machine.leaderLost();
      }
    }
    candidates.stream().filter(member -> member.knownTerm == 0).forEach(this::announceLeader);
  }

  private void announceLeader(Member member) {
    member.knownTerm = term;
    if (member == leader) {
      member.machine.leads(term);
    } else {
      member.machine.follows(requireNonNull(leader).address, term);
    }
  }

  private void commit(byte[] entry) {
    entries.add(entry);
    connected().stream().filter(member -> member != leader).forEach(this::catchUp);
    catchUp(requireNonNull(leader)); // last, as it replies
  }

  private void catchUp(Member member) {
    try {
      if (member.applied < compacted) {
        member.machine.restore(new ByteBufferChannel(ByteBuffer.wrap(snapshot)));
        member.applied = compacted;
      }
      while (member.applied < compacted + entries.size()) {
        member.machine.apply(new Entry(member, (int) (member.applied++ - compacted)));
      }
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      members.remove(member);
      member.machine.failed(e.toString());
    }
  }

  private final class Entry implements CommittedEntry {
    private final Member reader;
    private final int index;

    Entry(Member reader, int index) {
      this.reader = reader;
      this.index = index;
    }

    @Override
    public ByteBuffer data() {
      return ByteBuffer.wrap(entries.get(index));
    }

    @Override
    public void saveSnapshot(SnapshotSource source) {
      try (source) {
        if (reader == leader) {
          ByteArrayOutputStream out = new ByteArrayOutputStream();
          source.writeTo(Channels.newChannel(out));
          snapshot = out.toByteArray();
          entries.subList(0, index + 1).clear();
          compacted += index + 1;
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void readHistory(History history) throws IOException {
      if (compacted > 0) {
        history.snapshot(new ByteBufferChannel(ByteBuffer.wrap(snapshot)));
      }
      for (byte[] entry : entries.subList(0, index)) {
        history.entry(ByteBuffer.wrap(entry));
      }
    }
  }

  private final class Log implements GroupLog {
    private final NodeAddress self;

    Log(NodeAddress self) {
      this.self = self;
    }

    @Override
    public void start(StateMachine machine) {
      reconfigure(() -> members.add(new Member(self, machine)));
    }

    private boolean leads(long inTerm) {
      return inTerm == term
          && leader != null
          && leader.address.equals(self)
          && members.contains(leader);
    }

    @Override
    public void propose(long inTerm, byte[] entry, Runnable failed) {
      thread.execute(
          () -> {
            if (leads(inTerm)) {
              commit(entry);
            } else {
              failed.run();
            }
          });
    }

    @Override
    public void confirmLeadership(long inTerm, Consumer<Boolean> result) {
      thread.execute(() -> result.accept(leads(inTerm)));
    }

    @Override
    public CompletableFuture<Void> transferLeadership(NodeAddress successor) {
      return CompletableFuture.runAsync(
          () -> {
            leader =
                connected().stream()
                    .filter(member -> member.address.equals(successor))
                    .findFirst()
                    .orElseThrow(
                        () -> new IllegalStateException(successor.endpoint() + " is unreachable"));
            term++;
            elect();
          },
          thread);
    }

    @Override
    public CompletableFuture<Void> changeMembers(List<NodeAddress> next) {
      return CompletableFuture.failedFuture(
          new UnsupportedOperationException("The nodes of an embedded cluster are fixed"));
    }

    @Override
    public Map<String, Long> statistics() {
      return Map.of();
    }

    @Override
    public void close() {
      reconfigure(() -> members.removeIf(member -> member.address.equals(self)));
    }
  }
}
