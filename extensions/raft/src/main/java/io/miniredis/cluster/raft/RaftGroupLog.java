package io.miniredis.cluster.raft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import io.miniredis.cluster.bus.BusService;
import io.miniredis.cluster.bus.TcpBus;
import io.miniredis.cluster.bus.ThrottledLog;
import io.miniredis.cluster.storage.Checksums;
import io.miniredis.cluster.storage.DiskProbe;
import io.miniredis.cluster.storage.MemberFile;
import io.miniredis.cluster.storage.MemberIdentity;
import io.miniredis.cluster.storage.RaftLogStorage;
import io.miniredis.cluster.storage.RaftSnapshotStorage;
import io.miniredis.cluster.storage.WatchedDisk;
import io.miniredis.server.cluster.dns.NodeResolver;
import io.miniredis.server.cluster.spi.AppliedLog;
import io.miniredis.server.cluster.spi.CommittedEntry;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.spi.StateMachine;
import io.miniredis.server.cluster.topology.GroupForm;
import io.miniredis.server.config.AtomicFileWriter;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.clock.BackgroundTasks;
import io.miniredis.server.engine.space.DiskSpace;
import io.miniredis.server.metrics.DurationHistogram;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.persistence.disk.FencedDisk;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A group's Raft log, stored in the directory {@code raft}. A node that has data starts its Raft
 * member at once. A node with an empty disk first polls the other members in the background, until
 * their answers show that it can join safely ({@link Admission}).
 */
public final class RaftGroupLog implements GroupLog {
  private static final Logger LOG = LoggerFactory.getLogger(RaftGroupLog.class);
  private static final int POLL_MILLIS = 100;
  private static final int PROBES_PER_TIMEOUT = 4;
  private static final int RECOGNITION_MILLIS = 250;
  // How often a starting node polls the other members before it warns that it is still waiting.
  // Nodes never start at exactly the same time.
  private static final int QUIET_POLLS = 10;

  static {
    RaftLibrary.initialize();
  }

  private final Config config;
  private final Disk files; // for writes that need neither the reserve nor a check for hangs
  private final WatchedDisk disk;
  private final TcpBus bus;
  private final NodeAddress self;
  private final List<NodeAddress> configured;
  private final String form;
  private final Path directory;
  private final Path memberFile;
  private final Path metadataFile;
  private final Path addressFile;
  private final Path logDirectory;
  private final Path snapshotDirectory;
  private final BackgroundTasks tasks;
  private final ExecutorService workers;
  private final CompletableFuture<String> failure = new CompletableFuture<>();
  private volatile @Nullable RaftMember member;
  private volatile @Nullable DiskProbe probe;
  private volatile String obstacle = "it is starting";
  private volatile boolean closed;

  /**
   * Creates the log for the node {@code self}; {@code configured} are the members that its settings
   * list. The directory stays locked until {@code tasks} is closed.
   */
  public RaftGroupLog(
      Config config,
      Disk disk,
      TcpBus bus,
      NodeAddress self,
      List<NodeAddress> configured,
      BackgroundTasks tasks) {
    this.config = config;
    this.bus = bus;
    this.self = self;
    this.configured = configured;
    this.form = GroupForm.of(config).toString();
    this.directory = config.get(Settings.DIR).toAbsolutePath().resolve("raft");
    this.memberFile = directory.resolve("member");
    this.metadataFile = directory.resolve("metadata");
    this.addressFile = NodeResolver.fileIn(config.get(Settings.DIR));
    this.logDirectory = directory.resolve("log");
    this.snapshotDirectory = directory.resolve("snapshots");
    this.files = new FencedDisk(disk.ownerOnly(), tasks);
    this.disk = new WatchedDisk(files, logDirectory, System::nanoTime);
    this.tasks = tasks;
    this.workers =
        Executors.newCachedThreadPool(tasks.own(new DefaultThreadFactory("mini-redis-raft", true)));
  }

  @Override
  public synchronized void start(StateMachine machine) throws IOException {
    Closeable lock = disk.lock(directory);
    tasks.afterClose(() -> unlock(lock));
    config.onChange(Settings.CLUSTER_FORCE_RECOVERY, on -> resetForceRecovery());
    if (disk.exists(memberFile)) {
      startMember(readMemberFile(), machine);
      workers.execute(this::recognizeGroup);
    } else {
      createDirectories();
      bus.endQuarantine();
      bus.serve(
          BusService.STATUS,
          request ->
              CompletableFuture.completedFuture(MemberStatus.empty(configured, form).encode()));
      workers.execute(() -> enterGroup(machine));
    }
    failure.thenAcceptAsync(
        reason -> {
          if (!closed) {
            machine.failed(reason);
            close();
          }
        },
        workers);
  }

  private MemberFile readMemberFile() throws IOException {
    MemberFile file = MemberFile.read(disk, memberFile, this::fail);
    if (!file.identity().address().equals(self)) {
      throw new IOException(
          directory
              + " has the data of the node "
              + file.identity().address()
              + ", but this is "
              + self);
    }
    if (RaftLogStorage.isLost(disk, logDirectory)) {
      throw missing(logDirectory);
    }
    return file;
  }

  private void createDirectories() throws IOException {
    if (RaftLogStorage.hasEntries(disk, logDirectory) || !disk.list(snapshotDirectory).isEmpty()) {
      throw missing(memberFile);
    }
    disk.makeDirectory(directory);
    disk.makeDirectory(logDirectory);
    disk.makeDirectory(snapshotDirectory);
    RaftLogStorage.create(disk, logDirectory);
  }

  private static IOException missing(Path part) {
    return new IOException(part + " is missing. " + Checksums.RESYNCHRONIZE);
  }

  private void enterGroup(StateMachine machine) {
    ThrottledLog warnings = new ThrottledLog();
    Set<NodeAddress> others = new LinkedHashSet<>(configured);
    others.remove(self);
    try {
      for (long polls = 0; !closed; polls++) {
        Admission admission = new Admission(self, configured, form, poll(others));
        others.addAll(admission.witnesses());
        Admission.Decision decision =
            admission.decide(config.isOn(Settings.CLUSTER_FORCE_RECOVERY));
        if (decision instanceof Admission.Enter admitted) {
          enter(admitted, machine);
          return;
        }
        if (decision instanceof Admission.Wait wait) {
          obstacle = wait.reason();
        }
        if (polls >= QUIET_POLLS) {
          warnings.warn("This node has no data and cannot join yet: " + obstacle);
        }
        Thread.sleep(POLL_MILLIS);
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      fail(e);
    } catch (Error e) { // for example, a library cannot initialize in this JVM
      LOG.error("Cannot start the Raft node", e);
      failure.complete("Cannot start the Raft node: " + (e.getCause() == null ? e : e.getCause()));
    }
  }

  /**
   * Polls the other members until a majority reports this node's Raft group ID, and then lets the
   * cluster bus carry non-Raft messages. Normally the leader's first message does that, but a node
   * that was removed never gets one, and needs those messages to learn of its removal.
   */
  private void recognizeGroup() {
    try {
      RaftMember running;
      while (bus.isQuarantined() && (running = member) != null) {
        MemberStatus own = running.status();
        Set<NodeAddress> others = new LinkedHashSet<>(own.members());
        long same = others.remove(self) ? 1 : 0;
        same +=
            poll(others).values().stream()
                .filter(status -> status.groupId().equals(own.groupId()))
                .count();
        if (2 * same > own.members().size()) {
          bus.endQuarantine();
        } else {
          Thread.sleep(RECOGNITION_MILLIS);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Map<NodeAddress, MemberStatus> poll(Set<NodeAddress> nodes) {
    Map<NodeAddress, MemberStatus> reports = new ConcurrentHashMap<>();
    nodes.stream()
        .map(
            node -> MemberStatus.request(bus, node).thenAccept(status -> reports.put(node, status)))
        .toList()
        .forEach(answer -> answer.handle((done, error) -> true).join());
    return reports;
  }

  private synchronized void enter(Admission.Enter admitted, StateMachine machine)
      throws IOException {
    MemberIdentity identity = admitted.identity();
    MemberFile file = new MemberFile(disk, memberFile, identity, this::fail);
    if (closed || !file.setTermAndVotedFor(admitted.term(), Peers.peer(self))) {
      return;
    }
    startMember(file, machine);
    if (identity.initialMembers().isEmpty()) {
      LOG.warn(
          "The other nodes in cluster-nodes do not list this node as a"
              + " member. To add it, send one of them CLUSTER MEET {} {} {}",
          self.host(),
          self.port(),
          self.busPort());
    } else {
      LOG.info(
          "Joined {} with an empty disk, {} entries behind",
          identity.groupId(),
          identity.voteFloor().getIndex());
    }
  }

  private void startMember(MemberFile file, StateMachine machine) throws IOException {
    bus.joined(file.identity().groupId());
    bus.resolver().saveTo(files, addressFile, workers);
    if (!file.identity().initialMembers().isEmpty()) {
      machine.membersChanged(file.identity().initialMembers());
    }
    RaftLogStorage log = new RaftLogStorage(disk, logDirectory, file, this::fail);
    RaftSnapshotStorage snapshots = new RaftSnapshotStorage(disk, snapshotDirectory, this::fail);
    DiskProbe space = new DiskProbe(disk, directory, log, snapshots, workers);
    MemberOptions options =
        new MemberOptions(
            bus,
            disk,
            file,
            log,
            snapshots,
            space,
            config.integer(Settings.CLUSTER_ELECTION_TIMEOUT));
    RaftMember starting = new RaftMember(options, machine, workers, this::fail);
    member = starting;
    resetForceRecovery();
    if (!starting.start()) {
      throw new IOException(
          failure.getNow(
              "The log and the snapshot in "
                  + directory
                  + " are inconsistent. "
                  + Checksums.RESYNCHRONIZE));
    }
    probe = space;
    List<NodeAddress> members = starting.status().members();
    if (!members.isEmpty() && !Set.copyOf(members).equals(Set.copyOf(configured))) {
      LOG.warn(
          "cluster-nodes lists {}, but the membership in the Raft log takes precedence: {}",
          configured,
          members);
    }
  }

  /**
   * Turns {@code cluster-force-recovery} off once this node has joined its group, so that the
   * operator's consent to losing writes does not carry over to a later disk loss.
   */
  private void resetForceRecovery() {
    if (member != null && config.isOn(Settings.CLUSTER_FORCE_RECOVERY)) {
      config.reset(Settings.CLUSTER_FORCE_RECOVERY);
      LOG.warn(
          "cluster-force-recovery is reset to no, since this node is a member now. Keep the"
              + " setting out of its configuration");
    }
  }

  private void fail(Exception error) {
    failure.complete("Cannot use " + directory + ": " + FileErrors.describe(error));
  }

  @Override
  public void propose(long term, byte[] entry, Runnable failed) {
    RaftMember running = member;
    if (running == null) {
      failed.run();
    } else {
      running.propose(term, entry, failed);
    }
  }

  @Override
  public void confirmLeadership(long term, Consumer<Boolean> result) {
    RaftMember running = member;
    if (running == null) {
      result.accept(false);
    } else {
      running.confirm(term, result);
    }
  }

  @Override
  public CompletableFuture<Void> transferLeadership(NodeAddress successor) {
    return onWorker((running, done) -> running.transferLeadership(successor, done));
  }

  @Override
  public boolean isLeader() {
    RaftMember running = member;
    return running != null && running.isLeader();
  }

  @Override
  public boolean followsLeader() {
    RaftMember running = member;
    return running != null && running.followsLeader();
  }

  @Override
  public @Nullable NodeAddress electedLeader() {
    RaftMember running = member;
    return running == null ? null : running.electedLeader();
  }

  @Override
  public long term() {
    RaftMember running = member;
    return running == null ? 0 : running.term();
  }

  @Override
  public boolean isInstallingSnapshot() {
    RaftMember running = member;
    return running != null && running.isInstallingSnapshot();
  }

  @Override
  public void betweenEntries(CommittedEntry.Continuation<AppliedLog> task) {
    RaftMember running = member;
    if (running != null && running.isStarted()) {
      running.betweenEntries(task);
    }
  }

  @Override
  public void resign() {
    RaftMember running = member;
    if (running != null) {
      running.resign();
    }
  }

  @Override
  public void campaign() {
    RaftMember running = member;
    if (running != null) {
      running.campaign();
    }
  }

  @Override
  public CompletableFuture<Void> changeMembers(List<NodeAddress> members) {
    return onWorker((running, done) -> running.changeMembers(members, done));
  }

  /**
   * Runs an operation on a worker thread. It takes SOFAJRaft's lock, which must not be acquired by
   * a caller that may hold the server's locks.
   */
  private CompletableFuture<Void> onWorker(BiConsumer<RaftMember, Closure> operation) {
    RaftMember running = member;
    if (running == null) {
      return CompletableFuture.failedFuture(new IllegalStateException("Not leader"));
    }
    CompletableFuture<Status> done = new CompletableFuture<>();
    return CompletableFuture.runAsync(() -> operation.accept(running, done::complete), workers)
        .thenCompose(begun -> done)
        .thenAccept(status -> {
          if (!status.isOk()) {
            throw new IllegalStateException(status.getErrorMsg());
          }
        });
  }

  @Override
  public byte @Nullable [] readMetadata() throws IOException {
    if (!disk.exists(memberFile) || !Files.exists(metadataFile)) {
      return null;
    }
    // Read raft/member first, only to check its format version: files from another version of
    // Mini-Redis must be reported as incompatible, and not as damaged.
    readMemberFile();
    byte[] contents = Checksums.verify(Checksums.read(metadataFile));
    if (contents == null) {
      throw Checksums.damaged(
          metadataFile,
          "Delete this file, since the Raft log has a copy. Until the node has caught up, it then"
              + " knows only the users of its configuration");
    }
    return contents;
  }

  @Override
  public @Nullable String obstacle() {
    RaftMember running = member;
    return running != null && running.isStarted() ? null : obstacle;
  }

  @Override
  public boolean isOnDisk() {
    return true;
  }

  @Override
  public synchronized boolean writeMetadata(byte[] bytes) throws IOException {
    if (member == null) {
      return false;
    }
    disk.attempt(
        "write",
        metadataFile,
        () -> uninterruptibly(() -> AtomicFileWriter.replace(metadataFile, Checksums.sign(bytes))));
    return true;
  }

  /**
   * Runs a small file write, and runs it once more if it failed because a shutdown interrupted this
   * thread: the next startup depends on the file.
   */
  private static void uninterruptibly(Disk.Change change) throws IOException {
    try {
      change.run();
    } catch (IOException e) {
      if (!Thread.interrupted()) {
        throw e;
      }
      try {
        change.run();
      } finally {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public @Nullable String checkDisk(long timeoutMillis) {
    DiskProbe running = probe;
    if (running != null) {
      running.tick(timeoutMillis / PROBES_PER_TIMEOUT);
    }
    return disk.check(timeoutMillis);
  }

  @Override
  public DiskSpace diskSpace() {
    DiskProbe running = probe;
    return running == null ? DiskSpace.UNLIMITED : running.space();
  }

  @Override
  public void keepFree(long bytes) {
    DiskProbe running = probe;
    if (running != null) {
      running.keepFree(bytes);
    }
  }

  @Override
  public DurationHistogram fsyncTimes() {
    return disk.logFsyncs();
  }

  @Override
  public boolean hasMark(Mark mark) {
    return disk.exists(fileOf(mark));
  }

  private Path fileOf(Mark mark) {
    return directory.resolve(mark.name().toLowerCase(Locale.ROOT));
  }

  @Override
  public void setMark(Mark mark, boolean isSet) throws IOException {
    uninterruptibly(() -> writeMark(fileOf(mark), isSet));
  }

  private void writeMark(Path file, boolean isSet) throws IOException {
    if (isSet) {
      try (Disk.Appender empty = disk.append(file)) {
        empty.force();
      }
    } else if (disk.exists(file)) {
      disk.delete(file);
    }
    disk.forceDirectory(directory);
  }

  @Override
  public boolean isNeededForCatchUp() {
    RaftMember running = member;
    return running != null && running.isAnyFollowerCatchingUp();
  }

  @Override
  public long heapBytes() {
    RaftMember running = member;
    return running == null ? 0 : running.heapBytes();
  }

  @Override
  public Map<String, Long> statistics() {
    Map<String, Long> fields = new LinkedHashMap<>();
    bus.addStatistics(fields);
    fields.put("cluster_raft_caught_up", 0L);
    DiskSpace space = diskSpace();
    if (!space.equals(DiskSpace.UNLIMITED)) {
      fields.put("cluster_raft_disk_free_bytes", Math.max(0, space.free()));
    }
    RaftMember running = member;
    if (running != null) {
      running.addStatistics(fields);
    }
    return fields;
  }

  @Override
  public void close() {
    // End any wait for free disk space first: start() holds this object's monitor during such a
    // wait, and stop() needs the monitor.
    disk.reserve().close();
    stop();
  }

  private synchronized void stop() {
    closed = true;
    if (probe != null) {
      probe.stop();
    }
    probe = null;
    RaftMember running = member;
    member = null;
    bus.resolver().stopSaving();
    if (running != null) {
      running.stop();
    }
    workers.shutdown();
  }

  private void unlock(Closeable lock) {
    try {
      lock.close();
    } catch (IOException e) {
      LOG.warn("Cannot unlock {}: {}", directory, e.getMessage());
    }
  }
}
