package io.miniredis.server.cluster.simulation;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.cluster.simulation.SimulatedGroup.Entry;
import io.miniredis.server.cluster.spi.AppliedLog;
import io.miniredis.server.cluster.spi.CommittedEntry;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.spi.StateMachine;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.space.DiskSpace;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One member of a small Raft, with the timeouts and the order of events of {@code extensions/raft}.
 *
 * <p>Entries, acknowledgements and heartbeats travel over the {@link SimulatedNetwork}. Two
 * shortcuts keep it short: a message carries the leader's whole log, as a pointer, and an election
 * is one step. Only a bare majority votes, so the old leader often does not know that it is
 * deposed.
 */
final class SimulatedLog implements GroupLog {
  private static final int HEARTBEAT_MILLIS = 100;
  private static final int ELECTION_MILLIS = 1000;
  private static final int READ_TIMEOUT_MILLIS = 300;

  /** A snapshot of the state up to and including an entry. */
  static final class Snapshot {
    final Entry last;
    final byte[] bytes;

    Snapshot(Entry last, byte[] bytes) {
      this.last = last;
      this.bytes = bytes;
    }
  }

  /** The part of a member's state that survives a crash. */
  static final class Storage {
    private List<NodeAddress> initialMembers;
    private long term;
    Entry last;
    private byte @Nullable [] metadata;
    private final Set<Mark> marks = EnumSet.noneOf(Mark.class);
    @Nullable Snapshot snapshot;
    final SimulatedSpace space = new SimulatedSpace();

    Storage(SimulatedGroup group, NodeAddress self) {
      last = group.entry(0);
      initialMembers = last.members.contains(self) ? last.members : List.of();
    }

    /**
     * Replaces the disk by an empty one. The member still votes as if it had its log, as a real one
     * does after its admission.
     */
    void wipe(List<NodeAddress> members) {
      initialMembers = members;
      metadata = null;
      marks.clear();
      snapshot = null;
      space.wipe(last);
    }

    /** Stores a snapshot of the member's own, if the disk has room. */
    boolean save(Snapshot next) {
      boolean fits = space.save(next, last);
      snapshot = fits ? next : snapshot;
      return fits;
    }

    void fillDisk() {
      space.fill(last);
    }
  }

  /** What a leader knows of another node. */
  private static final class Progress {
    int matched;
    long round;
    long answeredMillis;
  }

  private record Append(long term, Entry last, int commitIndex, @Nullable Snapshot snapshot) {}

  private record Proposal(int index, Runnable failed) {}

  private record Read(long round, Consumer<Boolean> result) {}

  private record Change(List<NodeAddress> members, CompletableFuture<Void> done) {}

  private final Simulation simulation;
  private final SimulatedGroup group;
  private final NodeAddress self;
  private final Storage storage;
  private final Scheduler.OwnedLoop loop;
  final SimulatedApplier applier;

  private @Nullable NodeAddress leader;
  private int commitIndex;
  private long heardMillis;
  private long campaignMillis;
  private @Nullable NodeAddress laggingCandidate;
  private long stalledMillis = -1;
  private boolean refusesProposal;
  private long keptFree;
  private long resignedTerm = -1;

  // of a leader
  private final Map<NodeAddress, Progress> followers = new LinkedHashMap<>();
  private final Deque<Proposal> proposals = new ArrayDeque<>();
  private final Deque<Read> reads = new ArrayDeque<>();
  private int firstIndexOfTerm;
  private long round;
  private @Nullable Change change;
  private @Nullable NodeAddress successor;
  private long transferMillis;

  SimulatedLog(
      Simulation simulation,
      SimulatedGroup group,
      NodeAddress self,
      Storage storage,
      Scheduler scheduler,
      Shards shards) {
    this.simulation = simulation;
    this.group = group;
    this.self = self;
    this.storage = storage;
    loop = scheduler.newLoop("raft");
    applier = new SimulatedApplier(simulation, group, self, storage, scheduler, shards);
  }

  @Override
  public void start(StateMachine machine) throws IOException {
    commitIndex = applier.start(machine, storage.initialMembers);
    group.running.put(self, this);
    postponeCampaign();
    loop.execute(this::tick);
  }

  @Override
  public void close() {
    group.running.remove(self, this);
    loop.close();
    applier.close();
  }

  private void tick() {
    long now = simulation.now();
    if (!holdsLeadership()) {
      if (now >= campaignMillis) {
        loseLeader();
        campaign(/* forced= */ false);
      }
    } else if (!isMajority(storage.last.members, this::isAlive)) {
      loseLeader();
    } else {
      heardMillis = now;
      if (successor != null && now - transferMillis >= ELECTION_MILLIS) {
        successor = null;
        announceLeadership();
      }
      advanceChange();
      replicate();
    }
    loop.schedule(this::tick, HEARTBEAT_MILLIS);
  }

  private void send(NodeAddress to, Consumer<SimulatedLog> message) {
    SimulatedLog receiver = group.running.get(to);
    if (receiver != null) {
      simulation.network.send(self, to, receiver.loop, () -> message.accept(receiver));
    }
  }

  // ---- faults

  /**
   * Stalls the disk, so that this member stores no entries and casts no votes, or ends the stall.
   */
  void stallDisk(boolean stalls) {
    stalledMillis = stalls ? simulation.now() : -1;
  }

  private boolean isStalled() {
    return stalledMillis >= 0;
  }

  /** Sets whether the next proposal is refused, as by an overloaded log. */
  void refuseProposal(boolean refuses) {
    refusesProposal = refuses;
  }

  // ---- elections

  private boolean holdsLeadership() {
    return self.equals(leader);
  }

  private boolean leads(long term) {
    return isLeader() && successor == null && storage.term == term;
  }

  @Override
  public boolean isLeader() {
    return holdsLeadership() && resignedTerm != storage.term;
  }

  @Override
  public boolean followsLeader() {
    return leader != null
        && !leader.equals(self)
        && simulation.now() - heardMillis < ELECTION_MILLIS;
  }

  @Override
  public @Nullable NodeAddress electedLeader() {
    if (isLeader()) {
      return self;
    }
    return followsLeader() ? leader : null;
  }

  @Override
  public void resign() {
    simulation.trace.add(self, "resigns");
    simulation.count("resignations");
    resignedTerm = storage.term;
  }

  @Override
  public void betweenEntries(CommittedEntry.Continuation<AppliedLog> task) {
    applier.betweenEntries(task);
  }

  @Override
  public void campaign() {
    loop.execute(() -> campaign(/* forced= */ true));
  }

  private void postponeCampaign() {
    campaignMillis = simulation.now() + ELECTION_MILLIS + simulation.random.nextInt(500);
  }

  private void campaign(boolean forced) {
    postponeCampaign();
    List<NodeAddress> members = storage.last.members;
    boolean mayCampaign = applier.mayLead() || (laggingCandidate != null && !forced);
    if (holdsLeadership() || isStalled() || !mayCampaign || !members.contains(self)) {
      return;
    }
    List<SimulatedLog> voters = new ArrayList<>();
    for (NodeAddress node : members) {
      SimulatedLog other = group.running.get(node);
      if (other != null && !node.equals(self) && other.votesFor(this, forced)) {
        voters.add(other);
      }
    }
    int needed = members.size() / 2;
    if (voters.size() >= needed) {
      observe(group.nextTerm());
      Collections.shuffle(voters, simulation.random);
      voters.subList(0, needed).forEach(voter -> voter.observe(storage.term));
      lead();
    } else if (forced) {
      observe(group.nextTerm());
    }
  }

  private boolean votesFor(SimulatedLog candidate, boolean forced) {
    boolean hasLeader = leader != null && simulation.now() - heardMillis < ELECTION_MILLIS;
    if (isStalled() || (hasLeader && !forced) || !simulation.network.talk(candidate.self, self)) {
      return false;
    }
    if (storage.last.isNewerThan(candidate.storage.last)) {
      laggingCandidate = candidate.self;
      return false;
    }
    return true;
  }

  private void observe(long term) {
    if (term > storage.term) {
      storage.term = term;
      loseLeader();
    }
  }

  private void loseLeader() {
    if (leader != null && successor == null) {
      applier.deliver("has no leader", StateMachine::leaderLost);
    }
    leader = null;
    successor = null;
    followers.clear();
    proposals.forEach(proposal -> loop.execute(proposal.failed));
    proposals.clear();
    failReads();
    endChange("The change of the members was interrupted");
    postponeCampaign();
  }

  private void lead() {
    simulation.trace.add(self, "is elected in term", storage.term);
    group.elected(self);
    leader = self;
    heardMillis = simulation.now();
    storage.last.members.forEach(this::track);
    firstIndexOfTerm = storage.last.index + 1;
    append(storage.last.members, null);
    simulation.criticalMoment(self, 6);
  }

  private void track(NodeAddress node) {
    if (!node.equals(self)) {
      followers.computeIfAbsent(node, n -> new Progress()).answeredMillis = simulation.now();
    }
  }

  /**
   * Tells the state machine that it leads. A member that may not lead hands over instead: it was
   * elected only to bring another one up to date.
   */
  private void announceLeadership() {
    long term = storage.term;
    applier.deliver(
        "leads in term " + term,
        machine -> {
          if (machine.mayLead()) {
            machine.leads(term);
          } else {
            loop.execute(() -> handOverLeadership(term));
          }
        });
  }

  private void handOverLeadership(long term) {
    if (leads(term)) {
      NodeAddress lagging = laggingCandidate;
      laggingCandidate = null;
      beginTransfer(lagging != null ? lagging : simulation.anyOf(List.copyOf(followers.keySet())));
    }
  }

  @Override
  public CompletableFuture<Void> transferLeadership(NodeAddress member) {
    return CompletableFuture.runAsync(
        () -> {
          requireIdleLeader();
          if (!isAlive(member)) {
            throw new IllegalStateException(member + " is not a member, or is unreachable");
          }
          if (!member.equals(self)) {
            beginTransfer(member);
          }
        },
        loop);
  }

  private void requireIdleLeader() {
    if (!leads(storage.term) || commitIndex < firstIndexOfTerm || change != null) {
      throw new IllegalStateException("Not leader, or busy");
    }
  }

  private void beginTransfer(NodeAddress member) {
    successor = member;
    transferMillis = simulation.now();
    simulation.criticalMoment(member, 6);
    applier.deliver("hands over to " + member.port(), StateMachine::leaderLost);
    failReads();
    replicate();
  }

  // ---- replication

  @Override
  public void propose(long term, byte[] entry, Runnable failed) {
    if (entry.length > MAX_ENTRY_BYTES) {
      simulation.fail("an entry has " + entry.length + " bytes");
    }
    if (!leads(term) && simulation.oneIn(2)) {
      failed.run();
    } else if (!leads(term) || refusesProposal) {
      refusesProposal = false;
      loop.execute(failed);
    } else {
      simulation.beforeProposal(self, entry);
      proposals.add(new Proposal(storage.last.index + 1, failed));
      append(storage.last.members, entry);
    }
  }

  private void append(List<NodeAddress> members, byte @Nullable [] data) {
    storage.last = new Entry(storage.last, storage.term, members, data);
    replicate();
  }

  private void replicate() {
    if (!isLeader()) {
      return;
    }
    Append append = new Append(storage.term, storage.last, commitIndex, storage.snapshot);
    long sentRound = round;
    for (NodeAddress node : followers.keySet()) {
      send(node, follower -> follower.receive(self, append, sentRound));
    }
  }

  private void receive(NodeAddress from, Append append, long sentRound) {
    observe(append.term);
    long term = storage.term;
    if (append.term == term) {
      follow(from, append);
    }
    int matched = storage.last.term == append.term ? storage.last.index : 0;
    long answered = append.term == term ? sentRound : -1;
    send(from, sender -> sender.acknowledged(self, term, matched, answered));
  }

  private void follow(NodeAddress from, Append append) {
    if (leader == null) {
      leader = from;
      laggingCandidate = null;
      applier.deliver("follows " + from.port(), machine -> machine.follows(from, append.term));
    }
    heardMillis = simulation.now();
    postponeCampaign();
    boolean isTooLarge =
        simulation.network.wrongMtu.contains(from)
            && append.last.bytes - storage.last.bytes > SimulatedNetwork.MTU;
    if (isStalled() || isTooLarge) {
      return;
    }
    Snapshot snapshot = append.snapshot;
    DiskSpace space = diskSpace();
    boolean hasRoom = keptFree > 0 ? space.free() >= keptFree : space.spare() > -(512 << 10);
    if (snapshot != null
        && snapshot.last.index > commitIndex
        && (commitIndex == 0 || !storage.last.contains(snapshot.last))) {
      if (snapshot.bytes.length > space.free()) {
        return;
      }
      commitIndex = snapshot.last.index;
      applier.install(snapshot);
      storage.space.install(snapshot);
    } else if (!hasRoom && append.last.isNewerThan(storage.last)) {
      return;
    }
    if (append.last.isNewerThan(storage.last)) {
      storage.last = append.last;
    }
    commitUpTo(append.commitIndex);
  }

  private void acknowledged(NodeAddress from, long term, int matched, long answeredRound) {
    observe(term);
    Progress progress = followers.get(from);
    if (progress == null || term != storage.term || answeredRound < 0) {
      return;
    }
    progress.matched = Math.max(progress.matched, matched);
    progress.round = Math.max(progress.round, answeredRound);
    progress.answeredMillis = simulation.now();
    if (matched > commitIndex && isMajority(each -> each.matched >= matched)) {
      commit(matched);
    }
    while (!reads.isEmpty() && isMajority(each -> each.round >= reads.element().round)) {
      Read read = reads.remove();
      loop.execute(() -> read.result.accept(true));
    }
    if (from.equals(successor) && matched == storage.last.index) {
      send(from, next -> next.takeOver(term));
    }
  }

  private void takeOver(long term) {
    if (storage.term == term) {
      campaign(/* forced= */ true);
    }
  }

  private void commit(int index) {
    boolean isFirst = commitIndex < firstIndexOfTerm;
    group.commit(storage.last.at(index));
    commitUpTo(index);
    proposals.removeIf(proposal -> proposal.index <= index);
    if (isFirst) {
      announceLeadership();
    }
    if (change != null && change.members.equals(group.entry(index).members)) {
      CompletableFuture<Void> done = change.done;
      applier.deliver(
          "has changed the members", machine -> loop.execute(() -> done.complete(null)));
      change = null;
      endChange("");
    }
    if (!group.entry(index).members.contains(self)) {
      loseLeader();
    } else if (simulation.random.nextInt(4) > 0) { // otherwise the next message tells the followers
      replicate();
    }
  }

  private void commitUpTo(int index) {
    while (commitIndex < index) {
      applier.apply(group.entry(++commitIndex));
    }
  }

  private boolean isMajority(Predicate<Progress> condition) {
    return isMajority(
        storage.last.members,
        node -> node.equals(self) || condition.test(requireNonNull(followers.get(node))));
  }

  private static boolean isMajority(List<NodeAddress> members, Predicate<NodeAddress> condition) {
    int count = 0;
    for (NodeAddress node : members) {
      count += condition.test(node) ? 1 : 0;
    }
    return 2 * count > members.size();
  }

  private boolean isAlive(NodeAddress node) {
    Progress progress = followers.get(node);
    return node.equals(self)
        || (progress != null && simulation.now() - progress.answeredMillis <= ELECTION_MILLIS);
  }

  @Override
  public void confirmLeadership(long term, Consumer<Boolean> result) {
    if (leads(term)) {
      Read read = new Read(++round, result);
      reads.add(read);
      if (simulation.oneIn(2)) {
        loop.schedule(() -> timeOut(read), simulation.random.nextInt(READ_TIMEOUT_MILLIS));
      }
      replicate();
    } else {
      result.accept(false);
    }
  }

  private void timeOut(Read read) {
    if (reads.remove(read)) {
      read.result.accept(false);
    }
  }

  private void failReads() {
    reads.forEach(read -> loop.execute(() -> read.result.accept(false)));
    reads.clear();
  }

  // ---- members

  @Override
  public CompletableFuture<Void> changeMembers(List<NodeAddress> members) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    return CompletableFuture.runAsync(() -> beginChange(new Change(members, done)), loop)
        .thenCompose(begun -> done);
  }

  private void beginChange(Change next) {
    requireIdleLeader();
    List<NodeAddress> before = storage.last.members;
    if (!isMajority(next.members, node -> isAlive(node) || !before.contains(node))) {
      throw new IllegalStateException("The change would cost the majority");
    }
    List<NodeAddress> added = next.members.stream().filter(node -> !before.contains(node)).toList();
    long removed = before.stream().filter(node -> !next.members.contains(node)).count();
    if (added.size() + removed > 1) {
      simulation.fail("one change makes " + next.members + " of " + before);
    } else if (added.size() + removed == 0) {
      next.done.complete(null);
    } else {
      change = next;
      added.forEach(this::track);
      advanceChange();
    }
  }

  /** Continues a membership change. A new member is added only after it has caught up. */
  private void advanceChange() {
    List<NodeAddress> before = storage.last.members;
    if (change == null || change.members.equals(before)) {
      return;
    }
    NodeAddress added =
        change.members.stream().filter(node -> !before.contains(node)).findAny().orElse(null);
    if (added == null || requireNonNull(followers.get(added)).matched >= commitIndex) {
      append(change.members, null);
      simulation.criticalMoment(self, 4);
    } else if (!isAlive(added)) {
      endChange(added + " was not added, since it has stopped answering the leader");
    }
  }

  /** Fails a change that is under way. A node that is no member gets no more entries. */
  private void endChange(String reason) {
    if (change != null) {
      CompletableFuture<Void> done = change.done;
      loop.execute(() -> done.completeExceptionally(new IllegalStateException(reason)));
      change = null;
    }
    followers.keySet().retainAll(storage.last.members);
  }

  // ---- the disk

  @Override
  public boolean isOnDisk() {
    return true;
  }

  @Override
  public byte @Nullable [] readMetadata() {
    return storage.metadata;
  }

  @Override
  public boolean writeMetadata(byte[] bytes) {
    storage.metadata = bytes;
    return true;
  }

  @Override
  public boolean hasMark(Mark mark) {
    return storage.marks.contains(mark);
  }

  @Override
  public void setMark(Mark mark, boolean isSet) {
    if (isSet) {
      storage.marks.add(mark);
    } else {
      storage.marks.remove(mark);
    }
    simulation.criticalMoment(self, 1);
  }

  @Override
  public @Nullable String checkDisk(long timeoutMillis) {
    return isStalled() && simulation.now() - stalledMillis > timeoutMillis ? "fsync" : null;
  }

  @Override
  public DiskSpace diskSpace() {
    return storage.space.measure(storage.last);
  }

  @Override
  public void keepFree(long bytes) {
    keptFree = bytes;
  }

  @Override
  public Map<String, Long> statistics() {
    return Map.of();
  }
}
