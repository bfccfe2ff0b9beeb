package io.miniredis.server.cluster.simulation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.gossip.Heartbeats;
import io.miniredis.server.cluster.gossip.MemberReport;
import io.miniredis.server.cluster.simulation.Simulation.Shape;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A group has the users that a single server would get from its files: docs/guides/security.md.
 *
 * <p>An operator edits files, rolls them out and back, sends commands and restores backups. After
 * each step, every member must have the users of a model, which asks a real single server what the
 * files mean. {@code -Dusers.seeds=N} runs more seeds.
 */
@Tag("slow")
class UsersOfFilesTest {
  private static final String OK = "+OK";
  private static final String ALL = "~* &* +@all";
  private static final String SIGN_IN = "AUTH admin admin";
  private static final List<String> NAMES = List.of("default", "app", "guest");
  private static final List<String> EVERYONE =
      List.of("default", "app", "guest", "svc", "contractor");
  private static final int STEPS = 25;

  /** The files of a deployment: rules by user, and a password that may be empty. */
  private record Deployment(Map<String, String> aclfile, String requirepass) {
    static Deployment of(String requirepass) {
      return new Deployment(Map.of("admin", "on >admin " + ALL), requirepass);
    }

    Deployment with(String user, @Nullable String rules) {
      Map<String, String> next = new TreeMap<>(aclfile);
      next.compute(user, (name, before) -> rules);
      return new Deployment(next, requirepass);
    }

    Deployment withRequirepass(String password) {
      return new Deployment(aclfile, password);
    }

    boolean defines(String user) {
      return aclfile.containsKey(user) || (user.equals("default") && !requirepass.isEmpty());
    }

    void write(Path file) {
      try {
        Files.write(
            file,
            aclfile.keySet().stream()
                .map(name -> "user " + name + " " + aclfile.get(name))
                .toList());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** A line of ACL LIST. */
  private record Account(boolean on, boolean nopass, List<String> hashes, String rights) {
    static Account of(String line) {
      List<String> words = List.of(line.split(" "));
      return new Account(
          words.contains("on"),
          words.contains("nopass"),
          words.stream().filter(word -> word.startsWith("#")).toList(),
          words.stream()
              .skip(2)
              .filter(word -> !word.matches("on|off|nopass|sanitize-payload|#.*"))
              .collect(Collectors.joining(" ")));
    }

    /** This user of the files, as far as it may replace another. */
    Account over(String name, @Nullable Account old) {
      if (old == null) {
        return this;
      }
      boolean isDefault = name.equals("default");
      boolean isOn = on && (old.on || !isDefault);
      if (nopass && !old.nopass && (old.on || isDefault || !old.hashes.isEmpty())) {
        return new Account(isOn, false, old.hashes, rights);
      }
      boolean opensAll = isDefault && isOn && nopass && rights.equals(ALL);
      return new Account(isOn, nopass, hashes, opensAll ? old.rights : rights);
    }
  }

  @TempDir Path directory;
  private final Map<Deployment, Map<String, Account>> ofSingleServer = new HashMap<>();
  private final List<String> story = new ArrayList<>();
  private final List<Deployment> versions = new ArrayList<>();
  private final List<List<String>> backups = new ArrayList<>();
  private final Map<SimulatedNode, Deployment> disks = new HashMap<>();
  private Random random = new Random(1);
  private Shape shape = Shape.group(3);
  private @Nullable Simulation running;

  // the model
  private final Map<String, Account> expected = new TreeMap<>();
  private final Map<String, Account> lastSaid = new TreeMap<>();
  private final Map<SimulatedNode, Map<String, Account>> readSinceLoad = new HashMap<>();
  private final Map<SimulatedNode, Map<String, Account>> lastRead = new HashMap<>();
  private final Map<SimulatedNode, Set<String>> unchangedSinceLoad = new HashMap<>();
  private final Set<String> commandedSinceLoad = new HashSet<>();

  @AfterEach
  void stop() {
    if (running != null) {
      running.close();
    }
  }

  static LongStream seeds() {
    long first = Long.getLong("seed", 1);
    return LongStream.range(first, first + Long.getLong("users.seeds", 3));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void everyStepOfAnOperatorHasTheEffectThatTheGuidePredicts(long seed) {
    random = new Random(seed);
    start(edited(edited(Deployment.of(anyOf("", "first")))), null);
    for (int step = 0; step < STEPS; step++) {
      SimulatedNode member = anyOf(group().members());
      switch (random.nextInt(10)) {
        case 0, 1 -> rollOut(edited(versions.getLast()));
        case 2 -> rollOut(anyOf(versions));
        case 3 -> rollOut(versions.getLast());
        case 4 -> load(member, edited(anyOf(versions)));
        case 5 -> saveOnAll();
        case 6 -> deviate(member);
        case 7 -> backUpOrRestore();
        default -> command(member, anyCommand());
      }
    }
    rollOut(versions.getLast());

    assertThat(lastSaid).isEqualTo(singleServer(versions.getLast()));
  }

  @Test
  void aUserThatAclLoadHasReadGoesWithItsLine() {
    Deployment before = Deployment.of("x");
    start(before, null);
    load(group().follower(), before.with("contractor", "on >c " + ALL));
    assertThat(diff(group().leader())).contains("ACL LOAD has read another file");
    assertThat(signIn("contractor c")).containsOnly(OK);

    rollOut(before);

    assertThat(signIn("contractor c")).doesNotContain(OK);
  }

  @Test
  void unchangedFilesUndoAnAclLoadButNoLaterCommand() {
    Deployment before = Deployment.of("x").with("app", "on >leaked").with("svc", "on >old");
    start(before, null);
    List<SimulatedNode> members = group().members();
    load(members.getFirst(), before.with("app", "on >b").with("svc", "on >new"));
    command(members.getFirst(), "ACL DELUSER app");

    members.forEach(member -> restart(member, disks.get(member)));

    assertThat(signIn("svc old")).containsOnly(OK);
    assertThat(signIn("app leaked")).doesNotContain(OK);
  }

  @Test
  void theRollbackOfAnAclLoadRemovesAUserThatACommandHasChangedSince() {
    Deployment before = Deployment.of("x");
    start(before, null);
    load(group().follower(), before.with("contractor", "on >c"));
    command(group().leader(), "ACL SETUSER contractor +get");

    rollOut(before);

    assertThat(signIn("contractor c")).doesNotContain(OK);
  }

  @Test
  void aMemberThatWasCutOffDuringAnAclLoadDoesNotHelpToUndoIt() {
    Deployment before = Deployment.of("x").with("app", "on >leaked");
    start(before, null);
    SimulatedNode leader = group().leader();
    List<SimulatedNode> followers = group().followers(leader.group);
    Runnable heal = group().isolate(followers.getFirst());
    group().runFor(10_000);
    before.with("app", "on >fresh").write(fileOf(leader));
    assertThat(leader.call(SIGN_IN, "ACL LOAD")).isEqualTo(OK);
    heal.run();

    restartAndSettle(followers.getLast());

    assertThat(signIn("app fresh")).containsOnly(OK);
  }

  @Test
  void membersThatRestartedJustBeforeAnAclLoadDoNotUndoIt() {
    Deployment before = Deployment.of("x").with("app", "on >leaked");
    start(before, null);
    SimulatedNode leader = group().leader();
    for (SimulatedNode follower : group().followers(leader.group)) {
      follower.crash();
      group().runFor(200);
      follower.start();
    }
    before.with("app", "on >fresh").write(fileOf(leader));

    assertThat(leader.call(SIGN_IN, "ACL LOAD")).isEqualTo(OK);

    settle();
    assertThat(signIn("app fresh")).containsOnly(OK);
  }

  @Test
  void requirepassDoesNotBeatTheAclFile() {
    Deployment before = Deployment.of("x").with("default", "on >y " + ALL);
    start(before, null);

    rollOut(before.withRequirepass("x2"));
    assertThat(signIn("y")).containsOnly(OK);
    assertThat(signIn("x2")).doesNotContain(OK);

    load(group().follower(), Deployment.of("x2"));
    assertThat(signIn("x2")).containsOnly(OK);
  }

  @Test
  void anAclLoadOnTheLastMemberOfARolloutRevivesNoOldRequirepass() {
    start(Deployment.of("leaked"), null);
    List<SimulatedNode> members = group().members();
    members.subList(0, 2).forEach(member -> restart(member, Deployment.of("fresh")));

    assertThat(members.getLast().call(SIGN_IN, "ACL LOAD")).isEqualTo(OK);

    assertThat(signIn("fresh")).containsOnly(OK);
  }

  @Test
  void aLineWithoutItsPasswordStillRestrictsAndItsRollbackWorks() {
    Deployment before = Deployment.of("x").with("svc", "on >leaked " + ALL);
    start(before, null);

    rollOut(before.with("svc", "on nopass -@all +ping"));
    assertThat(signIn("svc any")).doesNotContain(OK);
    assertThat(group().leader().call("AUTH svc leaked", "SET k v")).startsWith("-NOPERM");
    assertThat(diff(group().leader())).contains("files cannot take a password away");

    rollOut(before);
    assertThat(group().leader().call("AUTH svc leaked", "SET k v")).isEqualTo(OK);
  }

  @Test
  void savedLinesThatTheDeploymentHasOverwrittenAreAChangeWhenItBringsThem() {
    Deployment before = Deployment.of("x").with("app", "on >a");
    start(before, null);
    command(group().leader(), "ACL SETUSER app resetpass >b");
    group().members().forEach(this::saveAndLoseIt);
    command(group().leader(), "ACL SETUSER app resetpass >c");

    rollOut(before.with("app", "on >b"));

    assertThat(signIn("app b")).containsOnly(OK);
  }

  @Test
  void aSaveThatIsCutShortDoesNotTurnAnEarlierOneIntoAChange() {
    start(Deployment.of("x").with("app", "on >a"), null);
    SimulatedNode leader = group().leader();
    SimulatedNode saver = group().follower();
    leader.call(SIGN_IN, "ACL SETUSER app resetpass >leaked");
    assertThat(saver.call(SIGN_IN, "ACL SAVE")).isEqualTo(OK);
    leader.call(SIGN_IN, "ACL SETUSER app resetpass >b");
    settle();
    saver.connect().begin(SIGN_IN, "ACL SAVE");
    awaitCommit();
    saver.crash();
    leader.call(SIGN_IN, "ACL SETUSER app resetpass >leaked", "ACL SAVE");
    leader.call(SIGN_IN, "ACL SETUSER app resetpass >c");

    restartAndSettle(saver);

    assertThat(signIn("app c")).containsOnly(OK);
  }

  @Test
  void aSaveWritesNoLineThatTheLogDoesNotKnowOf() {
    start(Deployment.of("x").with("app", "on >a"), null);
    SimulatedNode leader = group().leader();
    SimulatedNode saver = group().follower();
    leader.call(SIGN_IN, "ACL SETUSER app resetpass >b");
    SimulatedNode slow = group().followers(leader.group).getLast();
    slow.pause(); // the leader waits for its files
    saver.connect().begin(SIGN_IN, "ACL SAVE");
    group().runFor(100);
    leader.connect().begin(SIGN_IN, "ACL SETUSER app >leaked");
    group().runFor(100);
    slow.resume();
    awaitCommit();
    slow.pause(); // and again at the second attempt
    group().runFor(100);
    saver.crash();
    leader.crash();
    leader.start();
    slow.resume();
    group().runFor(5000);
    assertThat(leader.call(SIGN_IN, "ACL SAVE")).isEqualTo(OK);
    assertThat(leader.call(SIGN_IN, "ACL SETUSER app <leaked")).isEqualTo(OK);

    restartAndSettle(saver);

    assertThat(signIn("app leaked")).doesNotContain(OK);
  }

  @Test
  void aSaveThatAgreesWithAMemberThatNeverSavedUndoesNoCommand() {
    start(Deployment.of("x").with("app", "on >a"), null);
    SimulatedNode leader = group().leader();
    SimulatedNode idle = group().followers(leader.group).getLast();
    leader.call(SIGN_IN, "ACL SETUSER app >b", "ACL SAVE");
    group().follower().call(SIGN_IN, "ACL SAVE");
    settle();
    idle.crash();
    leader.call(SIGN_IN, "ACL SETUSER app <b", "ACL SAVE", "ACL SETUSER app resetpass >c");

    restartAndSettle(idle);

    assertThat(signIn("app c")).containsOnly(OK);
  }

  private void awaitCommit() {
    SimulatedGroup log = group().groups.getFirst();
    int before = log.commitIndex();
    group().runUntil("the next entry is committed", () -> log.commitIndex() > before);
  }

  @Test
  void linesThatTwoMembersHaveSavedAtDifferentTimesUndoNoCommand() {
    start(Deployment.of("x").with("app", "on >a"), null);
    SimulatedNode leader = group().leader();
    SimulatedNode early = group().follower();
    command(leader, "ACL SETUSER app resetpass >b");
    save(early);
    restartAndSettle(early);
    early.crash();
    assertThat(leader.call(SIGN_IN, "ACL SAVE")).isEqualTo(OK);
    assertThat(leader.call(SIGN_IN, "ACL SETUSER app resetpass >c")).isEqualTo(OK);

    restartAndSettle(early);

    assertThat(signIn("app c")).containsOnly(OK);
  }

  @Test
  void aRestoreRevivesNoPasswordThatTheFilesHaveReplaced() {
    start(Deployment.of("leaked"), null);
    command(group().leader(), "ACL SETUSER app on >a");
    List<String> backup = aclList(group().leader());

    start(Deployment.of("fresh"), backup);

    assertThat(signIn("leaked")).doesNotContain(OK);
    assertThat(signIn("fresh")).containsOnly(OK);
    assertThat(signIn("app a")).containsOnly(OK);
  }

  @Test
  void theFilesOfAShardThatGetsSlot0LaterCanUndoAnAclLoad() {
    shape = Shape.cluster(2, 3);
    Deployment before = Deployment.of("");
    start(before, null);
    SimulatedNode home = group().leader();
    SimulatedNode other = group().leader(group().groups.getLast());
    before.with("contractor", "on >c").write(fileOf(home));
    assertThat(home.call("ACL LOAD")).isEqualTo(OK);
    assertThat(other.call("CLUSTER MIGRATION IMPORT 0 0")).doesNotStartWith("-");
    group().runUntil("slot 0 has moved", () -> other.serves(0));
    group().runFor(3000);
    assertThat(signIn("contractor c")).containsOnly(OK);

    group().members(other.group).forEach(this::restartAndSettle);

    assertThat(signIn("contractor c")).doesNotContain(OK);
  }

  // ---- the steps of the operator, each with its effect on the model

  /** Starts a new group, from the users of a backup or without one. */
  private void start(Deployment files, @Nullable List<String> backup) {
    story.add("start with " + files + (backup == null ? "" : " from " + backup));
    stop();
    disks.clear();
    lastRead.clear();
    unchangedSinceLoad.clear();
    readSinceLoad.clear();
    versions.add(files);
    running =
        new Simulation(
            random.nextLong(),
            shape,
            null,
            node -> {
              install(node, files, backup);
              node.start();
            });
    group().awaitReady();
    group().members().forEach(member -> read(member, singleServer(files)));
    replace(lastSaid, singleServer(files));
    replace(expected, backup == null ? lastSaid : accounts(backup));
    lastSaid.forEach(
        (name, own) -> {
          if (files.defines(name)) {
            expected.compute(name, (same, old) -> old == null ? own : restored(name, own, old));
          }
        });
    verify();
  }

  private static Account restored(String name, Account ofFiles, Account ofBackup) {
    if (ofFiles.nopass) {
      return ofFiles.over(name, ofBackup);
    }
    boolean lacksPassword = ofFiles.on && ofFiles.hashes.isEmpty();
    return lacksPassword ? new Account(true, false, ofBackup.hashes, ofFiles.rights) : ofFiles;
  }

  private void backUpOrRestore() {
    if (backups.isEmpty() || random.nextBoolean()) {
      backups.add(aclList(group().leader()));
    } else {
      start(versions.getLast(), anyOf(backups));
    }
  }

  private void rollOut(Deployment files) {
    versions.add(files);
    List<SimulatedNode> members = new ArrayList<>(group().members());
    Collections.shuffle(members, random);
    if (random.nextInt(3) > 0) {
      members.forEach(member -> restart(member, files));
      return;
    }
    story.add("restart all with " + files);
    members.forEach(SimulatedNode::crash);
    for (SimulatedNode member : members) {
      install(member, files, null);
      member.start();
      read(member, singleServer(files));
    }
    followMajority(/* applies= */ true);
    verify();
  }

  private void restart(SimulatedNode member, Deployment files) {
    story.add("restart " + member + " with " + files);
    install(member, files, null);
    member.crash();
    member.start();
    read(member, singleServer(files));
    followMajority(/* applies= */ true);
    verify();
  }

  /** One member runs with other files for a while. */
  private void deviate(SimulatedNode member) {
    if (random.nextBoolean()) {
      saveAndLoseIt(member);
    } else {
      Deployment before = disks.get(member);
      restart(member, edited(edited(before)));
      restart(member, before);
    }
  }

  private void load(SimulatedNode member, Deployment file) {
    Deployment files = file.withRequirepass(disks.get(member).requirepass);
    story.add("ACL LOAD on " + member + " of " + files);
    install(member, files, null);
    assertThat(member.call(SIGN_IN, "ACL LOAD")).isEqualTo(OK);

    Map<String, Account> loaded = singleServer(files);
    Account defaultUser = expected.get("default");
    boolean isAsBefore = loaded.get("default").equals(lastSaid.get("default"));
    replace(expected, loaded);
    if (!files.aclfile.containsKey("default")) {
      expected.put(
          "default", isAsBefore ? defaultUser : loaded.get("default").over("default", defaultUser));
    }
    replace(lastSaid, loaded);
    readSinceLoad.clear();
    commandedSinceLoad.removeIf(name -> !name.equals("default") || files.aclfile.containsKey(name));
    group().members().forEach(each -> unchangedSinceLoad.put(each, new HashSet<>(EVERYONE)));
    unchangedSinceLoad.remove(member);
    read(member, loaded);
    followMajority(/* applies= */ false);
    verify();
  }

  private void saveOnAll() {
    group().members().forEach(this::save);
    versions.add(disks.get(group().leader()));
  }

  private void saveAndLoseIt(SimulatedNode member) {
    Deployment before = disks.get(member);
    save(member);
    restart(member, before);
  }

  private void save(SimulatedNode member) {
    story.add("ACL SAVE on " + member);
    assertThat(member.call(SIGN_IN, "ACL SAVE")).isEqualTo(OK);
    Map<String, String> saved = new TreeMap<>();
    try {
      Files.readAllLines(fileOf(member))
          .forEach(line -> saved.put(line.split(" ")[1], line.split(" ", 3)[2]));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    disks.put(member, new Deployment(saved, disks.get(member).requirepass));
    read(member, singleServer(disks.get(member)));
    followMajority(/* applies= */ false);
    verify();
  }

  /** Other tests say what a command does. Here it only has to stay. */
  private void command(SimulatedNode member, String command) {
    story.add(command + " on " + member);
    assertThat(member.call(SIGN_IN, command)).doesNotStartWith("-");
    replace(expected, accounts(aclList(member)));
    commandedSinceLoad.add(command.split(" ", -1)[2]);
    verify();
  }

  private void read(SimulatedNode member, Map<String, Account> users) {
    Map<String, Account> before = lastRead.getOrDefault(member, users);
    unchangedOn(member).removeIf(name -> !Objects.equals(before.get(name), users.get(name)));
    lastRead.put(member, users);
    readSinceLoad.put(member, users);
  }

  private Set<String> unchangedOn(SimulatedNode member) {
    return unchangedSinceLoad.computeIfAbsent(member, unused -> new HashSet<>());
  }

  private void followMajority(boolean applies) {
    for (String name : EVERYONE) {
      for (Map<String, Account> users : readSinceLoad.values()) {
        Account vote = users.get(name);
        List<SimulatedNode> voters =
            readSinceLoad.keySet().stream()
                .filter(member -> Objects.equals(readSinceLoad.get(member).get(name), vote))
                .toList();
        boolean commandStays =
            commandedSinceLoad.contains(name)
                && voters.stream().allMatch(member -> unchangedOn(member).contains(name));
        if (voters.size() >= 2 && !commandStays && !Objects.equals(vote, lastSaid.get(name))) {
          lastSaid.compute(name, (same, old) -> vote);
          if (applies) {
            expected.compute(name, (same, old) -> vote == null ? null : vote.over(name, old));
          }
        }
      }
      lastRead.forEach(
          (member, users) -> {
            if (Objects.equals(users.get(name), lastSaid.get(name))) {
              unchangedOn(member).remove(name); // a return to it would be a rollback
            }
          });
    }
  }

  // ---- chance

  private Deployment edited(Deployment files) {
    return switch (random.nextInt(6)) {
      case 0 -> files.withRequirepass(anyOf("", "x", "y"));
      case 1 -> files.with(anyOf(NAMES), null);
      default -> files.with(anyOf(NAMES), anyRules());
    };
  }

  private String anyRules() {
    return String.join(
        " ",
        anyOf("on", "on", "on", "off"),
        anyOf(">a", ">b", ">a >b", ">x", "nopass", "resetpass"),
        anyOf(ALL, "+ping"));
  }

  private String anyCommand() {
    return switch (random.nextInt(5)) {
      case 0 -> "ACL DELUSER " + anyOf("app", "guest");
      case 1 -> "ACL SETUSER " + anyOf(NAMES) + " " + anyOf(">c", "on", "+get");
      default -> "ACL SETUSER " + anyOf(NAMES) + " reset " + anyRules();
    };
  }

  private String anyOf(String... choices) {
    return anyOf(List.of(choices));
  }

  private <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  // ---- the servers

  private Simulation group() {
    return requireNonNull(running);
  }

  private Path fileOf(SimulatedNode node) {
    return directory.resolve(node + ".acl");
  }

  private void install(SimulatedNode node, Deployment files, @Nullable List<String> backup) {
    files.write(fileOf(node));
    disks.put(node, files);
    node.settings = Map.of("aclfile", fileOf(node).toString(), "requirepass", files.requirepass);
    node.usersOfRestore = backup;
  }

  private Map<String, Account> singleServer(Deployment files) {
    return ofSingleServer.computeIfAbsent(
        files,
        unused -> {
          Path file = directory.resolve("single.acl");
          files.write(file);
          try (MiniRedis server =
              MiniRedis.builder()
                  .config("aclfile", file.toString())
                  .config("requirepass", files.requirepass)
                  .start()) {
            return accounts(server.execute("ACL", "LIST").texts());
          }
        });
  }

  private void restartAndSettle(SimulatedNode member) {
    member.crash();
    member.start();
    settle();
  }

  private void settle() {
    group().awaitReady();
    group()
        .runUntil(
            "the leaders have heard of all files",
            () -> group().members().stream().allMatch(this::isKnownToItsLeader));
    group().runFor(500);
  }

  private boolean isKnownToItsLeader(SimulatedNode member) {
    Heartbeats ofLeader = group().leader(member.group).server().cluster().heartbeats();
    MemberReport report = ofLeader.report(member.address);
    return report != null
        && report.filesId().equals(member.server().cluster().heartbeats().ownReport().filesId());
  }

  private void verify() {
    settle();
    for (SimulatedNode member : group().members()) {
      assertThat(accounts(aclList(member)))
          .as(() -> member + " after\n" + String.join("\n", story) + "\n")
          .isEqualTo(expected);
    }
  }

  private static List<String> aclList(SimulatedNode member) {
    String reply = member.call(SIGN_IN, "ACL LIST");
    return List.of(reply.substring(2, reply.length() - 2).split("' '"));
  }

  private static Map<String, Account> accounts(Collection<String> lines) {
    return lines.stream().collect(Collectors.toMap(line -> line.split(" ")[1], Account::of));
  }

  private List<String> signIn(String credentials) {
    return group().members().stream().map(member -> member.call("AUTH " + credentials)).toList();
  }

  private static String diff(SimulatedNode member) {
    return member.call(SIGN_IN, "CLUSTER CONFIG-DIFF");
  }

  private static void replace(Map<String, Account> users, Map<String, Account> next) {
    users.clear();
    users.putAll(next);
  }
}
