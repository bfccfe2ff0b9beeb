package io.miniredis.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.testing.TestLogs;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The effect of each fault on single commands, pipelines, transactions, scripts and blocking
 * commands.
 */
@Timeout(60)
class FaultsTest {
  private final MiniRedis server = MiniRedis.builder().config("io-threads", "2").start();
  private final Faults faults = server.faults();
  private final List<TestClient> clients = new ArrayList<>();
  private final TestClient client = connect();
  private final TestClient other = connect();

  @BeforeEach
  void stopTime() {
    assertThat(client.send("PING")).isEqualTo("+PONG"); // both connections were accepted
    assertThat(other.send("PING")).isEqualTo("+PONG");
    server.clock().freeze();
  }

  @AfterEach
  void stop() {
    clients.forEach(TestClient::close);
    server.close();
  }

  private TestClient connect() {
    TestClient made = new TestClient("127.0.0.1", server.port());
    clients.add(made);
    return made;
  }

  /** Whether the server sends nothing, although it has executed all commands of the client. */
  private boolean isSilent(TestClient which) {
    server.clock().advance(Duration.ZERO); // all replies on their way have arrived
    return !which.hasInput();
  }

  // ---- scope

  @Test
  void anErrorTakesThePlaceOfTheCommand() {
    try (Fault fault = faults.on("SET").error("ERR out of order")) {
      assertThat(client.send("SET", "k", "v")).isEqualTo("-ERR out of order");
      assertThat(client.send("GET", "k")).isEqualTo("nil");
      assertThat(fault.hits()).isEqualTo(1);
    }
    assertThat(client.send("SET", "k", "v")).isEqualTo("+OK");
  }

  @Test
  void anErrorIsOneLineWhateverItsText() {
    faults.on("GET").error("ERR two\r\nlines");
    assertThat(client.send("GET", "k")).isEqualTo("-ERR two  lines");
  }

  @Test
  void namesAreInAnyCaseAndMayBeSubcommands() {
    faults.on("get", "config get", "CONFIG|SET").error("ERR no");
    assertThat(client.send("GET", "k")).isEqualTo("-ERR no");
    assertThat(client.send("CONFIG", "GET", "save")).isEqualTo("-ERR no");
    assertThat(client.send("CONFIG", "SET", "save", "")).isEqualTo("-ERR no");
    assertThat(client.send("CONFIG", "RESETSTAT")).isEqualTo("+OK");
  }

  @Test
  void aContainersNameIsAllOfItsSubcommands() {
    faults.on("CLIENT").error("ERR no");
    assertThat(client.send("CLIENT", "ID")).isEqualTo("-ERR no");
    assertThat(client.send("CLIENT", "GETNAME")).isEqualTo("-ERR no");
  }

  /** Also scripts, which are passed to the engine twice. */
  @Test
  void everyCommandCountsOnce() {
    faults.on("EVAL").after(1).once().error("ERR no");
    assertThat(client.send("EVAL", "return 1", "0")).isEqualTo(":1");
    assertThat(client.send("EVAL", "return 2", "0")).isEqualTo("-ERR no");
    assertThat(client.send("EVAL", "return 3", "0")).isEqualTo(":3");
  }

  @Test
  void usersMayHaveNamesInAnyScript() {
    assertThat(client.send("ACL", "SETUSER", utf8("jürgen"), "on", "nopass", "+@all"))
        .isEqualTo("+OK");
    faults.onAny().user("jürgen").error("ERR no");
    assertThat(client.send("PING")).isEqualTo("+PONG");
    assertThat(client.send("AUTH", utf8("jürgen"), "")).isEqualTo("+OK");
    assertThat(client.send("PING")).isEqualTo("-ERR no");
  }

  /** Test clients write characters as bytes. */
  private static String utf8(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  @Test
  void unknownNamesAreRefused() {
    assertThatThrownBy(() -> faults.on("GOT"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("there is no command 'GOT'");
    assertThatThrownBy(faults::on).isInstanceOf(IllegalArgumentException.class);
    FaultScope any = faults.onAny();
    assertThatThrownBy(() -> any.times(0)).hasMessage("times must be positive, was 0");
    assertThatThrownBy(() -> any.after(-1)).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> any.probability(1.5)).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> any.probability(Double.NaN))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> any.error("")).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> any.delay(Duration.ofMillis(-1)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> any.replyInPieces(0)).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> any.cutReplyAfter(-1)).isInstanceOf(IllegalArgumentException.class);
    assertThat(faults.active()).isEmpty();
  }

  @Test
  void keysNarrowIt() {
    faults.onAny().key("user:*").error("ERR no");
    assertThat(client.send("GET", "user:1")).isEqualTo("-ERR no");
    assertThat(client.send("MGET", "a", "user:1")).isEqualTo("-ERR no");
    assertThat(client.send("EVAL", "return 1", "1", "user:2")).isEqualTo("-ERR no");
    assertThat(client.send("GET", "users")).isEqualTo("nil");
    assertThat(client.send("PING")).isEqualTo("+PONG");
  }

  @Test
  void clientsNarrowIt() {
    faults.on("GET").client("worker-*").error("ERR no");
    assertThat(client.send("CLIENT", "SETNAME", "worker-1")).isEqualTo("+OK");
    assertThat(client.send("GET", "k")).isEqualTo("-ERR no");
    assertThat(other.send("GET", "k")).isEqualTo("nil");
  }

  @Test
  void usersNarrowIt() {
    faults.on("GET").user("app").error("ERR no");
    assertThat(client.send("ACL", "SETUSER", "app", "on", "nopass", "+@all", "~*"))
        .isEqualTo("+OK");
    assertThat(client.send("AUTH", "app", "x")).isEqualTo("+OK");
    assertThat(client.send("GET", "k")).isEqualTo("-ERR no");
    assertThat(other.send("GET", "k")).isEqualTo("nil");
  }

  @Test
  void timesAndAfterCount() {
    Fault fault = faults.on("GET").after(1).times(2).error("ERR no");
    assertThat(client.pipeline("GET k", "GET k", "GET k", "GET k"))
        .containsExactly("nil", "-ERR no", "-ERR no", "nil");
    assertThat(fault.hits()).isEqualTo(2);
    assertThat(faults.active()).isEmpty();
  }

  @Test
  void chanceIsTheSameForTheSameSeed() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();
    for (List<String> replies : List.of(first, second)) {
      try (Fault fault = faults.on("GET").probability(0.3, 42).error("ERR no")) {
        for (int i = 0; i < 1000; i++) {
          replies.add(client.send("GET", "k"));
        }
        assertThat(fault.hits()).isBetween(230L, 370L);
        assertThat(fault.toString()).contains("seed 42");
      }
    }
    assertThat(second).isEqualTo(first);
  }

  @Test
  void aRandomSeedIsLogged() {
    TestLogs.keepAll(true);
    try {
      Fault fault = faults.on("GET").probability(0.5).error("ERR no");
      assertThat(fault.toString()).containsPattern("seed -?\\d+");
      assertThat(TestLogs.takeAll()).anyMatch(line -> line.contains(fault.toString()));
    } finally {
      TestLogs.keepAll(false);
    }
  }

  @Test
  void commandsThatAreRefusedAnywayAreNotTouched() {
    Fault fault = faults.onAny().error("ERR no");
    assertThat(client.send("GET")).contains("wrong number of arguments");
    assertThat(client.send("NOTHING")).contains("unknown command");
    assertThat(fault.hits()).isZero();
  }

  @Test
  void theFirstOneSetHappens() {
    Fault first = faults.on("GET").error("ERR first");
    Fault second = faults.onAny().error("ERR second");
    assertThat(client.send("GET", "k")).isEqualTo("-ERR first");
    assertThat(client.send("PING")).isEqualTo("-ERR second");
    assertThat(first.hits()).isEqualTo(1);
    assertThat(second.hits()).isEqualTo(1);
  }

  @Test
  void clearUndoesAll() {
    faults.onAny().error("ERR no");
    faults.onConnect().refuse();
    faults.on("GET").once().delay(Duration.ofHours(1));
    faults.clear();
    assertThat(faults.active()).isEmpty();
    assertThat(connect().send("PING")).isEqualTo("+PONG");
  }

  @Test
  void aResetServerHasNone() {
    faults.onAny().error("ERR no");
    faults.onConnect().refuse();
    server.reset();
    assertThat(faults.active()).isEmpty();
    assertThat(client.send("PING")).isEqualTo("+PONG");
  }

  @Test
  void aCommandThatHasBegunBeforeTheFaultIsExecuted() {
    String command = TestClient.encode("SET", "k", "v");
    client.writeRaw(command.substring(0, 20));
    assertThat(isSilent(client)).isTrue();
    faults.on("SET").error("ERR no");
    client.writeRaw(command.substring(20));
    assertThat(client.read()).isEqualTo("+OK");
    assertThat(client.send("SET", "k", "v")).isEqualTo("-ERR no");
  }

  @Test
  void aCommandThatHasBegunBeforeTheEndOfTheFaultIsExecuted() {
    String command = TestClient.encode("SET", "k", "v");
    try (Fault fault = faults.on("SET").error("ERR no")) {
      client.writeRaw(command.substring(0, 20));
      assertThat(isSilent(client)).isTrue();
      assertThat(fault.hits()).isZero();
    }
    client.writeRaw(command.substring(20));
    assertThat(client.read()).isEqualTo("+OK");
  }

  @Test
  void faultsHappenToRepliesThatWaitForTheDisk(@TempDir Path directory) {
    try (MiniRedis durable =
            MiniRedis.builder()
                .config("dir", directory.toString())
                .config("appendonly", "yes")
                .config("appendfsync", "always")
                .start();
        TestClient one = new TestClient("127.0.0.1", durable.port())) {
      durable.faults().on("INCR").after(1).once().error("ERR no");
      assertThat(one.pipeline("INCR n", "INCR n", "INCR n")).containsExactly(":1", "-ERR no", ":2");
      durable.faults().on("INCR").once().replyInPieces(1);
      assertThat(one.pipeline("INCR n", "INCR n")).containsExactly(":3", ":4");
      durable.faults().on("INCR").after(1).cutAfter();
      one.write("INCR", "n");
      one.write("INCR", "n");
      assertThat(one.readMany(2)).containsExactly(":5", "closed");
      assertThat(durable.execute("GET", "n").text()).isEqualTo("6");
    }
  }

  // ---- errors of a server in some state

  @Test
  void aLoadingServerAnswersWhatItMayAnswer() {
    try (Fault fault = faults.onAny().loading()) {
      assertThat(client.send("GET", "k"))
          .isEqualTo("-LOADING Redis is loading the dataset in memory");
      assertThat(client.send("INFO", "server")).contains("redis_version");
    }
    assertThat(client.send("GET", "k")).isEqualTo("nil");
  }

  @Test
  void aReplicaRefusesWritesInTransactionsAndScriptsToo() {
    faults.onAny().readOnly();
    assertThat(client.send("SET", "k", "v")).startsWith("-READONLY");
    assertThat(client.send("GET", "k")).isEqualTo("nil");
    assertThat(client.send("EVAL", "return 1", "0")).startsWith("-READONLY");
    assertThat(client.send("EVAL_RO", "return 1", "0")).isEqualTo(":1");
    assertThat(client.send("EVAL", "#!lua flags=no-writes\nreturn 1", "0")).isEqualTo(":1");
    assertThat(client.send("PUBLISH", "news", "x")).isEqualTo(":0");
    assertThat(client.pipeline("MULTI", "SET k v", "EXEC"))
        .satisfiesExactly(
            begun -> assertThat(begun).isEqualTo("+OK"),
            refused -> assertThat(refused).startsWith("-READONLY"),
            aborted -> assertThat(aborted).startsWith("-EXECABORT"));
  }

  @Test
  void aReplicaWithoutItsMaster() {
    faults.onAny().masterDown();
    assertThat(client.send("GET", "k")).startsWith("-MASTERDOWN");
    assertThat(client.send("PING")).startsWith("-MASTERDOWN");
    assertThat(client.send("INFO", "server")).contains("redis_version");
  }

  // ---- delays

  @Test
  void aDelayRunsOnTheServersClock() {
    Fault fault = faults.on("SET").delay(Duration.ofSeconds(5));
    client.write("SET", "k", "v");
    Await.until("it came", () -> fault.hits() == 1);
    server.clock().advance(Duration.ofMillis(4999));
    assertThat(isSilent(client)).isTrue();
    assertThat(other.send("GET", "k")).isEqualTo("nil");
    server.clock().advance(Duration.ofMillis(1));
    assertThat(client.read()).isEqualTo("+OK");
    assertThat(other.send("GET", "k")).isEqualTo("v");
  }

  @Test
  void aDelayKeepsTheOrderOfAPipeline() {
    Fault fault = faults.on("INCR").delay(Duration.ofSeconds(1));
    client.writeRaw(
        TestClient.encode("PING")
            + TestClient.encode("INCR", "n")
            + TestClient.encode("GET", "n")
            + TestClient.encode("INCR", "n"));
    assertThat(client.read()).isEqualTo("+PONG");
    Await.until("it came", () -> fault.hits() == 1);
    server.clock().advance(Duration.ofSeconds(1));
    assertThat(client.readMany(2)).containsExactly(":1", "1");
    Await.until("it came", () -> fault.hits() == 2);
    server.clock().advance(Duration.ofSeconds(1));
    assertThat(client.read()).isEqualTo(":2");
  }

  @Test
  void delaysAddUpAndThenTheErrorComes() {
    Fault first = faults.on("GET").delay(Duration.ofSeconds(1));
    faults.on("GET").delay(Duration.ofSeconds(2));
    faults.on("GET").error("ERR late");
    client.write("GET", "k");
    Await.until("it came", () -> first.hits() == 1);
    server.clock().advance(Duration.ofMillis(2999));
    assertThat(isSilent(client)).isTrue();
    server.clock().advance(Duration.ofMillis(1));
    assertThat(client.read()).isEqualTo("-ERR late");
    assertThat(first.hits()).isEqualTo(1);
  }

  @Test
  void theEndOfADelayLetsTheCommandRun() {
    try (Fault fault = faults.on("GET").once().delay(Duration.ofDays(1))) {
      client.write("GET", "k");
      Await.until("it came", () -> fault.hits() == 1);
      assertThat(isSilent(client)).isTrue();
    }
    assertThat(client.read()).isEqualTo("nil");
  }

  @Test
  void clearEndsDelaysWhoseTimesAreOver() {
    Fault fault = faults.on("GET").once().delay(Duration.ofDays(1));
    client.write("GET", "k");
    Await.until("it came", () -> fault.hits() == 1);
    faults.clear();
    assertThat(fault.isClosed()).isTrue();
    assertThat(client.read()).isEqualTo("nil");
  }

  @Test
  void aClientThatDisconnectsDuringADelayLeavesNothing() {
    Fault fault = faults.on("SET").delay(Duration.ofSeconds(1));
    TestClient gone = connect();
    gone.write("SET", "k", "v");
    Await.until("it came", () -> fault.hits() == 1);
    gone.close();
    Await.until(
        "it is gone", () -> other.send("INFO", "clients").contains("connected_clients:2\r"));
    server.clock().advance(Duration.ofSeconds(2));
    assertThat(other.send("GET", "k")).isEqualTo("nil");
  }

  // ---- lost replies, closed connections

  @Test
  void aLostCommandSilencesItsConnection() {
    Fault fault = faults.on("SET").dropCommand();
    client.writeRaw(
        TestClient.encode("PING") + TestClient.encode("SET", "k", "v") + TestClient.encode("PING"));
    assertThat(client.read()).isEqualTo("+PONG");
    Await.until("it came", () -> fault.hits() == 1);
    client.write("PING");
    assertThat(isSilent(client)).isTrue();
    assertThat(other.send("GET", "k")).isEqualTo("nil");
    fault.close();
    assertThat(client.read()).isEqualTo("closed");
  }

  @Test
  void aLostReplyIsThatOfACommandThatRan() {
    try (Fault fault = faults.on("SET").once().dropReply()) {
      client.write("SET", "k", "v");
      Await.until("it ran", () -> other.send("GET", "k").equals("v"));
      client.write("PING");
      assertThat(isSilent(client)).isTrue();
      assertThat(fault.hits()).isEqualTo(1);
    }
    assertThat(client.read()).isEqualTo("closed");
  }

  @Test
  void aSilentConnectionGetsNoMessagesEither() {
    Fault fault = faults.on("GET").dropReply();
    assertThat(client.send("HELLO", "3")).contains("server");
    assertThat(client.send("SUBSCRIBE", "news")).contains("subscribe");
    client.write("GET", "k");
    Await.until("it came", () -> fault.hits() == 1);
    server.clock().advance(Duration.ZERO);
    assertThat(other.send("PUBLISH", "news", "x")).isEqualTo(":1");
    assertThat(isSilent(client)).isTrue();
  }

  @Test
  void cutBeforeExecutesNothing() {
    faults.on("SET").once().cutBefore();
    client.writeRaw(
        TestClient.encode("PING") + TestClient.encode("SET", "k", "v") + TestClient.encode("PING"));
    assertThat(client.readMany(2)).containsExactly("+PONG", "closed");
    assertThat(other.send("GET", "k")).isEqualTo("nil");
  }

  @Test
  void cutAfterHasExecuted() {
    faults.on("INCR").once().cutAfter();
    client.writeRaw(
        TestClient.encode("PING")
            + TestClient.encode("INCR", "n")
            + TestClient.encode("INCR", "n"));
    assertThat(client.readMany(2)).containsExactly("+PONG", "closed");
    assertThat(other.send("GET", "n")).isEqualTo("1");
  }

  @Test
  void aReplyIsCutInItsMiddle() {
    other.send("SET", "k", "0123456789");
    faults.on("GET").once().cutReplyAfter(7);
    client.writeRaw(TestClient.encode("PING") + TestClient.encode("GET", "k"));
    assertThat(client.readToEnd()).isEqualTo("+PONG\r\n$10\r\n01");
  }

  @Test
  void allConnectionsCanBeCutAtOnce() {
    client.send("CLIENT", "SETNAME", "worker-1");
    assertThat(faults.cutConnections("worker-*")).isEqualTo(1);
    assertThat(client.read()).isEqualTo("closed");
    assertThat(other.send("PING")).isEqualTo("+PONG");
    assertThat(faults.cutConnections()).isEqualTo(1);
    assertThat(other.read()).isEqualTo("closed");
  }

  @Test
  void newConnectionsAreReset() {
    try (Fault fault = faults.onConnect().times(2).refuse()) {
      assertThat(refused()).isTrue();
      assertThat(refused()).isTrue();
      assertThat(connect().send("PING")).isEqualTo("+PONG");
      assertThat(fault.hits()).isEqualTo(2);
    }
    assertThat(client.send("PING")).isEqualTo("+PONG");
  }

  private boolean refused() {
    try (Socket socket = new Socket("127.0.0.1", server.port())) {
      return socket.getInputStream().read() < 0;
    } catch (SocketException e) {
      return e.getMessage().equals("Connection reset");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  // ---- replies in pieces

  @Test
  void aReplyInPiecesArrivesWhole() {
    String value = "0123456789".repeat(1000);
    other.send("SET", "k", value);
    Fault fault = faults.on("GET").replyInPieces(7);
    client.writeRaw(
        TestClient.encode("PING")
            + TestClient.encode("GET", "k")
            + TestClient.encode("PING")
            + TestClient.encode("GET", "k")
            + TestClient.encode("ECHO", "end"));
    assertThat(client.readMany(5)).containsExactly("+PONG", value, "+PONG", value, "end");
    assertThat(fault.hits()).isEqualTo(2);
    assertThat(client.send("PING")).isEqualTo("+PONG");
  }

  @Test
  void aSlowReplyComesPieceByPieceAndLaterRepliesWait() {
    other.send("SET", "k", "abcdef"); // $6\r\nabcdef\r\n
    faults.on("GET").key("k").replySlowly(4, Duration.ofSeconds(1));
    client.writeRaw(
        TestClient.encode("PING") + TestClient.encode("GET", "k") + TestClient.encode("INCR", "n"));
    assertThat(client.readRaw(11)).isEqualTo("+PONG\r\n$6\r\n");
    Await.until("the next command runs", () -> "1".equals(other.send("GET", "n")));
    assertThat(isSilent(client)).isTrue();
    server.clock().advance(Duration.ofSeconds(1));
    assertThat(client.readRaw(4)).isEqualTo("abcd");
    assertThat(isSilent(client)).isTrue();
    server.clock().advance(Duration.ofSeconds(1));
    assertThat(client.readRaw(8)).isEqualTo("ef\r\n:1\r\n");
  }

  @Test
  void theEndOfASlowReplySendsTheRest() {
    other.send("SET", "k", "abcdef");
    try (Fault fault = faults.on("GET").client("slow").replySlowly(4, Duration.ofDays(1))) {
      client.send("CLIENT", "SETNAME", "slow");
      client.write("GET", "k");
      assertThat(client.readRaw(4)).isEqualTo("$6\r\n");
      assertThat(fault.hits()).isEqualTo(1);
    }
    assertThat(client.readRaw(8)).isEqualTo("abcdef\r\n");
    assertThat(client.send("PING")).isEqualTo("+PONG");
  }

  @Test
  void messagesKeepTheirPlaceAfterASlowReply() {
    other.send("SET", "k", "abcdef");
    client.send("HELLO", "3");
    assertThat(client.send("SUBSCRIBE", "news")).contains("subscribe");
    faults.on("GET").once().replySlowly(4, Duration.ofSeconds(1));
    client.write("GET", "k");
    assertThat(client.readRaw(4)).isEqualTo("$6\r\n");
    assertThat(other.send("PUBLISH", "news", "x")).isEqualTo(":1");
    assertThat(isSilent(client)).isTrue();
    server.clock().advance(Duration.ofSeconds(2));
    assertThat(client.readRaw(8)).isEqualTo("abcdef\r\n");
    assertThat(client.read()).contains("message").contains("news");
  }

  @Test
  void slowRepliesCountAsUnread() {
    other.send("SET", "k", "x".repeat(1_000_000));
    faults.on("GET").client("slow").replySlowly(100, Duration.ofSeconds(1));
    client.send("CLIENT", "SETNAME", "slow");
    client.writeRaw(TestClient.encode("GET", "k") + TestClient.encode("SET", "behind", "1"));
    assertThat(client.readRaw(10)).isEqualTo("$1000000\r\n");
    assertThat(other.send("CLIENT", "LIST")).containsPattern("name=slow .* omem=[1-9]\\d{5,6} ");
    assertThat(other.send("GET", "behind")).isEqualTo("nil"); // as with any slow peer
    assertThat(other.send("CLIENT", "KILL", "TYPE", "NORMAL")).isEqualTo(":1");
    assertThat(client.readToEnd()).hasSize(90);
  }

  // ---- transactions, scripts, blocking commands

  @Test
  void aCommandThatIsHeldForAnotherReasonMeetsItsFaultOnce() {
    Fault fault = faults.on("SET").once().cutAfter();
    assertThat(other.send("CLIENT", "PAUSE", "1000", "WRITE")).isEqualTo("+OK");
    client.write("SET", "k", "v");
    Await.until("it came", () -> fault.hits() == 1);
    assertThat(isSilent(client)).isTrue();
    assertThat(other.send("GET", "k")).isEqualTo("nil");
    server.clock().advance(Duration.ofSeconds(1));
    assertThat(client.read()).isEqualTo("closed");
    assertThat(other.send("GET", "k")).isEqualTo("v");
    assertThat(fault.hits()).isEqualTo(1);
  }

  @Test
  void aTransactionsCommandsMeetFaultsWhenTheyAreQueued() {
    Fault fault = faults.on("SET").error("ERR no");
    assertThat(client.send("MULTI")).isEqualTo("+OK");
    assertThat(client.send("SET", "k", "v")).isEqualTo("-ERR no");
    assertThat(client.send("EXEC")).startsWith("-EXECABORT");
    assertThat(fault.hits()).isEqualTo(1);
  }

  @Test
  void aTransactionsCommandsMeetNoneWhenTheyRun() {
    assertThat(client.pipeline("MULTI", "SET k v")).containsExactly("+OK", "+QUEUED");
    Fault fault = faults.on("SET").error("ERR no");
    assertThat(client.send("EXEC")).isEqualTo("[+OK]");
    assertThat(fault.hits()).isZero();
  }

  @Test
  void anErrorOfExecDiscardsTheTransaction() {
    faults.on("EXEC").once().error("LOADING not yet");
    assertThat(client.pipeline("MULTI", "SET k v", "EXEC", "GET k"))
        .containsExactly(
            "+OK",
            "+QUEUED",
            "-EXECABORT Transaction discarded because of: LOADING not yet",
            "nil");
  }

  @Test
  void aTransactionCanBeCommittedWithoutItsClientKnowing() {
    faults.on("EXEC").once().cutAfter();
    client.writeRaw(
        TestClient.encode("MULTI")
            + TestClient.encode("INCR", "n")
            + TestClient.encode("INCR", "n")
            + TestClient.encode("EXEC"));
    assertThat(client.readMany(4)).containsExactly("+OK", "+QUEUED", "+QUEUED", "closed");
    assertThat(other.send("GET", "n")).isEqualTo("2");
  }

  @Test
  void scriptsRunWithoutFaults() {
    Fault inner = faults.on("SET").error("ERR no");
    assertThat(client.send("EVAL", "return redis.call('SET', KEYS[1], 'v')", "1", "k"))
        .isEqualTo("+OK");
    assertThat(inner.hits()).isZero();
  }

  @Test
  void aScriptIsDelayedLikeAnyCommand() {
    Fault fault = faults.on("EVAL").delay(Duration.ofSeconds(1));
    client.writeRaw(
        TestClient.encode("EVAL", "return redis.call('INCR', 'n')", "0")
            + TestClient.encode("PING"));
    Await.until("it came", () -> fault.hits() == 1);
    server.clock().advance(Duration.ofSeconds(1));
    assertThat(client.readMany(2)).containsExactly(":1", "+PONG");
    assertThat(fault.hits()).isEqualTo(1);
  }

  @Test
  void aDelayedWaitBeginsLater() {
    Fault fault = faults.on("BLPOP").delay(Duration.ofSeconds(1));
    client.write("BLPOP", "list", "0");
    Await.until("it came", () -> fault.hits() == 1);
    assertThat(other.send("RPUSH", "list", "a", "b")).isEqualTo(":2");
    assertThat(other.send("LPOP", "list")).isEqualTo("a");
    server.clock().advance(Duration.ofSeconds(1));
    assertThat(client.read()).isEqualTo("[list b]");
  }

  @Test
  void aBlockedClientLosesItsElementWithTheConnection() {
    faults.on("BLPOP").once().cutAfter();
    client.write("BLPOP", "list", "0");
    Await.until("it waits", () -> server.blockedClients() == 1);
    assertThat(other.send("RPUSH", "list", "a")).isEqualTo(":1");
    assertThat(client.read()).isEqualTo("closed");
    assertThat(other.send("LLEN", "list")).isEqualTo(":0");
  }

  @Test
  void quitEndsTheConnectionAfterAReplyInPieces() {
    faults.onAny().replyInPieces(1);
    client.write("QUIT");
    assertThat(client.readToEnd()).isEqualTo("+OK\r\n");
  }

  @Test
  void aBlockedClientGetsItsReplyInPieces() {
    faults.on("BLPOP").replyInPieces(3);
    client.writeRaw(TestClient.encode("BLPOP", "list", "0") + TestClient.encode("PING"));
    Await.until("it waits", () -> server.blockedClients() == 1);
    assertThat(other.send("RPUSH", "list", "a")).isEqualTo(":1");
    assertThat(client.readMany(2)).containsExactly("[list a]", "+PONG");
  }

  @Test
  void aBlockedClientLosesItsTimeoutReplyToo() {
    Fault fault = faults.on("BLPOP").dropReply();
    client.write("BLPOP", "list", "1");
    Await.until("it waits", () -> server.blockedClients() == 1);
    server.clock().advance(Duration.ofSeconds(2));
    assertThat(isSilent(client)).isTrue();
    assertThat(server.blockedClients()).isZero();
    fault.close();
    assertThat(client.read()).isEqualTo("closed");
  }

  @Test
  void aFaultThatIsClosedBeforeTheReplyComesDoesNotHappen() {
    Fault fault = faults.on("BLPOP").cutAfter();
    client.write("BLPOP", "list", "0");
    Await.until("it waits", () -> server.blockedClients() == 1);
    fault.close();
    assertThat(other.send("RPUSH", "list", "a")).isEqualTo(":1");
    assertThat(client.read()).isEqualTo("[list a]");
  }

  @Test
  void aClientWithoutRepliesIsDisconnectedToo() {
    faults.on("INCR").once().cutAfter();
    client.write("CLIENT", "REPLY", "OFF");
    client.write("INCR", "n");
    assertThat(client.read()).isEqualTo("closed");
    assertThat(other.send("GET", "n")).isEqualTo("1");
  }

  @Test
  void subscribersMeetFaultsOfTheirCommandsOnly() throws IOException {
    faults.on("SUBSCRIBE").once().error("LOADING not yet");
    assertThat(client.send("SUBSCRIBE", "news")).isEqualTo("-LOADING not yet");
    assertThat(client.send("SUBSCRIBE", "news")).contains("subscribe");
    Fault fault = faults.onAny().key("*").error("ERR no");
    assertThat(other.send("PUBLISH", "news", "x")).isEqualTo(":1");
    assertThat(client.read()).isEqualTo("[message news x]");
    assertThat(fault.hits()).isZero();
  }

  @Test
  void aSocketsTimeoutSeesALostReply() throws IOException {
    faults.on("GET").dropReply();
    try (Socket socket = new Socket("127.0.0.1", server.port())) {
      socket.setSoTimeout(50);
      socket
          .getOutputStream()
          .write(TestClient.encode("GET", "k").getBytes(java.nio.charset.StandardCharsets.UTF_8));
      assertThatThrownBy(() -> socket.getInputStream().read())
          .isInstanceOf(SocketTimeoutException.class);
    }
  }
}
