package io.miniredis.server.cluster;

import static io.miniredis.server.engine.keyspace.ServerConditions.SNAPSHOT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.EngineAccess;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.local.LocalNetwork;
import io.miniredis.server.cluster.spi.ClusterProvider;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.topology.ClusterLayout;
import io.miniredis.server.command.server.UnlockedInfo;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.persistence.disk.ByteBufferChannel;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a node which refuses reads also refuses every command that saves, sends, counts or
 * digests its data.
 */
class ReadGateTest {
  /**
   * The commands without keys that use no data, and so run on a node that has none. A command such
   * as ACL stands for all its subcommands. Any other command must be a read or a write, or declare
   * {@code usesData()}.
   */
  private static final String WITHOUT_DATA =
      """
      ACL, ASKING, AUTH, BACKUP ABORT, BACKUP CLEANUP, BACKUP LIST, BACKUP STATUS, CLIENT, \
      CLUSTER ADDSLOTS, CLUSTER ADDSLOTSRANGE, CLUSTER BUMPEPOCH, CLUSTER COUNT-FAILURE-REPORTS, \
      CLUSTER DELSLOTS, CLUSTER DELSLOTSRANGE, CLUSTER FAILOVER, CLUSTER FLUSHSLOTS, \
      CLUSTER FORGET, CLUSTER INFO, CLUSTER KEYSLOT, CLUSTER LINKS, CLUSTER MEET, \
      CLUSTER ABANDON, \
      CLUSTER MEMBERS, CLUSTER VERIFY, CLUSTER REPAIR, CLUSTER CONFIG-DIFF, CLUSTER CONFIG-REVERT, \
      CLUSTER MIGRATION, CLUSTER MYID, CLUSTER MYSHARDID, CLUSTER NODES, CLUSTER REPLICAS, \
      CLUSTER REPLICATE, CLUSTER RESET, CLUSTER SAVECONFIG, CLUSTER SET-CONFIG-EPOCH, \
      CLUSTER SETSLOT, CLUSTER SHARDS, CLUSTER SLAVES, CLUSTER SLOTS, CLUSTER SYNCSLOTS, COMMAND, \
      COMMANDLOG, CONFIG, DISCARD, ECHO, EXEC, FAILOVER, FUNCTION KILL, HELLO, HIMPORT DISCARD, \
      HIMPORT DISCARDALL, HIMPORT PREPARE, HOTKEYS, LASTSAVE, LATENCY, MEMORY DOCTOR, \
      MEMORY MALLOC-STATS, MEMORY PURGE, MODULE, MONITOR, MULTI, PFSELFTEST, PING, QUIT, READONLY, \
      READWRITE, REPLCONF, REPLICAOF, RESET, ROLE, SCRIPT DEBUG, SCRIPT KILL, SELECT, SLAVEOF, \
      SLOWLOG, TEST.ASSERTUSED, TEST.AWAITIDLE, TEST.CHANGES, \
      TEST.CLOCK, TEST.FAULT, TEST.JOURNAL, TEST.OUTAGE, TEST.REPORT, TEST.RESET, \
      TEST.SNAPSHOT, TIME, UNWATCH, WAIT, WAITAOF\
      """;

  /** The calls that use data, for commands such as DEBUG whose other calls do not. */
  private static final List<String> CALLS_WITH_DATA =
      List.of(
          "DEBUG DIGEST",
          "DEBUG DIGEST-VALUE k",
          "DEBUG HTSTATS 0",
          "DEBUG HTSTATS-KEY k",
          "DEBUG LISTPACK k",
          "DEBUG LOADAOF",
          "DEBUG OBJECT k",
          "DEBUG POPULATE 1",
          "DEBUG QUICKLIST k",
          "DEBUG RELOAD",
          "DEBUG SDSLEN k",
          "FUNCTION STATS",
          "INFO keyspace",
          "INFO keysizes queues search",
          "SHUTDOWN SAVE");

  private static final String DEBUG_WITHOUT_DATA =
      """
      AOF-FLUSH-SLEEP ASSERT CHANGE-REPL-ID CONFIG-REWRITE-FORCE-ALL CRASH-AND-RECOVER \
      DICT-RESIZING ERROR HELP JMAP JOBS-TO-DISK LOG OOM PANIC PAUSE-CRON PROTOCOL QUICKLIST-PACKED-THRESHOLD \
      REPLYBUFFER RESTART SEGFAULT SET-ACTIVE-EXPIRE SET-DISABLE-DENY-SCRIPTS \
      SET-LOCAL SET-SKIP-CHECKSUM-VALIDATION SLEEP STRINGMATCH-LEN\
      """;

  private static final byte[] OLD_FILE = "the last backup".getBytes(StandardCharsets.US_ASCII);

  /** The states in which a node refuses reads, with the code of its error. */
  enum State {
    LOADING_SERVER("LOADING"),
    REPLICA_THAT_NEVER_SYNCHRONIZED("MASTERDOWN"),
    REPLICA_WITH_A_BROKEN_LINK("MASTERDOWN"),
    /** This also covers a node that has not joined yet: neither has applied an entry. */
    RESTARTED_MEMBER("MASTERDOWN"),
    RESTARTED_MEMBER_WITH_STALE_READS("MASTERDOWN"),
    RESTARTED_NODE_OF_A_CLUSTER("CLUSTERDOWN"),
    LEADER_THAT_LOST_ITS_MAJORITY("MASTERDOWN"),
    REMOVED_MEMBER("MASTERDOWN"),
    MEMBER_WITH_HALF_A_SNAPSHOT("LOADING");

    final String code;

    State(String code) {
      this.code = code;
    }
  }

  @TempDir Path directory;
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final LocalNetwork network = new LocalNetwork();
  private final ManualLog leaderLog = new ManualLog();
  private final ManualLog followerLog = new ManualLog();
  private final AtomicBoolean exitedWithFailure = new AtomicBoolean();
  private MiniRedis server; // the one under test, which has the directory
  private ClusterNode leader;
  private ClusterNode follower;
  private Path file;

  @BeforeEach
  void startServer() throws IOException {
    server =
        closing(
            builder()
                .config("dir", directory.toString())
                .config("save", "")
                .config("replica-serve-stale-data", "no")
                .onFailure(() -> exitedWithFailure.set(true))
                .start());
    file = Files.write(directory.resolve("dump.rdb"), OLD_FILE);
  }

  @AfterEach
  void closeAll() throws Exception {
    if (leader != null) {
      leader.member.leaderLost(); // so that it ends without a handover
    }
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  @Test
  void everyCommandIsClassifiedByWhetherItUsesData() {
    List<String> withoutData = List.of(WITHOUT_DATA.split(", "));
    for (CommandSpec spec : commands()) {
      String name = spec.name();
      boolean ignoresData =
          name.endsWith(" HELP")
              || spec.is(CommandFlag.PUBSUB)
              || withoutData.contains(name)
              || withoutData.contains(name.split(" ")[0]);
      boolean byCall =
          CALLS_WITH_DATA.stream().anyMatch(call -> (call + " ").startsWith(name + " "));
      assertThat(List.of(usesData(spec), byCall, ignoresData)).as(name).containsOnlyOnce(true);
    }
  }

  @Test
  void everySubcommandOfDebugIsClassifiedByWhetherItUsesData() {
    List<String> withData = CALLS_WITH_DATA.stream().map(call -> call.split(" ")[1]).toList();
    assertThat(server.execute("DEBUG", "HELP").list().stream().skip(1))
        .map(line -> requireNonNull(line.text()).split(" ")[0])
        .filteredOn(name -> !name.isEmpty() && !withData.contains(name))
        .containsExactlyInAnyOrder(DEBUG_WITHOUT_DATA.split(" "));
  }

  @ParameterizedTest
  @EnumSource
  @Tag("slow") // thousands of connections
  void aNodeThatRefusesReadsRefusesEveryUseOfItsData(State state) throws IOException {
    enter(state);
    assertEveryUseIsRefused(state.code);
  }

  @Test
  @Tag("slow") // a follower counts as behind after five seconds
  void aFollowerThatIsBehindRefusesEveryUseOfItsData() throws IOException {
    followALeader();
    write("SET k new");
    TestClient reader = begin("DBSIZE");
    leaderLog.runUntil(leader.member, reader::hasInput);

    assertEveryUseIsRefused("LOADING");
  }

  private void assertEveryUseIsRefused(String code) {
    assertThat(send("DBSIZE")).startsWith("-" + code);
    for (CommandSpec spec : commands()) {
      if (usesData(spec) && !isAllowedByRedisFlags(spec, code)) {
        String reply = send(String.join(" ", anyCall(spec)));
        assertThat(reply.split(" ")[0])
            .as(spec.name() + ": " + reply)
            .isIn("-" + code, mayWriteOrBlock(spec) ? "-READONLY" : "");
      }
    }
    for (String call : CALLS_WITH_DATA) {
      assertThat(send(call)).as(call).startsWith("-" + code);
    }
    for (String call : List.of("BGSAVE", "DEBUG DIGEST", "DEBUG RELOAD", "INFO keyspace")) {
      try (TestClient client = new TestClient(server.port())) {
        client.send("MULTI");
        String reply = client.send(call.split(" "));
        assertThat(reply.equals("+QUEUED") ? client.send("EXEC") : reply)
            .as(call)
            .startsWith("-" + code);
      }
    }
    try (TestClient client = new TestClient(server.port())) {
      String script = "#!lua flags=allow-stale,no-writes\nreturn redis.call('INFO', 'keyspace')";
      assertThat(client.send("EVAL", script, "0"))
          .containsPattern("^-(" + code + "|ERR .* stale replica)");
    }
    assertThat(send("INFO all")).contains("# Server").doesNotContain("# Keyspace", "# Queues");
    assertThat(UnlockedInfo.of(EngineAccess.parts(server))).doesNotContain("# Keyspace", "queues:");
    assertThat(server.report()).contains("The keys cannot be read: " + code);
    assertThatThrownBy(server::snapshot).isInstanceOf(IllegalStateException.class);
    assertThat(file).hasBinaryContent(OLD_FILE);
  }

  @ParameterizedTest
  @EnumSource
  void aNodeThatRefusesReadsShutsDownWithoutOverwritingItsRdbFile(State state) throws IOException {
    enter(state);

    assertThat(EngineAccess.shutDown(server, List.of("save")))
        .isTrue(); // as by shutdown-on-sigterm

    assertThat(server.isRunning()).isFalse();
    assertThat(file).hasBinaryContent(OLD_FILE);
    if (state != State.LOADING_SERVER && state != State.MEMBER_WITH_HALF_A_SNAPSHOT) {
      assertThat(exitedWithFailure).isTrue();
      opened.remove(server); // whose close() reports that too
      assertThat(TestLogs.takeWarnings())
          .anyMatch(line -> line.contains("without a final snapshot, so " + file));
    }
  }

  @Test
  void aTransactionIsRefusedIfTheLinkHasBrokenSinceItWasQueued() {
    MiniRedis master = replicate();
    TestClient client = closing(new TestClient(server.port()));
    client.pipeline("MULTI", "DEBUG RELOAD");
    breakLinkTo(master);

    assertThat(client.send("EXEC")).startsWith("-EXECABORT").contains("MASTERDOWN");
    assertThat(file).hasBinaryContent(OLD_FILE);
  }

  @Test
  void aReplicaWithoutItsMasterWritesNoFileByItself() throws IOException {
    enter(State.REPLICA_WITH_A_BROKEN_LINK);
    reachASavePoint();

    assertThat(send("CONFIG SET appendonly yes")).contains("may not serve reads (MASTERDOWN");
    assertThat(send("INFO persistence")).contains("rdb_bgsave_in_progress:0", "rdb_saves:0");
    server.close();

    assertThat(file).hasBinaryContent(OLD_FILE);
    assertThat(directory.resolve("appendonlydir")).doesNotExist();
  }

  @Test
  void aPostponedSaveRunsWhenTheReplicaMayServeReadsAgain() throws IOException {
    enter(State.REPLICA_WITH_A_BROKEN_LINK);
    reachASavePoint();

    send("CONFIG SET replica-serve-stale-data yes");

    Await.until("it has saved", () -> send("INFO persistence").contains("rdb_saves:1"));
    assertThat(savedValue()).isEqualTo("old");
  }

  private void reachASavePoint() {
    server.execute("CONFIG", "SET", "save", "60 1");
    server.clock().advance(Duration.ofSeconds(61));
    engine().serverCron().tick();
  }

  @Test
  void aSaveOnAFollowerHasEveryAcknowledgedWrite() throws IOException {
    followALeader();
    write("SET k new");
    TestClient saver = begin("SAVE");
    leaderLog.runUntil(
        leader.member, () -> saver.hasInput() || engine().pausedCommands().held() == 1);
    assertThat(file).hasBinaryContent(OLD_FILE);

    replicateUntil(saver::hasInput);

    assertThat(saver.read()).isEqualTo("+OK");
    assertThat(savedValue()).isEqualTo("new");
  }

  @Test
  @Tag("slow")
  void theFinalSaveOfAFollowerHasEveryAcknowledgedWrite() throws IOException {
    followALeader();
    write("SET k new");
    long sent = follower.rpc().sent();
    var stop = CompletableFuture.supplyAsync(() -> EngineAccess.shutDown(server, List.of("save")));
    leaderLog.runUntil(leader.member, () -> stop.isDone() || follower.rpc().sent() > sent + 2);

    replicateUntil(stop::isDone);

    assertThat(savedValue()).isEqualTo("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SAVE", "BGSAVE", "SYNC"})
  void aLeaderNeitherSavesNorSendsASnapshotWithUncommittedWrites(String command)
      throws IOException {
    lead();
    begin("SET k uncommitted");
    leaderLog.nextProposal();
    TestClient client = begin(command);
    Await.until("the snapshot has begun", () -> engine().conditions().has(SNAPSHOT));

    leader.member.leaderLost();

    Await.until("it is aborted", () -> !engine().conditions().has(SNAPSHOT));
    Await.until("no job runs", () -> !EngineAccess.parts(server).persistence().info().isSaving());
    assertThat(client.readToEnd()).doesNotContain("+OK", "started", "REDIS");
    assertThat(file).hasBinaryContent(OLD_FILE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLeaderSendsItsFunctionsOnlyAfterTheirCommit(boolean commits) throws IOException {
    lead();
    begin("SET k uncommitted");
    byte[] entry = leaderLog.nextProposal();
    TestClient client = closing(new TestClient(server.port()));
    client.pipeline("REPLCONF rdb-only 1", "REPLCONF rdb-filter-only functions");
    client.write("SYNC");
    Await.until("it has asked", () -> send("INFO stats").contains("sync_full:1"));

    if (commits) {
      leaderLog.commit(leader.member, entry);
      leaderLog.runUntil(leader.member, client::hasInput);
    } else {
      leader.member.leaderLost();
    }

    assertThat(client.readToEnd().contains("REDIS")).isEqualTo(commits);
  }

  @Test
  void commandsForAppendOnlyFilesAreRefusedWithAHintAtBackupCreate() {
    try (var group = MiniRedis.replicationGroup(1).start()) {
      for (String command : List.of("BACKUP START", "BGREWRITEAOF")) {
        assertThatThrownBy(() -> group.leader().execute(command.split(" ")))
            .hasMessageContainingAll("keeps its data in the Raft log", "use BACKUP CREATE");
      }
    }
  }

  // ---- the command table

  private List<CommandSpec> commands() {
    return engine().commands().allRows().stream()
        .filter(row -> row.subcommands() == null)
        .map(CommandTable.Row::spec)
        .toList();
  }

  private static boolean usesData(CommandSpec spec) {
    List<byte[]> words =
        anyCall(spec).stream().map(w -> w.getBytes(StandardCharsets.UTF_8)).toList();
    return spec.writes || spec.hasKeys() || spec.usesData(Arguments.of(words));
  }

  private static boolean mayWriteOrBlock(CommandSpec spec) {
    return spec.writes || spec.runsScripts || spec.is(CommandFlag.BLOCKING);
  }

  /**
   * Whether a single server lets a command pass, as Redis does. Scripts are checked when they run,
   * WATCH and the script cache show no data, and CLUSTER is an error there.
   */
  private boolean isAllowedByRedisFlags(CommandSpec spec, String code) {
    return engine().cluster() == null
        && spec.is(code.equals("LOADING") ? CommandFlag.LOADING : CommandFlag.STALE)
        && spec.name().matches("EVAL.*|FCALL.*|WATCH|SCRIPT (LOAD|SHOW)|CLUSTER .*");
  }

  /**
   * Builds a call with dummy arguments. They suffice, because the refusal comes before the
   * arguments are parsed.
   */
  private static List<String> anyCall(CommandSpec spec) {
    List<String> name = List.of(spec.name().split(" "));
    int arguments = Math.abs(spec.arity()) - name.size();
    return Stream.concat(name.stream(), Collections.nCopies(arguments, "1").stream()).toList();
  }

  // ---- the states

  private void enter(State state) throws IOException {
    if (state.name().startsWith("RESTARTED")) { // afterwards it would hold the command back
      skipTheWaitForAnElection();
    }
    switch (state) {
      case LOADING_SERVER -> engine().loading().begin(0);
      case REPLICA_THAT_NEVER_SYNCHRONIZED -> send("REPLICAOF 127.0.0.1 " + FreePorts.next());
      case REPLICA_WITH_A_BROKEN_LINK -> breakLinkTo(replicate());
      case RESTARTED_MEMBER -> join(server, List.of(address(server)), leaderLog);
      case RESTARTED_MEMBER_WITH_STALE_READS -> {
        send("CONFIG SET cluster-stale-reads yes");
        join(server, List.of(address(server)), leaderLog);
      }
      case RESTARTED_NODE_OF_A_CLUSTER -> {
        List<List<NodeAddress>> shards = List.of(List.of(address(server)));
        join(server, ClusterLayout.amongShards(address(server), shards, null), leaderLog);
      }
      case LEADER_THAT_LOST_ITS_MAJORITY -> {
        lead();
        TestClient client = closing(new TestClient(server.port()));
        client.send("CONFIG", "SET", "cluster-node-timeout", "1");
        leader.member.leaderLost();
        assertThat(client.read()).isEqualTo("closed");
      }
      case REMOVED_MEMBER -> {
        followALeader();
        skipTheWaitForAnElection();
        follower.member.membersChanged(List.of(leader.self()));
        follower.member.leaderLost();
      }
      case MEMBER_WITH_HALF_A_SNAPSHOT -> {
        followALeader();
        var half = new ByteBufferChannel(ByteBuffer.wrap(new byte[] {'R', 'E', 'D'}));
        assertThatThrownBy(() -> follower.member.restore(half)).isInstanceOf(IOException.class);
      }
    }
    Await.until("reads are refused", () -> send("DBSIZE").startsWith("-" + state.code));
  }

  private void skipTheWaitForAnElection() {
    assertThat(send("CONFIG SET cluster-node-timeout 1")).isEqualTo("+OK");
  }

  private MiniRedis replicate() {
    MiniRedis master = closing(builder().config("repl-diskless-sync-delay", "0").start());
    send("REPLICAOF 127.0.0.1 " + master.port());
    Await.patiently("the link is up", () -> send("DBSIZE").equals(":0"));
    master.execute("SET", "k", "old");
    Await.until("it has the key", () -> send("GET k").equals("old"));
    return master;
  }

  private void breakLinkTo(MiniRedis master) {
    master.close();
    Await.until("the link is down", () -> send("DBSIZE").startsWith("-MASTERDOWN"));
  }

  private void lead() throws IOException {
    leader = join(server, List.of(address(server)), leaderLog);
    elect();
  }

  private void followALeader() throws IOException {
    MiniRedis other = closing(builder().start());
    List<NodeAddress> members = List.of(address(other), address(server));
    leader = join(other, members, leaderLog);
    follower = join(server, members, followerLog);
    elect();
    follower.member.follows(leader.self(), 1);
    replicateUntil(follower::isCaughtUp);
  }

  private void elect() {
    leader.member.leads(1);
    leaderLog.runUntil(leader.member, leader::leads);
    write("SET k old");
  }

  private ClusterNode join(MiniRedis node, List<NodeAddress> members, ManualLog log)
      throws IOException {
    return join(node, ClusterLayout.withoutSlots(address(node), members, null), log);
  }

  private ClusterNode join(MiniRedis node, ClusterLayout layout, ManualLog log) throws IOException {
    return MemberMode.join(
        EngineAccess.parts(node),
        layout,
        (config, address, all, tasks) ->
            new ClusterProvider.Services(log, network.open(config, address, all, tasks).bus()));
  }

  private void write(String line) {
    try (TestClient writer = new TestClient(leader.self().port())) {
      writer.write(line.split(" "));
      leaderLog.runUntil(leader.member, writer::hasInput);
      assertThat(writer.read()).isEqualTo("+OK");
    }
  }

  private void replicateUntil(BooleanSupplier condition) {
    leaderLog.runUntil(
        leader.member,
        () -> {
          followerLog.copy(leaderLog, follower.member);
          return condition.getAsBoolean();
        });
  }

  // ---- servers and clients

  private String savedValue() {
    try (MiniRedis loaded = builder().load(file).start()) {
      return requireNonNull(loaded.execute("GET", "k").text());
    }
  }

  /** Uses a connection of its own, since a group closes it after some errors. */
  private String send(String line) {
    try (TestClient client = new TestClient(server.port())) {
      return client.send(line.split(" "));
    }
  }

  private TestClient begin(String line) {
    TestClient client = closing(new TestClient(server.port()));
    client.write(line.split(" "));
    return client;
  }

  private Engine engine() {
    return EngineAccess.of(server);
  }

  private <T extends AutoCloseable> T closing(T resource) {
    opened.add(resource);
    return resource;
  }

  private static MiniRedis.Builder builder() {
    return MiniRedis.builder().config("io-threads", "1").config("enable-debug-command", "yes");
  }

  private static NodeAddress address(MiniRedis node) {
    return new NodeAddress("127.0.0.1", node.port(), 0);
  }
}
