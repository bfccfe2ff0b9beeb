package io.miniredis.server.cluster.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.simulation.Simulation.Shape;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that configuration files change users and shared settings only when all nodes agree; see
 * docs/guides/security.md.
 */
@Tag("slow")
class UsersOfFilesTest {
  private static final String OK = "+OK";
  private static final String SIGN_IN = "AUTH admin admin";
  private static final String OLD = "user app on >old";
  private static final String NEW = "user app on >new";

  @TempDir Path directory;
  private Shape shape = Shape.group(3);
  private final List<String> log = new ArrayList<>();
  private @Nullable List<String> backup;
  private @Nullable Simulation running;

  @AfterEach
  void stop() {
    try (Simulation last = group()) {
      last.throwFailure();
    }
  }

  // ---- rollouts

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aRolloutAndItsRollbackEachTakeEffectWhenTheLastNodeIsReady(int shards) {
    shape = new Shape(shards, 3, List.of());
    start("requirepass old");
    allButLast().forEach(node -> restart(node, "requirepass new", "timeout 77"));
    assertPasswords("default", "old");
    assertThat(send(last(), "CONFIG GET timeout")).isEqualTo("[timeout 0]");

    boot(last(), "requirepass new", "timeout 77");
    group().runUntil("it is ready", () -> last().whyNotReady() == null);

    assertPasswords("default", "new");
    assertThat(send(last(), "CONFIG GET timeout")).isEqualTo("[timeout 77]");
    rollOut("requirepass old");
    assertPasswords("default", "old");
  }

  @ParameterizedTest
  @CsvSource({"~more, timeout 0", "'', acl-pubsub-default allchannels"})
  void anEditOfRightsUndoesNoRevocation(String pattern, String setting) {
    start(OLD, "user disabled on >old", "user deleted on >old");
    last().crash(); // a majority is enough for commands
    group().runFor(5000);
    command(
        "ACL SETUSER app resetpass >new +get", "ACL SETUSER disabled off", "ACL DELUSER deleted");
    last().start();

    rollOut(
        setting,
        OLD + " " + pattern,
        "user disabled on >old " + pattern,
        "user deleted on >old " + pattern);

    assertPasswords("app", "new");
    assertPasswords("disabled");
    assertPasswords("deleted");
    assertThat(send(last(), "ACL GETUSER app")).containsAnyOf("~more", "&*").doesNotContain("+get");
    assertThat(log)
        .filteredOn(line -> line.contains("replace the rights"))
        .singleElement()
        .asString()
        .contains("user app");
  }

  @Test
  void theEndOfARolloutUndoesNoRevocationThatCameDuringIt() {
    start(OLD);
    command("ACL SETUSER app >new", "ACL SETUSER added on >new");
    allButLast().forEach(node -> restart(node, NEW, "user added on >new"));
    command("ACL SETUSER app <new >third", "ACL DELUSER added");

    restart(last(), NEW, "user added on >new");

    assertPasswords("app", "third");
    assertPasswords("added");
  }

  @Test
  void removingThePasswordFromTheFilesKeepsItInForceAndAllMembersReady() {
    start("requirepass old");

    restart(last());
    assertPasswords("default", "old");
    rollOut();

    assertPasswords("default", "old");
    assertThat(diff(last())).contains("files cannot take a password away");
  }

  @Test
  void aNewPasswordInTheFilesReplacesALostOne() {
    start("requirepass old");
    command("CONFIG SET requirepass third");

    rollOut("requirepass new");

    assertPasswords("default", "new");
  }

  @Test
  void aGroupWhoseLogHasNopassRollsOutItsFirstPassword() {
    start("user default on nopass ~* &* +@all");
    rollOut("requirepass new");

    assertPasswords("default", "new");
  }

  @Test
  void aclLoadRefusesNopassBesideTheRequirepassOfTheFiles() {
    start("requirepass old");
    group().members().forEach(node -> install(node, "requirepass old", "user default on nopass"));

    assertThat(send(first(), "ACL LOAD")).contains("requirepass would not protect the server");
    assertPasswords("default", "old");
  }

  @Test
  void aclLoadAcceptsNopassBesideTheRequirepassOfACommand() {
    start("user default on nopass ~* &* +@all");
    command("CONFIG SET requirepass new", "ACL LOAD");

    assertPasswords("default", "new");
  }

  @Test
  void theAclFileTakesPrecedenceOverRequirepass() {
    start("requirepass old", "user default on >third");
    rollOut("requirepass new", "user default on >third");
    assertPasswords("default", "third");

    group().members().forEach(node -> install(node, "requirepass new"));
    command("ACL LOAD");

    assertPasswords("default", "new");
  }

  // ---- members and shards

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRolloutWaitsForANodeThatIsDownAndNamesItUntilItIsForgottenOrReplaced(boolean isReplaced) {
    shape = Shape.group(5);
    start(OLD);
    SimulatedNode down = last();
    down.crash();
    allButLast().forEach(node -> restart(node, NEW));
    assertPasswords("app", "old");
    assertThat(diff(first())).contains("have read the same: 127.0.0.1:7005");
    assertThat(log).anyMatch(line -> line.contains("waits for [127.0.0.1:7005]"));
    assertThat(send(first(), "INFO cluster")).contains("cluster_config_drift:1");
    assertThat(first().server().cluster().configDrift().awaited())
        .containsExactly("127.0.0.1:7005");

    if (isReplaced) {
      down.storage.wipe(down.group.members());
      restart(down, NEW);
    } else {
      command(Operator.forget(down));
      group().runFor(1000);
    }

    assertPasswords("app", "new");
  }

  @Test
  void aMajorityWithOldFilesRevertsNothing() {
    start(OLD);
    rollOut(NEW);

    allButLast().forEach(node -> restart(node, OLD));
    add(first().group, OLD);

    assertPasswords("app", "new");
  }

  /**
   * When a majority was enough to decide, the old password stayed in force forever (seed 13360).
   */
  @Test
  void aRolloutSurvivesANewMemberWithOldFilesAndAMoveOfSlot0() {
    shape = Shape.cluster(2, 3);
    start(OLD);
    SimulatedNode missed = first();
    group().members().stream().skip(1).forEach(node -> restart(node, NEW));
    SimulatedNode added = add(missed.group, OLD);
    moveSlot0(last().group);
    restart(missed, NEW);
    assertPasswords("app", "old");

    restart(added, NEW);
    assertPasswords("app", "new");

    group().members(missed.group).forEach(node -> restart(node, OLD));
    moveSlot0(missed.group);
    assertPasswords("app", "new");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withoutTheShardOfSlot0ANodeBecomesReadyAndReportsLater(boolean isDown) {
    shape = Shape.cluster(2, 3, "cluster-require-full-coverage no");
    start(OLD);
    allButLast().forEach(node -> restart(node, NEW));
    List<SimulatedNode> home = group().members(first().group);
    if (isDown) {
      home.forEach(SimulatedNode::crash);
    } else {
      assertThat(send(group().leader(), "CLUSTER DELSLOTS 0")).isEqualTo(OK);
      group().runFor(1000);
    }

    restart(last(), NEW);
    group().runFor(12_000);
    assertPasswords("app", "old");
    assertThat(log).anyMatch(line -> line.contains("cannot report the users of its files"));

    if (isDown) {
      home.forEach(SimulatedNode::start);
    } else {
      assertThat(send(group().leader(), "CLUSTER ADDSLOTS 0")).isEqualTo(OK);
    }
    group().runFor(8000);
    assertPasswords("app", "new");
  }

  // ---- commands that read or write files

  @Test
  void aclLoadNeedsTheSameFileOnAllNodesOrChangesNothing() {
    shape = Shape.cluster(2, 3);
    start(OLD);
    allButLast().forEach(node -> install(node, NEW, "user extra on"));
    install(last(), NEW);
    assertThat(send(first(), "ACL LOAD")).contains("7013 (differs in [user extra]). Nothing has");
    install(last(), "user app nonsense");
    assertThat(send(first(), "ACL LOAD")).contains("7013.acl:2");
    last().crash();
    assertThat(send(first(), "ACL LOAD")).contains("failed on 127.0.0.1:7013");
    restart(last(), NEW, "user extra on");
    assertPasswords("app", "old");

    assertThat(send(last(), "ACL LOAD")).isEqualTo(OK);

    assertPasswords("app", "new");
  }

  @Test
  void aCommandSurvivesAclSaveAndAclLoadButNotARevert() {
    start(OLD);

    command("ACL SETUSER app resetpass >new", "ACL SAVE", "ACL LOAD");
    assertPasswords("app", "new");
    assertThat(file(first(), ".acl")).content().contains(OLD);

    command("CLUSTER CONFIG-REVERT");
    assertPasswords("app", "old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"CONFIG REWRITE", "DEBUG CONFIG-REWRITE-FORCE-ALL"})
  void aRewriteSavesOnlyTheSettingsOfTheNode(String rewrite) throws IOException {
    start();
    Path file = file(first(), ".conf");
    Files.write(file, List.of(OLD, "requirepass old", "timeout 77"));
    first().crash();
    first().start();
    group().awaitReady();

    command("CONFIG SET requirepass new timeout 88 maxmemory 9mb slowlog-max-len 99", rewrite);

    assertThat(file)
        .content()
        .contains(OLD, "requirepass old", "timeout 77", "slowlog-max-len 99")
        .doesNotContain("user admin", "requirepass new", "timeout 88", "\nmaxmemory ");
    Files.delete(file); // a new file would lack the users
    assertThat(send(first(), rewrite)).startsWith("-ERR Rewriting config file");
  }

  // ---- restores and restarts

  @Test
  void aRestoreRevivesNoPasswordThatTheFilesHaveReplaced() {
    backup = List.of("user default on >old ~* &* +@all", OLD);

    start("requirepass new");

    assertPasswords("default", "new");
    assertPasswords("app", "old");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void authRepliesLoadingRatherThanWrongpassUntilTheLogIsReplayed(boolean isEmpty) {
    start();
    SimulatedNode late = group().follower();
    late.crash();
    send(group().leader(), "ACL SETUSER app on >new");
    send(group().leader(), "CONFIG SET requirepass new");
    if (isEmpty) {
      late.storage.wipe(late.group.members());
    }
    Runnable heal = group().isolate(late);
    late.start();

    assertThat(List.of("AUTH app new", "AUTH new", "HELLO 2 AUTH app new"))
        .allSatisfy(signIn -> assertThat(late.call(signIn)).startsWith("-LOADING"));
    assertThat(late.call(SIGN_IN)).isEqualTo(OK);

    heal.run();
    group().awaitReady();
    assertPasswords("app", "new");
    assertThat(late.call("AUTH app old")).startsWith("-WRONGPASS");
  }

  // ---- the operator

  private void start(String... lines) {
    running = new Simulation(Long.getLong("seed", 1), shape, log::add, node -> boot(node, lines));
    group().awaitReady();
    group().runFor(1000);
  }

  /** Writes users to the ACL file, and other lines to the configuration file. */
  private void install(SimulatedNode node, String... lines) {
    List<String> users = new ArrayList<>(List.of("user admin on >admin ~* &* +@all"));
    List<String> settings = new ArrayList<>(List.of("aclfile " + file(node, ".acl")));
    for (String line : lines) {
      (line.startsWith("user ") ? users : settings).add(line);
    }
    node.configFile = file(node, ".conf");
    FilesWorkload.write(node.configFile, settings);
    FilesWorkload.write(file(node, ".acl"), users);
  }

  private void boot(SimulatedNode node, String... lines) {
    install(node, lines);
    node.usersOfRestore = backup;
    node.crash();
    node.start();
  }

  private void restart(SimulatedNode node, String... lines) {
    boot(node, lines);
    group().awaitNo(node::whyNotReady);
    group().runFor(200);
  }

  private void rollOut(String... lines) {
    group().members().forEach(node -> restart(node, lines));
  }

  private SimulatedNode add(SimulatedGroup shard, String... lines) {
    SimulatedNode node = group().nonMembers(shard).getFirst();
    boot(node, lines);
    assertThat(send(group().leader(shard), Operator.meet(node))).isEqualTo(OK);
    group().awaitReady();
    return node;
  }

  private void moveSlot0(SimulatedGroup shard) {
    SimulatedNode target = group().leader(shard);
    send(target, "CLUSTER MIGRATION IMPORT 0 0");
    group().runUntil("slot 0 has moved", () -> target.serves(0));
    group().runFor(2000);
  }

  private void command(String... commands) {
    for (String command : commands) {
      assertThat(send(first(), command)).as(command).isIn(OK, ":1");
    }
  }

  private void assertPasswords(String user, String... valid) {
    for (SimulatedNode node : group().members()) {
      if (node.isRunning()) {
        assertThat(
                Stream.of("old", "new", "third")
                    .filter(password -> node.call("AUTH " + user + " " + password).equals(OK)))
            .as("the passwords of %s on %s", user, node)
            .containsExactly(valid);
      }
    }
  }

  private static String send(SimulatedNode node, String command) {
    return node.call(SIGN_IN, command);
  }

  private static String diff(SimulatedNode node) {
    return send(node, "CLUSTER CONFIG-DIFF");
  }

  private Path file(SimulatedNode node, String suffix) {
    return directory.resolve(node + suffix);
  }

  private Simulation group() {
    return requireNonNull(running);
  }

  private SimulatedNode first() {
    return group().members().getFirst();
  }

  private SimulatedNode last() {
    return group().members().getLast();
  }

  private List<SimulatedNode> allButLast() {
    return group().members().subList(0, group().members().size() - 1);
  }
}
