package io.miniredis.standalone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.Directories;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The programs {@code restore} and {@code check-backup}, with servers in this JVM. */
@Tag("slow")
class BackupRestoreTest {
  private static final String SECRET = UUID.randomUUID().toString();
  private static final List<String> CONTENTS =
      List.of(
          "SET key value",
          "JSON.SET json $ [1]",
          "FT.CREATE books SCHEMA title TEXT",
          "HSET book title Emma",
          "FUNCTION LOAD #!lua\tname=lib\nredis.register_function('f',function()return(7)end)",
          "ACL SETUSER app on >password ~* +get",
          "CONFIG SET maxmemory-policy allkeys-lru");

  @TempDir Path directory;
  private final List<Server> servers = new ArrayList<>();
  private final List<String> output = new ArrayList<>();

  /** A directory and the settings for it. */
  private final class Server {
    final NodeAddress address = new NodeAddress("127.0.0.1", FreePorts.next(), FreePorts.next());
    final Path dir = directory.resolve("server-" + servers.size());
    final Map<String, String> settings = new HashMap<>(Map.of("dir", dir.toString(), "save", ""));
    MiniRedis running;

    Server() throws IOException {
      Files.createDirectory(dir);
      servers.add(this);
    }

    Server memberOf(Object nodes) {
      settings.put("cluster-nodes", nodes.toString());
      settings.put("cluster-secret", SECRET);
      settings.put("cluster-election-timeout", "400");
      settings.put("cluster-ping-interval", "50");
      return this;
    }

    Server start() {
      MiniRedis.Builder builder = MiniRedis.builder().port(address.port());
      settings.forEach(builder::config);
      running = builder.start();
      return this;
    }

    void stop() {
      if (running != null) {
        running.close();
      }
    }

    void restore(Object backup, String... options) throws IOException {
      List<String> args = new ArrayList<>(List.of(backup.toString()));
      args.addAll(List.of(options));
      settings.forEach((name, value) -> args.addAll(List.of("--" + name, value)));
      BackupRestore.run(args, Map.of(), output::add);
    }

    /** Repeats a command until the server is ready for it. */
    String send(String command) {
      String[] words =
          Stream.of(command.split(" ")).map(w -> w.replace('\t', ' ')).toArray(String[]::new);
      String[] reply = {""};
      Await.patiently(
          command,
          () -> {
            try (TestClient client = new TestClient(address.port())) {
              reply[0] = client.send(words);
              return !reply[0].matches(
                  "(?s)closed|-(CLUSTERDOWN|MASTERDOWN|TRYAGAIN|LOADING|READONLY|.*has no leader).*");
            } catch (UncheckedIOException e) {
              return false;
            }
          });
      return reply[0];
    }

    /** After an election, {@link #send} may repeat a command that has taken effect. */
    void fill() {
      for (String command : CONTENTS) {
        assertThat(send(command)).as(command).matches("[^-].*|.*already exists.*");
      }
    }

    void assertIsFilled() {
      assertThat(send("GET key")).isEqualTo("value");
      assertThat(send("JSON.GET json")).contains("[1]");
      assertThat(send("FT.SEARCH books emma NOCONTENT TIMEOUT 0")).isEqualTo("[:1 book]");
      assertThat(send("FUNCTION LIST")).contains("lib");
      assertThat(send("AUTH app password")).isEqualTo("+OK");
      assertThat(send("CONFIG GET maxmemory-policy")).contains("allkeys-lru");
    }

    void awaitExit() {
      Await.patiently("the node exits", () -> !running.isRunning());
      stop(); // waits until its ports and files are free
    }
  }

  @AfterEach
  void stopAll() {
    servers.forEach(Server::stop);
  }

  @Test
  void aSingleServerGetsItsDataUsersAndSettingsBackAndLosesNothingSilently() throws IOException {
    Server server = new Server();
    server.settings.put("appendonly", "yes");
    server.start().fill();
    String backup = server.send("BACKUP CREATE");
    server.send("FLUSHALL");
    Path file = Files.writeString(directory.resolve("redis.conf"), "maxmemory-policy noeviction");

    assertThatThrownBy(() -> server.restore(backup, "--replace")).hasMessageContaining("stop the");
    server.stop();
    assertThatThrownBy(() -> server.restore(backup)).hasMessageContaining("Add --aclfile");
    server.settings.put("aclfile", directory.resolve("users.acl").toString());
    assertThatThrownBy(() -> server.restore(backup))
        .hasMessageContaining("Add --maxmemory-policy allkeys-lru");
    assertThatThrownBy(() -> server.restore(backup, file.toString()))
        .hasMessageContaining("Add --replace");
    assertThatThrownBy(() -> server.restore(backup, "--data-only"))
        .hasMessageContainingAll("appendonlydir", "Add --replace");
    server.restore(server.dir.resolve("backups"), file.toString(), "--replace");

    assertThat(server.dir.resolve("before-restore-1/appendonlydir")).isNotEmptyDirectory();
    assertThat(Path.of(file + ".before-restore-1")).hasContent("maxmemory-policy noeviction");
    assertThat(file).content().endsWith("\nmaxmemory-policy allkeys-lru\n");
    server.settings.put("maxmemory-policy", "allkeys-lru");
    server.start().assertIsFilled();
  }

  @Test
  void aDamagedOrIncompleteBackupIsRefusedAndNothingChanges() throws IOException {
    Server server = new Server().start();
    server.send("SET key value");
    server.send("CONFIG SET timeout 7");
    server.send("BACKUP CREATE"); // an older one is no substitute
    Path backup = Path.of(server.send("BACKUP CREATE"));
    server.stop();
    Server target = new Server();
    target.settings.put("timeout", "7");
    Path old = Files.writeString(target.dir.resolve("dump.rdb"), "old");

    for (String name : List.of("manifest", "dump.rdb", "users.acl", "settings.conf")) {
      Path file = backup.resolve(name);
      byte[] intact = Files.readAllBytes(file);
      byte[] flipped = intact.clone();
      flipped[intact.length / 2] ^= 1;
      for (byte[] bytes : Arrays.asList(flipped, Arrays.copyOf(intact, intact.length - 1), null)) {
        Files.delete(file);
        if (bytes != null) {
          Files.write(file, bytes);
        }
        assertThatThrownBy(() -> target.restore(backup.getParent(), "--replace"))
            .hasMessageMatching(".*" + name + ": the backup is (damaged|incomplete).*");
        assertThatThrownBy(() -> BackupCheck.run(List.of(backup.toString()), output::add))
            .hasMessageContaining(name);
        assertThat(target.dir.toFile().list()).containsExactly("dump.rdb");
      }
      Files.write(file, intact);
    }
    assertThat(old).hasContent("old");
  }

  @Test
  void anInterruptedRestoreStopsTheStartAndARestoreTakesNoPasswordAway() throws IOException {
    Server open = new Server().start();
    open.send("SET key value");
    String backup = open.send("BACKUP CREATE");
    Server target = new Server();
    target.settings.put("requirepass", "password");
    Files.writeString(
        Files.createDirectory(target.dir.resolve("restore.incomplete")).resolve("id"), "");

    assertThatThrownBy(target::start).hasMessageContaining("restore was interrupted");
    target.restore(backup);

    assertThat(target.start().send("GET key")).startsWith("-NOAUTH");
    assertThat(target.running.execute("GET", "key").text()).isEqualTo("value");
  }

  @Test
  void theFilesDecideAboutTheirUsersAndTheOthersComeBackByName() throws IOException {
    Server old = new Server().start();
    for (String user : List.of("rotated", "open", "forgotten", "default")) {
      old.running.execute("ACL", "SETUSER", user, "on", "resetpass", ">leaked", "+@all");
    }
    String backup = old.running.execute("BACKUP", "CREATE").text();
    Server target = new Server();
    Path aclFile =
        Files.writeString(
            directory.resolve("users.acl"),
            "user rotated on >fresh +ping\nuser open on nopass +ping\nuser added on >fresh\n");
    target.settings.putAll(Map.of("aclfile", aclFile.toString(), "requirepass", "fresh"));

    target.restore(backup, "--replace");

    assertThat(output)
        .anyMatch(line -> line.matches(".*come back from the backup.*\\[forgotten].*"))
        .anyMatch(line -> line.matches(".*stay protected as in the backup: \\[open]"))
        .anyMatch(line -> line.endsWith("not those of the backup: [default, rotated]"));
    target.settings.put("requirepass", "later"); // the restored file does not override it
    target.start();
    assertThat(
            Stream.of("default", "rotated", "added", "open", "forgotten")
                .flatMap(user -> Stream.of(" leaked", " fresh", " later").map(user::concat))
                .filter(credentials -> target.send("AUTH " + credentials).equals("+OK")))
        .containsExactly(
            "default later", "rotated fresh", "added fresh", "open leaked", "forgotten leaked");
    assertThat(target.running.execute("ACL", "LIST").texts())
        .filteredOn(line -> line.matches("user (rotated|open) .*"))
        .hasSize(2)
        .allMatch(line -> line.endsWith("-@all +ping"));
  }

  @Test
  void aGroupIsRestoredOnOtherMachinesAndTheOldOneEnds() throws IOException {
    Server kept = new Server();
    Server old = new Server();
    Server other = new Server();
    String all = kept.address + "," + old.address + "," + other.address;
    kept.memberOf(all).settings.put("cluster-snapshot-log-size", "1");
    for (Server replica : List.of(old, other)) {
      replica.memberOf(all).settings.put("replica-priority", "0");
      replica.settings.put("cluster-stale-reads", "yes");
      replica.start().settings.remove("replica-priority");
    }
    kept.start().fill();
    kept.send("SET large " + "x".repeat(1 << 20));
    Await.patiently("a snapshot", () -> !kept.send("INFO cluster").contains("snapshots_saved:0"));
    String backup = kept.send("BACKUP CREATE");
    kept.send("EVAL for\ti=1,30000\tdo\tredis.call('SET',i,i)\tend 0");
    kept.send("CLUSTER VERIFY"); // its entry must not start a digest in the restore
    kept.send("SET later value");
    kept.send("ACL SETUSER later on nopass");
    kept.stop();
    Await.patiently("no backup of stale data", () -> refusesBackups(old));
    old.stop();
    other.stop();
    assertThat(TestLogs.takeErrors()).isNotEmpty().allMatch(line -> line.contains("has failed"));

    // from the Raft log: it is newer than the backup
    Server fromLog = new Server();
    fromLog.memberOf(fromLog.address).restore(kept.dir.resolve("raft"));
    fromLog.start().assertIsFilled();
    assertThat(fromLog.send("GET later")).isEqualTo("value");
    assertThat(fromLog.send("ACL USERS")).contains("later");
    fromLog.stop();

    // from the backup, with a new member, while the two others continue the old group
    Server added = new Server();
    String next = kept.address + "," + added.address;
    kept.memberOf(next).restore(backup, "--replace");
    old.start();
    other.start();
    kept.start();
    assertThat(old.send("ACL USERS")).contains("later");
    added.memberOf(next).start().assertIsFilled();
    Await.patiently(
        "the old group ends", () -> !old.running.isRunning() || !other.running.isRunning());
    Server ended = old.running.isRunning() ? other : old;
    old.stop();
    other.stop();
    assertThat(TestLogs.takeErrors()).isNotEmpty().allMatch(line -> line.contains("has replaced"));
    assertThatThrownBy(ended::start).hasMessageContaining("has replaced the group of this member");
    for (Server member : List.of(kept, added)) {
      assertThat(member.send("EXISTS later")).isEqualTo(":0");
      assertThat(member.send("ACL USERS")).isEqualTo("[app default]");
    }

    // a restore on one member, while another has the old log, is not ignored
    added.stop();
    added.restore(backup, "--replace");
    added.settings.put("cluster-force-recovery", "yes");
    added.start().awaitExit();
    assertThat(TestLogs.takeErrors()).singleElement().asString().contains("restore has other data");
  }

  @Test
  void aGroupThatHasLostItsLogNeitherDeletesNorHidesItsOldBackups() throws IOException {
    Server member = new Server();
    member.memberOf(member.address).settings.put("backup-keep", "1");
    member.start().send("SET key value");
    Path old = Path.of(member.send("BACKUP CREATE"));
    member.stop();
    Directories.delete(member.dir.resolve("raft"));

    member.start().send("BACKUP CREATE");
    member.stop();

    assertThatThrownBy(() -> member.restore(old.getParent(), "--replace"))
        .hasMessageContaining("name the backup");
    member.restore(old, "--replace");
    assertThat(member.start().send("GET key")).isEqualTo("value");
  }

  @Test
  void theBackupOfAGroupIsSplitAmongTheShardsOfACluster() throws IOException {
    Server group = new Server();
    group.memberOf(group.address).start();
    List.of("SET a second", "SET b first", "ACL SETUSER later on nopass").forEach(group::send);
    String backup = group.send("BACKUP CREATE");
    Server first = new Server();
    Server second = new Server();
    for (Server shard : List.of(first, second)) {
      shard.memberOf(first.address + " " + second.address).settings.put("cluster-enabled", "yes");
      shard.restore(backup);
      shard.start();
    }

    for (Server shard : List.of(first, second)) {
      Await.patiently("all slots", () -> shard.send("CLUSTER INFO").contains("cluster_state:ok"));
      assertThat(shard.send("DBSIZE")).isEqualTo(":1");
      assertThat(knowsLater(shard)).isTrue();
    }
    assertThat(first.send("GET b")).isEqualTo("first");
    assertThat(second.send("GET a")).isEqualTo("second");
  }

  @Test
  void theUsersOfABackupAreNotDroppedForLackOfAClusterSecret() throws IOException {
    Server single = new Server().start();
    single.send("ACL SETUSER later on nopass");
    String backup = single.send("BACKUP CREATE");
    Server member = new Server();

    member.memberOf(member.address).settings.remove("cluster-secret");
    assertThatThrownBy(() -> member.restore(backup)).hasMessageContaining("cluster-secret");

    member.memberOf(member.address).restore(backup);
    member.settings.remove("cluster-secret");
    member.start().awaitExit();
    assertThat(TestLogs.takeErrors()).singleElement().asString().contains("needs cluster-secret");

    member.memberOf(member.address).start().send("DBSIZE"); // waits for the replay of its log
    assertThat(member.send("AUTH later any")).isEqualTo("+OK");
  }

  private static boolean refusesBackups(Server server) {
    try (TestClient client = new TestClient(server.address.port())) {
      return client.send("BACKUP", "CREATE").contains("has no leader");
    }
  }

  private static boolean knowsLater(Server server) {
    try (TestClient client = new TestClient(server.address.port())) {
      return client.send("AUTH", "later", "any").equals("+OK");
    } catch (UncheckedIOException e) {
      return false;
    }
  }

  @Test
  void theShardsOfAClusterGetTheSlotsThatTheyHadAtTheBackup() throws IOException {
    Server first = new Server();
    Server second = new Server();
    for (Server shard : List.of(first, second)) {
      shard.memberOf(first.address + " " + second.address).settings.put("cluster-enabled", "yes");
      shard.start();
    }
    first.send("SET b moved"); // slot 3300
    first.send("SET f stays"); // slot 3168
    first.send("ACL SETUSER revoked on nopass");
    String beforeMove = first.send("BACKUP CREATE");
    first.send("CLUSTER SETSLOT 1 MIGRATING " + second.address.id());
    assertThat(first.send("BACKUP CREATE")).contains("has split a slot");
    assertThat(TestLogs.takeErrors()).isNotEmpty().allMatch(line -> line.contains("has failed"));
    first.send("CLUSTER SETSLOT 1 STABLE");
    second.send("CLUSTER MIGRATION IMPORT 3300 3300");
    Await.patiently("the move", () -> second.send("GET b").equals("moved"));
    Await.patiently(
        "its end", () -> first.send("CLUSTER MIGRATION STATUS ALL").contains("completed"));
    String ofFirst = first.send("BACKUP CREATE");
    String ofSecond = second.send("BACKUP CREATE");

    BackupCheck.run(List.of(ofFirst, ofSecond), output::add);
    assertThatThrownBy(() -> BackupCheck.run(List.of(beforeMove, ofSecond), output::add))
        .hasMessageContaining("the slots 3300-3300 are in two");
    assertThatThrownBy(() -> new Server().restore(ofFirst)).hasMessageContaining("one shard");

    // one shard, from before the move, while the other lives on
    second.send("ACL SETUSER later on nopass");
    second.send("ACL DELUSER revoked");
    first.stop();
    first.restore(beforeMove, "--replace");
    assertThat(first.start().send("GET f")).isEqualTo("stays");
    Await.patiently("the later owner wins", () -> first.send("GET b").startsWith("-MOVED"));
    for (Server shard : List.of(first, second)) { // although the restored shard has slot 0
      assertThat(shard.send("ACL USERS")).isEqualTo("[default later]");
    }

    // all shards
    first.stop();
    second.stop();
    first.restore(ofFirst, "--replace");
    second.restore(second.dir.resolve("raft"), "--replace");
    first.start();
    assertThat(second.start().send("GET b")).isEqualTo("moved");
    assertThat(first.send("GET f")).isEqualTo("stays");
    assertThat(first.send("CLUSTER NODES")).contains("0-3299 3301-8191", "3300 8192-16383");
  }
}
