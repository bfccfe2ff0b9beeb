package io.miniredis.cluster.raft;

import static io.miniredis.testkit.Await.patiently;
import static io.miniredis.testkit.Await.until;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import io.miniredis.cluster.bus.BusService;
import io.miniredis.cluster.bus.TcpBus;
import io.miniredis.cluster.storage.Checksums;
import io.miniredis.cluster.storage.MemberFile;
import io.miniredis.cluster.storage.MemberIdentity;
import io.miniredis.cluster.storage.RaftLogStorage;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.config.table.Settings;
import io.miniredis.testkit.Directories;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Real members in one JVM. A busy machine may cause an election at any time, so all steps retry.
 */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RaftGroupLogTest {
  @TempDir Path directory;
  private TestMember a;
  private TestMember b;
  private TestMember c;
  private TestMember spare;
  private List<TestMember> group;

  @BeforeEach
  void createMembers() throws IOException {
    a = new TestMember(directory);
    b = new TestMember(directory);
    c = new TestMember(directory);
    spare = new TestMember(directory);
    group = List.of(a, b, c);
  }

  @AfterEach
  void stopMembers() {
    List.of(a, b, c, spare).forEach(TestMember::stop);
  }

  @Test
  void theInterruptOfAShutdownAbortsNoWriteOfMetadataOrOfAMark() throws IOException {
    startGroup();
    commit(group, "one");

    Thread.currentThread().interrupt();
    a.log.writeMetadata(new byte[] {42});
    a.log.setMark(GroupLog.Mark.DIVERGED, true);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(a.log.readMetadata()).containsExactly(42);
    assertThat(a.log.hasMark(GroupLog.Mark.DIVERGED)).isTrue();
  }

  @Test
  void aStoppedMemberWritesNoMark() throws IOException {
    group = List.of(a);
    startGroup();

    a.stop();

    assertThatThrownBy(() -> a.log.setMark(GroupLog.Mark.DIVERGED, true))
        .hasMessageContaining("has shut down");
    assertThat(a.files.resolve("diverged")).doesNotExist();
  }

  @Test
  void snapshotAndEntriesSurviveARestartOfAllMembers() throws IOException {
    startGroup();
    commit(group, "one");
    snapshot(1);
    commit(group, "two");
    group.forEach(TestMember::stop);

    startGroup();
    commit(group, "history");

    for (TestMember member : group) {
      assertThat(member.words).containsExactly("one", "snapshot1", "two", "history");
      assertThat(member.history).containsExactly("one", "snapshot1", "two");
      assertThat(member.statistic("snapshots_loaded")).isEqualTo(1);
    }
  }

  @Test
  @Tag("slow")
  void aFollowerConnectsToARestartedMemberBeforeItHasToLead() throws IOException {
    startGroup();
    commit(group, "one");
    a.mayLead = false;
    b.stop();
    c.stop();
    patiently("it does not lead", () -> a.leaderTerm == 0);

    try (TcpBus restarted = new TcpBus(b.config, b.address)) {
      CompletableFuture<byte[]> request = new CompletableFuture<>();
      restarted.serve(BusService.HEARTBEAT, bytes -> request.completeAsync(() -> bytes));
      restarted.start(CompletableFuture::completedFuture);

      patiently("the connection for heartbeats is open", request::isDone);
    }
  }

  @Test
  @Tag("slow")
  void aPowerCutOfAllMembersLosesNoCommittedEntry() throws IOException {
    Random random = new Random(Long.getLong("seed", 21));
    Set<String> committed = new HashSet<>();
    for (int cut = 0; cut < 4; cut++) {
      startGroup();
      commit(group, "before" + cut);
      proposeUntilThePowerFails(random.nextInt(10, 80), random);
      group.forEach(TestMember::stop);
      for (TestMember member : group) {
        committed.addAll(member.words);
        member.disk.cutPower(random);
      }
    }

    startGroup();
    commit(group, "last");

    assertThat(a.words).containsAll(committed).isEqualTo(b.words).isEqualTo(c.words);
  }

  /** All disks fail after the given number of operations of the group. */
  private void proposeUntilThePowerFails(int operations, Random random) {
    AtomicInteger left = new AtomicInteger(operations);
    for (TestMember member : group) {
      member.disk.beforeEachOperation(() -> {
        if (left.decrementAndGet() < 0) {
          throw new IOException("no power");
        }
        return null;
      });
    }
    until(
        "the power fails",
        () -> {
          propose((random.nextInt(4) == 0 ? "snapshot" : "word") + random.nextInt());
          return left.get() < 0;
        });
  }

  @Test
  @Tag("slow")
  void theAppliedEntriesCanBeReadWithoutALeader() throws IOException {
    startGroup();
    snapshot(1);
    commit(group, "last");
    b.stop();
    c.stop();

    patiently(
        "the task has run",
        () -> {
          a.log.betweenEntries(applied -> a.history = TestMember.readHistory(applied));
          return a.history != null;
        });

    assertThat(a.history).isEqualTo(a.words).endsWith("last");
  }

  @Test
  @Tag("slow")
  void aMemberThatMayNotLeadPassesItsNewerEntriesToOneThatMay() throws IOException {
    b.mayLead = false;
    startGroup();
    makeLeader(a);
    c.stop();
    commit(List.of(a, b), "missed");
    a.stop();

    c.start(group);
    commit(List.of(b, c), "next");

    assertThat(c.words).containsExactly("missed", "next");
    assertThat(b.hasLedWithoutPermission).isFalse();
  }

  @Test
  @Tag("slow")
  void anEmptiedMemberCopiesTheSnapshotWhileTheLeaderKeepsItsLog() throws IOException {
    startGroup();
    snapshot(1);
    snapshot(2);
    empty(a);
    a.mayRestore = new CompletableFuture<>();
    long term = makeLeader(b);

    a.start(group);
    patiently("the log is kept", () -> b.log.isNeededForCatchUp() || b.leaderTerm != term);
    a.mayRestore.complete(null);
    commit(group, "one");

    patiently(
        "it is released", () -> group.stream().noneMatch(each -> each.log.isNeededForCatchUp()));
    assertThat(a.statistic("snapshots_loaded")).isEqualTo(1);
    a.stop();
    a.start(group);
    commit(group, "two");
    assertThat(a.words).containsExactly("snapshot1", "snapshot2", "one", "two");
    group.forEach(TestMember::stop);
    assertOnlyTheOwnerCanRead(a.files); // with a copied snapshot
    assertOnlyTheOwnerCanRead(b.files);
  }

  @Test
  @Tag("slow")
  void aCopiedSnapshotIsDeletedOnceThereIsANewerOne() throws IOException {
    startGroup();
    snapshot(1);
    snapshot(2);
    empty(a);
    a.start(group);
    commit(group, "one");
    assertThat(a.statistic("snapshots_loaded")).isPositive();

    AtomicInteger number = new AtomicInteger(2);
    patiently(
        "it has saved its own",
        () -> {
          commit(group, "snapshot" + number.incrementAndGet());
          return a.statistic("snapshots_saved") > 0;
        });

    File snapshots = a.files.resolve("snapshots").toFile();
    patiently("only one is left", () -> requireNonNull(snapshots.list()).length == 1);
  }

  /** The log and its snapshots have the hashes of the users' passwords. */
  private static void assertOnlyTheOwnerCanRead(Path files) throws IOException {
    if (OS.WINDOWS.isCurrentOs()) {
      return;
    }
    try (Stream<Path> all = Files.walk(files)) {
      // An unfinished snapshot is restricted by its directory.
      for (Path path : all.filter(each -> !each.getParent().endsWith("temp")).toList()) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
            .as(path.toString())
            .isEqualTo(Files.isDirectory(path) ? "rwx------" : "rw-------");
      }
    }
  }

  @Test
  @Tag("slow")
  void aMemberRefusesASnapshotThatWasDamagedOnTheLeader() throws IOException {
    startGroup();
    snapshot(1);
    snapshot(2);
    empty(a);
    for (TestMember member : List.of(b, c)) {
      try (Stream<Path> files = Files.walk(member.files)) {
        for (Path state : files.filter(file -> file.endsWith("state")).toList()) {
          Files.writeString(state, "snapshot1 snapshot3");
        }
      }
    }

    a.start(group);

    patiently("the failure is reported", () -> a.failure != null);
    assertThat(a.failure).contains("The snapshot that the leader has sent is damaged");
    assertThat(a.words).isEmpty();
  }

  @Test
  void anEmptiedMemberVotesOnlyForALogThatHasItsLostEntries() throws IOException {
    RaftLogStorage.create(a.disk, Files.createDirectories(a.files.resolve("log")));
    var identity =
        new MemberIdentity(a.address, "g", TestMember.addresses(group), new LogId(50, 3));
    new MemberFile(a.disk, a.files.resolve("member"), identity, error -> {}).setTerm(3);
    a.start(group);

    assertThatThrownBy(() -> requestVote("g", b, 49)).hasMessageContaining("lacks entries");
    assertThatThrownBy(() -> requestVote("other", b, 50))
        .hasMessageContaining("another cluster's data");
    assertThat(requestVote("g", b, 50)).isTrue();
    a.stop();
    a.start(group);
    assertThat(requestVote("g", c, 50)).as("a second vote in the term").isFalse();
  }

  @Test
  @Tag("slow")
  void aLeaderWithoutAMajorityCannotConfirmItsLeadership() throws IOException {
    startGroup();
    long term = makeLeader(a);
    assertThat(a.confirms(term - 1)).isFalse();
    assertThat(b.confirms(term)).isFalse();
    b.stop();
    c.stop();
    assertThat(a.confirms(term)).isFalse();
  }

  @Test
  void aClosedConnectionStartsAnElectionBeforeTheTimeout() throws IOException {
    group.forEach(member -> member.config.put(Settings.CLUSTER_ELECTION_TIMEOUT, 600_000));
    a.start(List.of(a));
    for (List<TestMember> next : List.of(List.of(a, b), List.of(a, b, c))) {
      group = next;
      TestMember newcomer = next.get(next.size() - 1);
      newcomer.start(group);
      patiently("the newcomer is ready", () -> reachesMember(a, newcomer));
      changeMembers();
    }
    commit(group, "one");
    patiently("the followers are connected", () -> reachesMember(b, a) && reachesMember(c, a));
    long term = a.statistic("term");

    a.bus.close();

    patiently(
        "a follower is a candidate",
        () -> b.statistic("term") > term && c.statistic("term") > term);
  }

  @Test
  @Tag("slow")
  void aMemberMayDeferItsRestoreIfOthersHaveJoinedSinceItsSnapshot() throws IOException {
    group = List.of(a);
    startGroup();
    snapshot(1);
    a.stop();
    a.start(group);
    assertThat(a.couldDeferRestore).as("as the sole member").isFalse();
    group = List.of(a, b);
    b.start(group);
    changeMembers();

    a.stop();
    a.start(group);

    assertThat(a.couldDeferRestore).isTrue();
  }

  @Test
  @Tag("slow")
  void aStopCancelsASnapshotAndKeepsThePreviousOne() throws IOException {
    group = List.of(a);
    startGroup();
    snapshot(1);
    commit(group, "endless snapshot");
    patiently("it saves", () -> a.isSaving);

    a.stop();

    assertThat(a.isSaving).isFalse();
    a.start(group);
    commit(group, "two");
    assertThat(a.words).containsExactly("snapshot1", "endless snapshot", "two");
  }

  /** The caller may delete the directory after a stop, or start another member in it. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "DiskProbe.measure",
        "DiskProbe.write",
        "SegmentedLog.append",
        "RaftSnapshotStorage.publish"
      })
  @Tag("slow")
  void aStopWaitsForAFileOperationInProgress(String writer) throws IOException {
    assertThat(outlastsAStop(writer, Duration.ofMillis(300))).isFalse();
  }

  @Test
  @Tag("slow")
  void aStopEndsAlthoughATestOfTheDiskHangs() throws IOException {
    a.stopMillis = 100;

    assertThat(outlastsAStop("DiskProbe.measure", Duration.ofSeconds(30))).isTrue();
  }

  /** Stops a member while the disk delays an operation of the method {@code writer}. */
  private boolean outlastsAStop(String writer, Duration delay) throws IOException {
    group = List.of(a);
    startGroup();
    CountDownLatch stopped = new CountDownLatch(1);
    AtomicBoolean hasBegun = new AtomicBoolean();
    CompletableFuture<Boolean> outlastsTheStop = new CompletableFuture<>();
    a.disk.beforeEachOperation(() ->
        Arrays.toString(new Throwable().getStackTrace()).contains("." + writer + "(")
            && !hasBegun.getAndSet(true)
            && outlastsTheStop.complete(awaitStop(stopped, delay)));
    patiently(
        "the operation has begun",
        () -> {
          a.log.checkDisk(0);
          propose("snapshot" + a.words.size());
          return hasBegun.get();
        });

    a.stop();
    stopped.countDown();
    return outlastsTheStop.join();
  }

  private static boolean awaitStop(CountDownLatch stopped, Duration delay) {
    try {
      return stopped.await(delay.toMillis(), MILLISECONDS);
    } catch (InterruptedException e) { // by a stop that has given up waiting
      return true;
    }
  }

  @Test
  @Tag("slow")
  void aNodeAtANewAddressReplacesADeadOne() throws IOException {
    startGroup();
    commit(group, "one");
    c.stop();
    group = List.of(a, b);
    changeMembers();
    group = List.of(a, b, spare);
    spare.start(group);
    changeMembers();
    commit(group, "two");
    a.stop();

    commit(List.of(b, spare), "history");

    assertThat(spare.words).containsExactly("one", "two", "history");
    assertThat(spare.history).containsExactly("one", "two");
    assertThat(spare.members).containsExactlyInAnyOrder(a.address, b.address, spare.address);
  }

  @Test
  @Tag("slow")
  void forcedRecoveryGoesOnWithTheLastCopy() throws IOException {
    startGroup();
    commit(group, "one");
    empty(a);
    empty(b);
    for (TestMember member : List.of(a, b)) {
      member.config.put(Settings.CLUSTER_FORCE_RECOVERY, true);
      member.start(group);
    }
    commit(group, "two");
    assertThat(a.words).containsExactly("one", "two");

    c.config.put(Settings.CLUSTER_FORCE_RECOVERY, true); // a member has no use for it
    assertThat(group).noneMatch(member -> member.config.isOn(Settings.CLUSTER_FORCE_RECOVERY));
  }

  @Test
  void aLogThatHasLostItsEndAfterACleanStopIsRefusedAndNotChanged() throws IOException {
    group = List.of(a);
    startGroup();
    commit(group, "one");
    a.stop();
    Path segment = a.files.resolve("log/0000000000000000001.log");
    byte[] intact = Files.readAllBytes(segment);
    int inLastEntry = new String(intact, ISO_8859_1).lastIndexOf("one");

    for (int length : new int[] {inLastEntry, 0}) {
      Files.write(segment, Arrays.copyOf(intact, length));
      assertStartFails(a, "The end of the Raft log is missing: " + segment);
      assertThat(segment).hasSize(length);
    }
  }

  @Test
  @Tag("slow")
  void membersWhoseDisksHangAcrossAnElectionStillAnswerOnTheBus() throws IOException {
    startGroup();
    for (TestMember stalled : List.of(a, c)) { // the leader, and then a follower
      long term = makeLeader(a);
      List<TestMember> others = group.stream().filter(member -> !member.equals(stalled)).toList();
      CompletableFuture<@Nullable Void> repaired = new CompletableFuture<>();
      stalled.disk.beforeEachOperation(repaired::join);
      try {
        patiently("it notices", () -> stalled.log.checkDisk(100) != null);
        patiently(
            "a member with a working disk leads in a new term",
            () -> {
              for (TestMember leader : leaders().filter(it -> it.leaderTerm <= term).toList()) {
                TestMember next = others.get(others.get(0).equals(leader) ? 1 : 0);
                leader.log.transferLeadership(next.address);
              }
              return others.stream().anyMatch(member -> member.leaderTerm > term);
            });
        commit(others, "after" + stalled.address);

        assertThat(b.bus.request(stalled.address, new byte[] {1}).join()).containsExactly(1);
      } finally {
        repaired.complete(null);
      }
      commit(group, "repaired" + stalled.address);
      patiently("the disk is well", () -> stalled.log.checkDisk(100) == null);
    }
  }

  @Test
  @Tag("slow")
  void aLeaderWithAFailingDiskLeavesAndTheOthersGoOn() throws IOException {
    startGroup();
    makeLeader(a);
    a.disk.beforeEachOperation(() -> {
      throw new IOException("Input/output error");
    });

    commit(List.of(b, c), "one");
    patiently("the failure is reported", () -> a.failure != null);
    commit(List.of(b, c), "two");

    assertThat(a.failure).isEqualTo("Cannot use " + a.files + ": Input/output error");
  }

  @Test
  void foreignIncompleteOrDamagedFilesStopTheStart() throws IOException {
    group = List.of(a);
    startGroup();
    commit(group, "one");
    b.config.put(Settings.DIR, a.files.getParent());
    assertStartFails(b, "another server");
    a.stop();
    assertStartFails(b, "has the data of the node " + a.address);
    Files.write(
        a.files.resolve("log/0000000000000000001.log"), new byte[8], StandardOpenOption.WRITE);
    assertStartFails(a, "The Raft log is damaged");
    Files.write(a.files.resolve("member"), Checksums.sign("format 99\n".getBytes(UTF_8)));
    assertStartFails(a, "member was written by another version");
    Files.writeString(a.files.resolve("member"), "format 2");
    assertStartFails(a, "member is damaged");
    Files.delete(a.files.resolve("member"));
    assertStartFails(a, "member is missing");
  }

  private static boolean reachesMember(TestMember from, TestMember to) {
    return MemberStatus.request(from.bus, to.address)
        .handle((status, error) -> error == null && status.term() > 0)
        .join();
  }

  private static void assertStartFails(TestMember member, String reason) {
    assertThatThrownBy(() -> member.start(List.of(member)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(reason);
    member.stop();
  }

  private void startGroup() throws IOException {
    for (TestMember member : group) {
      member.start(group);
    }
    patiently(
        "all have entered",
        () -> group.stream().allMatch(member -> member.statistic("caught_up") == 1));
  }

  private static void empty(TestMember member) throws IOException {
    member.stop();
    Directories.delete(member.files);
  }

  private Stream<TestMember> leaders() {
    return group.stream().filter(member -> member.leaderTerm > 0);
  }

  private void propose(String word) {
    leaders()
        .forEach(leader -> leader.log.propose(leader.leaderTerm, word.getBytes(UTF_8), () -> {}));
  }

  private void commit(List<TestMember> appliers, String word) {
    patiently(
        word + " is applied",
        () -> {
          propose(word);
          return appliers.stream().allMatch(member -> member.words.contains(word));
        });
  }

  private void snapshot(int number) {
    commit(group, "snapshot" + number);
    patiently(
        "all have saved",
        () -> group.stream().allMatch(member -> member.statistic("snapshots_saved") == number));
  }

  private long makeLeader(TestMember successor) {
    AtomicLong term = new AtomicLong();
    patiently(
        "the successor leads",
        () -> {
          leaders().forEach(leader -> leader.log.transferLeadership(successor.address));
          term.set(successor.leaderTerm);
          return successor.confirms(term.get());
        });
    return term.get();
  }

  private void changeMembers() {
    patiently(
        "the members have changed",
        () ->
            leaders()
                .anyMatch(leader ->
                    leader
                        .log
                        .changeMembers(TestMember.addresses(group))
                        .handle((done, error) -> error == null)
                        .join()));
  }

  private boolean requestVote(String groupId, TestMember candidate, long lastIndex) {
    var request =
        RequestVoteRequest.newBuilder()
            .setGroupId(groupId)
            .setServerId(Peers.peer(candidate.address).toString())
            .setPeerId(Peers.peer(a.address).toString())
            .setPreVote(false)
            .setTerm(4)
            .setLastLogTerm(3)
            .setLastLogIndex(lastIndex)
            .build();
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    a.bus.send(a.address, BusService.RAFT, RaftCodec.encode(request), 60_000, response);
    return ((RequestVoteResponse) RaftCodec.decode(response.join())).getGranted();
  }
}
