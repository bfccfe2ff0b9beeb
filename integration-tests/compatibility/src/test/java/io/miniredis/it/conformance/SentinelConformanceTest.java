package io.miniredis.it.conformance;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.ChildProcess;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends every command and subcommand of a real Redis Sentinel to it and to the Sentinel port of a
 * replication group, in both protocols. The replies must have the same types, and the same fields
 * in the same order, except for the {@link #DIFFERENCES}.
 */
class SentinelConformanceTest {
  private static final String REFUSED = "refused";
  private static final String FEWER_FIELDS = "fewer fields";
  private static final String OTHER_REPLY = "another reply";

  /** How commands differ, and why. The reference must have the same table. */
  private static final String DIFFERENCES =
      """
      | `SENTINEL MONITOR`, `SENTINEL REMOVE`, `SENTINEL RESET`, `SENTINEL SET`, `SENTINEL CONFIG`, `SENTINEL FLUSHCONFIG`, `SENTINEL DEBUG` | refused | The port has no configuration of its own: it follows the group's members and settings |
      | `SHUTDOWN`, `SENTINEL SIMULATE-FAILURE` | refused | They would stop the member, for a client that may have no right to its data |
      | `SENTINEL IS-MASTER-DOWN-BY-ADDR`, `PUBLISH` | refused | Sentinels vote and find each other by them. Here Raft elects the leader |
      | `SENTINEL INFO-CACHE` | refused | It would show the `INFO` of the data ports without their password |
      | `ACL CAT`, `ACL DELUSER`, `ACL DRYRUN`, `ACL GENPASS`, `ACL GETUSER`, `ACL LIST`, `ACL LOAD`, `ACL LOG`, `ACL SAVE`, `ACL SETUSER`, `ACL USERS` | refused | The port has no users, only `sentinel-password` |
      | `CLIENT LIST`, `CLIENT KILL`, `CLIENT PAUSE`, `CLIENT UNPAUSE`, `CLIENT UNBLOCK` | refused | The port often has no password, so its clients can neither see nor disturb each other |
      | `CLIENT REPLY` | refused | Every command of this port is sent for its reply |
      | `COMMAND DOCS`, `COMMAND GETKEYS`, `COMMAND GETKEYSANDFLAGS` | refused | No command has keys, and the port keeps its replies small |
      | `COMMAND`, `COMMAND INFO` | another reply | The commands have no ACL categories or tips, and no flag but `no_auth` |
      | `INFO` | fewer fields | It omits the section `CPU`, and the fields about Redis's build, its event loop and data. It adds `mini_redis_version` |
      | `CLIENT INFO` | fewer fields | It omits the fields about buffers and traffic |
      | `SENTINEL CKQUORUM` | another reply | `NOQUORUM` as soon as the group could not survive the loss of its leader, such as with one of three members down, since the leader's Sentinel would fail with it |
      """;

  /**
   * The arguments of each command that needs some, in one or more requests. A semicolon separates
   * the commands of one connection.
   */
  private static final String REQUESTS =
      """
      ACL DELUSER nobody
      ACL DRYRUN default PING
      ACL GETUSER default
      ACL SETUSER somebody
      AUTH default secret
      AUTH secret
      CLIENT CACHING YES
      CLIENT TRACKING ON OPTIN; CLIENT CACHING YES; CLIENT CACHING NO
      CLIENT TRACKING ON BCAST PREFIX a NOLOOP; CLIENT TRACKINGINFO; CLIENT GETREDIR
      CLIENT TRACKING ON OPTOUT; CLIENT TRACKING OFF; CLIENT TRACKING PERHAPS
      CLIENT SETNAME app; CLIENT GETNAME
      CLIENT SETINFO LIB-NAME lib; CLIENT SETINFO LIB-VER 1; CLIENT SETINFO OTHER 1
      CLIENT KILL ID 999999
      CLIENT NO-EVICT ON; CLIENT NO-EVICT PERHAPS
      CLIENT PAUSE 0
      CLIENT REPLY ON
      CLIENT UNBLOCK 999999
      COMMAND DOCS PING
      COMMAND GETKEYS PING
      COMMAND GETKEYSANDFLAGS PING
      COMMAND INFO PING GET
      HELLO 3 AUTH default secret SETNAME app; CLIENT GETNAME; HELLO 2; HELLO 4
      INFO sentinel; INFO server clients; INFO everything; INFO keyspace
      PING message; PING too many
      PSUBSCRIBE +switch*; PING; PUNSUBSCRIBE +switch*
      SUBSCRIBE +switch-master; PING; ROLE; UNSUBSCRIBE +switch-master
      PUBLISH channel message
      SENTINEL CKQUORUM mymaster; SENTINEL CKQUORUM other
      SENTINEL CONFIG GET announce-ip
      SENTINEL FAILOVER other
      SENTINEL GET-MASTER-ADDR-BY-NAME mymaster; SENTINEL GET-MASTER-ADDR-BY-NAME other
      SENTINEL INFO-CACHE mymaster
      SENTINEL IS-MASTER-DOWN-BY-ADDR 127.0.0.1 1 0 *
      SENTINEL MASTER mymaster; SENTINEL MASTER other
      SENTINEL MONITOR added 127.0.0.1 1 1; SENTINEL REMOVE added
      SENTINEL REPLICAS mymaster; SENTINEL SLAVES mymaster; SENTINEL SENTINELS mymaster
      SENTINEL RESET other
      SENTINEL SET mymaster parallel-syncs 1
      SENTINEL SIMULATE-FAILURE HELP
      """;

  private static final List<String> WHILE_DOWN =
      List.of(
          "SENTINEL REPLICAS mymaster",
          "SENTINEL SENTINELS mymaster",
          "SENTINEL CKQUORUM mymaster");
  private static final List<String> LAST = List.of("SENTINEL FAILOVER mymaster", "SHUTDOWN");

  @TempDir Path directory;
  private final Deque<AutoCloseable> running = new ArrayDeque<>();
  private final Set<String> names = new TreeSet<>();
  private final Set<String> sent = new TreeSet<>();
  private final Map<String, String> found = new TreeMap<>();
  private final StringBuilder details = new StringBuilder();
  private int redis;
  private int ours;

  @AfterEach
  void stopAll() throws Exception {
    for (AutoCloseable each : running) {
      each.close();
    }
  }

  @Test
  void theReferenceListsTheDifferences() throws IOException {
    assertThat(Files.readString(Path.of("../../docs/reference/high-availability.md")))
        .contains("|---|---|---|\n" + DIFFERENCES + "\n");
  }

  @Test
  @Tag("external")
  void everyCommandRepliesAsRedisSentinelDoesOrIsListed() throws Exception {
    RealRedis master = keep(RealRedis.start());
    replicaOf(master);
    RealRedis secondReplica = replicaOf(master);
    redis = FreePorts.next();
    sentinel(redis, master);
    sentinel(FreePorts.next(), master);
    ChildProcess thirdSentinel = sentinel(FreePorts.next(), master);
    EmbeddedReplicationGroup group = keep(MiniRedis.replicationGroup(3).start());
    ours = group.sentinelPort(group.node(0));
    awaitBoth("SENTINEL REPLICAS mymaster", "\"flags\" \"slave\".*?\"ok\"", 2);
    awaitBoth("SENTINEL SENTINELS mymaster", "\"flags\" \"sentinel\"", 2);
    ask(redis, "COMMAND LIST").list().stream()
        .map(name -> name.string().replace('|', ' ').toUpperCase(Locale.ROOT))
        .forEach(names::add);

    for (String request : Stream.concat(names.stream(), REQUESTS.lines()).toList()) {
      if (!LAST.contains(request)) {
        compare(request, "2", "3");
      }
    }
    assertThat(shape(ask(ours, "INFO sentinel"))).isEqualTo(shape(ask(redis, "INFO sentinel")));
    secondReplica.close();
    running.remove(secondReplica);
    thirdSentinel.close();
    group.node(2).takeDown();
    awaitBoth("SENTINEL REPLICAS mymaster", "s_down", 1);
    awaitBoth("SENTINEL SENTINELS mymaster", "s_down", 1);
    for (String request : WHILE_DOWN) {
      compare(request, "2", "3");
    }
    for (String request : LAST) {
      compare(request, "2");
    }

    assertThat(sent).containsAll(names);
    assertThat(found).as("%s", details).isEqualTo(listed());
    assertThat(ask(ours, "COMMAND LIST").list())
        .map(name -> name.string().replace('|', ' ').toUpperCase(Locale.ROOT))
        .as("only QUIT is new, which clients send before they disconnect")
        .filteredOn(name -> !names.contains(name))
        .containsExactly("QUIT");
  }

  private static Map<String, String> listed() {
    Map<String, String> kinds = new TreeMap<>();
    for (String row : DIFFERENCES.lines().toList()) {
      String[] cells = row.split(" ?\\| ?", -1);
      Stream.of(cells[1].replace("`", "").split(", ", -1))
          .forEach(name -> kinds.put(name, cells[2]));
    }
    return kinds;
  }

  // ---- comparing

  private void compare(String request, String... protocols) throws IOException {
    for (String protocol : protocols) {
      try (RawConnection expected = new RawConnection(redis);
          RawConnection actual = new RawConnection(ours)) {
        expected.call("HELLO", protocol);
        actual.call("HELLO", protocol);
        for (String command : request.split("; ", -1)) {
          compare(command, call(expected, command), call(actual, command));
        }
      }
    }
  }

  private void compare(String command, Reply expected, Reply actual) {
    String[] words = command.split(" ", -1);
    String name =
        words.length > 1 && names.contains(words[0] + " " + words[1])
            ? words[0] + " " + words[1]
            : words[0];
    sent.add(name);
    List<String> theirs = shape(expected);
    List<String> own = shape(actual);
    String kind;
    if (actual.toString().startsWith("-ERR unknown ")) {
      kind = REFUSED;
    } else if (own.equals(theirs)) {
      return;
    } else {
      kind = isText(actual) && isSubsequence(own, theirs) ? FEWER_FIELDS : OTHER_REPLY;
    }
    found.merge(name, kind, (first, next) -> first.equals(next) ? first : first + ", " + next);
    if (!kind.equals(listed().get(name))) {
      details.append(command + "\n  Redis: " + theirs + "\n  ours:  " + own + "\n");
    }
  }

  /** Returns the types of a reply, and the names of its fields, but not their values. */
  private static List<String> shape(Reply reply) {
    if (reply.isNil()) {
      return List.of(reply.type() + "nil");
    }
    if (isText(reply)) {
      return Stream.concat(Stream.of("" + reply.type()), fieldsOfText(reply.string())).toList();
    }
    if (reply.items() == null) {
      return List.of(reply.type() + (reply.type() == '-' ? reply.string().split(" ", -1)[0] : ""));
    }
    List<Reply> items = reply.list();
    Stream<String> parts =
        IntStream.range(0, items.size())
            .mapToObj(
                i -> i % 2 == 0 && hasFields(reply) ? "" + items.get(i) : "" + shape(items.get(i)));
    // A list, such as that of the replicas or of HELP, may have any order and length.
    boolean isList = items.size() > 1 && items.stream().map(Reply::type).distinct().count() == 1;
    return List.of(
        reply.type()
            + (isList && !hasFields(reply) ? parts.distinct().sorted() : parts)
                .collect(joining(" ", "[", "]")));
  }

  /** In RESP2, a map is an array, and is known by its first field. */
  private static boolean hasFields(Reply reply) {
    return reply.type() == '%' || reply.toString().matches("\\[\"(name|server|flags)\" .*");
  }

  private static boolean isText(Reply reply) {
    return reply.text() != null && reply.string().matches("(?s)(txt:)?(# |id=).*");
  }

  /** Returns the sections and fields of INFO or CLIENT INFO, also those within {@code master0}. */
  private static Stream<String> fieldsOfText(String text) {
    return Pattern.compile("(?m)^# \\w+|^\\w+(?=:)|[\\w-]+(?==)")
        .matcher(text.replaceFirst("^txt:", ""))
        .results()
        .map(field -> field.group())
        .filter(field -> !field.equals("mini_redis_version"));
  }

  private static boolean isSubsequence(List<String> part, List<String> whole) {
    List<String> rest = new ArrayList<>(part);
    for (String each : whole) {
      if (!rest.isEmpty() && rest.get(0).equals(each)) {
        rest.remove(0);
      }
    }
    return rest.isEmpty();
  }

  // ---- the servers

  private <T extends AutoCloseable> T keep(T started) {
    running.push(started);
    return started;
  }

  /** Sentinel asks a master for its replicas only every ten seconds, so they connect first. */
  private RealRedis replicaOf(RealRedis master) {
    ask(master.port(), "CONFIG SET repl-diskless-sync-delay 0");
    RealRedis replica = keep(RealRedis.start());
    ask(replica.port(), "REPLICAOF 127.0.0.1 " + master.port());
    Await.patiently(
        "it is in sync", () -> ask(replica.port(), "ROLE").toString().contains("\"connected\""));
    return replica;
  }

  private ChildProcess sentinel(int port, RealRedis master) throws IOException {
    Path settings =
        Files.writeString(
            directory.resolve(port + ".conf"),
            ("port " + port + "\nbind 127.0.0.1\n")
                + ("sentinel monitor mymaster 127.0.0.1 " + master.port() + " 2\n")
                + "sentinel down-after-milliseconds mymaster 3000\n");
    return keep(Launcher.of(RealRedis.program(), settings, "--sentinel").start());
  }

  private void awaitBoth(String command, String pattern, int times) {
    for (int port : List.of(redis, ours)) {
      Await.patiently(
          command + " has " + pattern,
          () ->
              Pattern.compile(pattern).matcher("" + ask(port, command)).results().count() == times);
    }
  }

  private static Reply ask(int port, String command) {
    try (RawConnection connection = new RawConnection(port)) {
      return call(connection, command);
    } catch (IOException e) {
      return Reply.nil('$');
    }
  }

  /** Returns nil if the server has closed the connection, as after SHUTDOWN. */
  private static Reply call(RawConnection connection, String command) {
    try {
      return connection.call(command.split(" ", -1)).reply();
    } catch (IOException e) {
      return Reply.nil('$');
    }
  }
}
