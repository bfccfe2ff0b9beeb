package io.miniredis.server.cluster.local;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.spi.CommittedEntry;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.spi.SpillBuffer;
import io.miniredis.server.cluster.spi.StateMachine;
import io.miniredis.server.config.type.FileErrors;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log of an embedded group, in place of Raft: it outlives its members, but not the JVM. A
 * connected member leads if there is a quorum, and an entry is committed when all connected members
 * have applied it. A single thread does all the work.
 */
final class LocalGroup {
  private static final Logger LOG = LoggerFactory.getLogger(LocalGroup.class);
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
  private final LocalEntries entries = new LocalEntries();
  private SpillBuffer snapshot = new SpillBuffer();
  private Set<NodeAddress> cutOff = Set.of();
  private @Nullable Member leader;
  private final AtomicLong term = new AtomicLong();
  private final int quorum;

  /**
   * Creates an empty log.
   *
   * @param quorum the number of connected members that a leader needs, including itself
   */
  LocalGroup(int quorum) {
    this.quorum = quorum;
  }

  private static final class Member {
    final NodeAddress address;
    final StateMachine machine;
    // The log position of the next entry that this member must apply.
    long applied;
    // The term of the leader that this member knows; 0 while it knows none.
    long knownTerm;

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

  /** Deletes the group's log entries and snapshot. Call it after all members have stopped. */
  void close() {
    reconfigure(() -> {
      close(entries);
      close(snapshot);
    });
  }

  private static void close(Closeable part) {
    try {
      part.close();
    } catch (IOException e) {
      LOG.warn("Could not close a temporary file of the Raft log: {}", FileErrors.describe(e));
    }
  }

  /**
   * Runs a change of the group's members or their connectivity, elects a leader, and waits until
   * that leader has committed its first entry.
   */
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
    List<Member> candidates = connected().size() < quorum ? List.of() : connected();
    if (leader == null || !candidates.contains(leader)) {
      boolean isNew = entries.end() == 0;
      leader =
          candidates.stream()
              .filter(member -> isNew || member.machine.mayLead())
              .findFirst()
              .orElse(null);
      term.incrementAndGet();
    }
    for (Member member : members) {
      if (member.knownTerm != 0
          && (member.knownTerm != term.get() || !candidates.contains(member))) {
        member.knownTerm = 0;
        member.machine.leaderLost();
      }
    }
    if (leader != null) {
      candidates.stream().filter(member -> member.knownTerm == 0).forEach(this::announceLeader);
    }
  }

  private void announceLeader(Member member) {
    member.knownTerm = term.get();
    if (member == leader) {
      member.machine.leads(term.get());
    } else {
      member.machine.follows(requireNonNull(leader).address, term.get());
    }
  }

  private void commit(byte[] entry) {
    try {
      entries.add(entry);
    } catch (IOException e) {
      fail(requireNonNull(leader), e);
      return;
    }
    connected().stream()
        .filter(member -> member != leader && !member.machine.waitsForLeader())
        .forEach(this::catchUp);
    catchUp(requireNonNull(leader)); // the leader applies last, because it then replies
    connected().forEach(this::catchUp);
  }

  private void catchUp(Member member) {
    try {
      if (member.applied < entries.start()) {
        member.machine.restore(snapshot.open());
        member.applied = entries.start();
      }
      while (member.applied < entries.end()) {
        Entry entry = new Entry(member, member.applied);
        member.applied = entry.end;
        member.machine.apply(entry);
      }
    } catch (IOException | RuntimeException | OutOfMemoryError e) {
      fail(member, e);
    }
  }

  private void fail(Member member, Throwable cause) {
    members.remove(member);
    member.machine.failed(FileErrors.describe(cause));
  }

  private final class Entry implements CommittedEntry {
    private final Member reader;
    private final long position;
    private final ByteBuffer data;
    private final long end;

    Entry(Member reader, long position) throws IOException {
      this.reader = reader;
      this.position = position;
      data = entries.get(position);
      end = LocalEntries.after(position, data);
    }

    @Override
    public ByteBuffer data() {
      return data.duplicate();
    }

    @Override
    public void saveSnapshot(SnapshotSource source) {
      SpillBuffer unused = new SpillBuffer();
      try (source) {
        if (reader == leader) {
          SpillBuffer written = unused;
          source.writeTo(written);
          entries.dropBefore(end);
          unused = snapshot;
          snapshot = written;
        }
        // A follower reports success without saving: it would restart from the leader's snapshot.
        source.ended(true);
      } catch (IOException e) {
        LOG.warn(
            "Could not save a snapshot, so the Raft log is not compacted: {}",
            FileErrors.describe(e));
      } finally {
        source.ended(false);
        close(unused);
      }
    }

    @Override
    public void readHistory(History history) throws IOException {
      if (entries.start() > 0) {
        history.snapshot(snapshot.open());
      }
      for (long at = entries.start(); at < position; ) {
        ByteBuffer entry = entries.get(at);
        at = LocalEntries.after(at, entry);
        history.entry(entry);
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
      return inTerm == term.get()
          && leader != null
          && leader.address.equals(self)
          && members.contains(leader);
    }

    @Override
    public void propose(long inTerm, byte[] entry, Runnable failed) {
      thread.execute(() -> {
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
            term.incrementAndGet();
            elect();
          },
          thread);
    }

    @Override
    public void candidacyChanged() {
      thread.execute(LocalGroup.this::elect);
    }

    @Override
    public CompletableFuture<Void> changeMembers(List<NodeAddress> next) {
      return CompletableFuture.failedFuture(
          new UnsupportedOperationException("The membership of embedded nodes cannot be changed"));
    }

    @Override
    public long term() {
      return term.get();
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
