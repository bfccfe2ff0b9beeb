package io.miniredis.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The console's HTTP requests, as an attacker or a restricted user can make them. */
class ConsoleSecurityTest {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final MiniRedis server =
      MiniRedis.builder()
          .journal()
          .password("admin")
          .console()
          .config("console-hosts", "ops.example.org port.example.org:8443")
          .start();
  private String token = "";

  @AfterEach
  void close() {
    server.close();
  }

  @ParameterizedTest
  @CsvSource({
    "localhost:8080, , 200",
    "[::1]:8080, http://[::1]:8080, 200",
    "10.0.0.5:8080, http://10.0.0.5:8080, 200",
    "ops.example.org:8443, https://ops.example.org:8443, 200",
    "127.0.0.1:8080, https://ops.example.org, 200",
    "port.example.org, https://port.example.org:8443, 200",
    "port.example.org, https://port.example.org:9999, 403",
    "evil.example.org:8080, http://evil.example.org:8080, 403",
    "127.0.0.1.evil.org, , 403",
    "ops.example.org.evil.org, , 403",
    "localhost:8080, http://evil.example.org, 403",
    "localhost:8080, http://localhost:3000, 403",
    "localhost:8080, null, 403"
  })
  void hostAndOriginAreChecked(String host, String origin, int status) {
    try (TestClient socket = new TestClient(URI.create(server.consoleUri()).getPort())) {
      socket.writeRaw(
          "POST /api/sign-in HTTP/1.1\r\nConnection: close\r\nContent-Type: application/json\r\nContent-Length: 2\r\n"
              + ("Host: " + host + "\r\n")
              + (origin == null ? "" : "Origin: " + origin + "\r\n")
              + "\r\n{}");
      assertThat(socket.readRaw(12)).isEqualTo("HTTP/1.1 " + status);
    }
  }

  @Test
  void thePageHasAStrictPolicyAndServesNoOtherResource() throws Exception {
    assertThat(get("").headers().firstValue("Content-Security-Policy").orElseThrow())
        .contains("default-src 'none'", "frame-ancestors 'none'", "require-trusted-types-for")
        .doesNotContain("unsafe");
    assertThat(get("static/../ConsoleEndpoint.class").statusCode()).isEqualTo(404);
    assertThat(get("api/overview").statusCode()).isEqualTo(405);
  }

  @Test
  void aTokenIsNeededAndEndsWithItsPasswordOrBySigningOut() throws Exception {
    assertThat(post("sign-in", "{}").body()).isEqualTo("{}");
    assertThat(post("overview", "{}").statusCode()).isEqualTo(401);
    signIn("+@all ~*");
    assertThat(post("overview", "{}").statusCode()).isEqualTo(200);
    given("ACL SETUSER clerk <pw >other");
    assertThat(post("overview", "{}").statusCode()).isEqualTo(401);
    signIn("+@all ~*");
    post("sign-out", "{}");
    assertThat(post("overview", "{}").statusCode()).isEqualTo(401);
  }

  @ParameterizedTest
  @ValueSource(strings = {"+@all ~*", "+@all -info ~*"})
  void aServerThatMayNotServeReadsCountsNeitherKeysNorQueues(String rules) throws Exception {
    signIn(rules);
    given("CONFIG SET replica-serve-stale-data no");
    given("REPLICAOF 127.0.0.1 " + FreePorts.next());

    assertThat(post("queues", "{}").body()).contains("MASTERDOWN");
    assertThat(post("overview", "{}").body()).contains("\"countsKeys\":false");
  }

  @Test
  void guessingIsSlowedOnEveryWayToAPassword() throws Exception {
    signIn("+@all");
    assertThat(post("run", "{'commands':[['auth','guess']]}").statusCode()).isEqualTo(400);
    assertThat(
            post("run", "{'commands':[['HELLO','3','SETNAME','a','AUTH','default','guess']]}")
                .statusCode())
        .isEqualTo(400);

    try (Stream<String> terminal = stream("terminal", "{}")) {
      String id = terminal.iterator().next().replaceAll(".*\"id\":(\\d+).*", "$1");
      assertThat(statusesOf("sign-in", "{'user':'default','password':'guess'}"))
          .startsWith(401)
          .contains(429);
      assertThat(statusesOf("type", "{'id':" + id + ",'command':['AUTH','guess']}")).contains(429);
    }
    signIn("+@all"); // another user is not locked out
  }

  private List<Integer> statusesOf(String name, String json) throws Exception {
    List<Integer> statuses = new ArrayList<>();
    while (statuses.size() < 30 && !statuses.contains(429)) {
      statuses.add(post(name, json).statusCode());
    }
    return statuses;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{",
        "{'commands':[]}",
        "{'commands':[[]]}",
        "{'commands':[['\\u20ac']]}",
        "{'database':-1}",
        "[[[[[[[[[[[[[[[[[[[[[["
      })
  void aMalformedRequestIsRefused(String json) throws Exception {
    signIn("+@all");
    assertThat(post("run", json).statusCode()).isEqualTo(400);
  }

  @Test
  void noReplyNamesOrCountsKeysOutsideThePatternsOfTheUser() throws Exception {
    given("CONFIG SET slowlog-log-slower-than 0 notify-keyspace-events KEA");
    signIn("+@all %R~cart:* &*");
    try (Stream<String> monitor = stream("monitor", "{}");
        Stream<String> messages = stream("subscribe", "{'pattern':'*'}");
        TestClient client = new TestClient(server.port())) {
      client.pipeline(
          "AUTH admin",
          "SET secret:1 x",
          "MSET cart:1 x secret:2 x",
          "KEYS secret:*",
          "Q.PUT secret:jobs x",
          "Q.PUT cart:jobs x",
          "SORT cart:none BY secret:*",
          "EVAL return(redis.call('get','secret:1')) 1 cart:1",
          "FT.CREATE secrets PREFIX 1 secret: SCHEMA a TEXT",
          "FT.CREATE carts PREFIX 1 cart: SCHEMA a TEXT",
          "SET cart:last x");

      assertThat(until(monitor, "cart:last")).doesNotContain("secret");
      assertThat(until(messages, "cart:last")).doesNotContain("secret");
    }
    assertThat(post("slow-log", "{}").body()).contains("cart:last").doesNotContain("secret");
    assertThat(post("journal", "{}").body()).contains("cart:last").doesNotContain("secret");
    assertThat(post("overview", "{}").body())
        .contains("cart:last")
        .doesNotContain("secret", "db0", "queue");
    assertThat(post("keys", "{}").body())
        .contains("\"keys\":3")
        .doesNotContain("secret", "\"keys\":6");
    assertThat(post("keys", "{'flat':true,'bySize':true}").body())
        .contains("cart:1")
        .doesNotContain("secret");
    assertThat(post("keys", "{'prefix':'secret:'}").body()).contains("\"keys\":0", "\"bytes\":0");
    assertThat(post("queues", "{}").body())
        .contains("cart:jobs", "\"total\":1")
        .doesNotContain("secret");
    assertThat(post("indexes", "{}").body()).contains("carts").doesNotContain("secret");
    assertThat(post("jobs", "{'key':'secret:jobs'}").statusCode()).isEqualTo(403);
    assertThat(post("run", "{'commands':[['GET','secret:1']]}").body()).contains("NOPERM");

    assertThat(post("key-names", "{}").body()).contains("cart:1").doesNotContain("secret");
    assertThat(post("delete-keys", "{'names':['cart:1','secret:1']}").body())
        .contains("\"changed\":0", "\"failed\":2");
    assertThat(changeTheJobOf("cart:jobs", "cancel")).contains("\"changed\":0", "NOPERM");
    assertThat(
            post(
                    "change",
                    "{'key':'cart:1','reads':[['GET','cart:1']],'expected':['x'],'commands':[['DEL','cart:1']]}")
                .statusCode())
        .isEqualTo(403);
    assertThat(server.execute("DBSIZE").number()).isEqualTo(6);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "KEYS *",
        "SCAN 0",
        "RANDOMKEY",
        "DBSIZE",
        "INFO",
        "SLOWLOG GET",
        "FT._LIST",
        "CLIENT LIST",
        "ACL LOG",
        "EVAL return(redis.call('keys','*')) 1 cart:1"
      })
  void aViewRunsNoCommandThatIgnoresKeyPatterns(String command) throws Exception {
    signIn("+@all ~cart:*");
    String words = "['" + command.replace("'", "\\u0027").replace(" ", "','") + "']";

    assertThat(post("run", "{'commands':[" + words + "]}").statusCode()).isEqualTo(403);
    assertThat(
            post("change", "{'key':'cart:1','reads':[['GET','cart:1']],'commands':[" + words + "]}")
                .statusCode())
        .isEqualTo(403);
    assertThat(
            post("change", "{'key':'cart:1','reads':[" + words + "],'commands':[['GET','cart:1']]}")
                .statusCode())
        .isEqualTo(403);
  }

  @Test
  void aReadableKeyDoesNotNameTheUnreadableKeysThatItIsLinkedTo() throws Exception {
    Stream.of(
            "Q.CREATE cart:jobs DEADLETTER secret:dead",
            "Q.CREATE cart:other DEADLETTER cart:dead",
            "Q.CREATE secret:jobs DEADLETTER cart:dead",
            "Q.PUT secret:jobs letter ID a",
            "Q.GET secret:jobs NOWAIT",
            "Q.FAIL secret:jobs a DEAD",
            "TS.CREATE secret:raw",
            "TS.CREATE secret:sums",
            "TS.CREATE cart:raw",
            "TS.CREATE cart:sums",
            "TS.CREATERULE secret:raw cart:sums AGGREGATION sum 10",
            "TS.CREATERULE cart:raw secret:sums AGGREGATION sum 10")
        .forEach(this::given);
    signIn("+@all ~cart:*");

    assertThat(post("queues", "{}").body())
        .contains("\"deadletter\":\"cart:dead\"")
        .doesNotContain("secret");
    assertThat(
            post(
                    "run",
                    "{'commands':[['Q.INFO','cart:jobs'],['q.peek','cart:dead','STATE','ready',0,9],['TS.INFO','cart:raw'],['TS.INFO','cart:sums']]}")
                .body())
        .contains("letter\"", "totalSamples")
        .doesNotContain("secret", "$error");
    assertThat(post("purge-effects", "{'key':'cart:dead'}").body())
        .contains("\"letters\":1")
        .doesNotContain("secret");
    assertThat(changeTheJobOf("cart:dead", "retry")).contains("NOPERM").doesNotContain("secret");
  }

  private String changeTheJobOf(String queue, String action) throws Exception {
    String jobs = post("job-names", "{'key':'" + queue + "'}").body();
    String job = jobs.replaceAll("(?s).*\\[\\[(\"[^\"]+\",\"\\w{16}\").*", "$1");
    return post(
            "change-jobs", "{'key':'%s','action':'%s','jobs':[[%s]]}".formatted(queue, action, job))
        .body();
  }

  @Test
  void aSelectorForWritingDoesNotWidenTheViews() throws Exception {
    given("MSET cart:1 x secret:1 x");
    signIn("+@read ~cart:*");
    server.execute("ACL", "SETUSER", "clerk", "(~* +set)");

    assertThat(post("keys", "{}").body()).contains("cart:").doesNotContain("secret");
  }

  @Test
  void aCommandThatTheSlowLogHasCutHidesNoKeyAmongItsOtherArguments() throws Exception {
    signIn("+@all ~cart:*");
    given("CONFIG SET slowlog-log-slower-than 0");
    try (TestClient client = new TestClient(server.port())) {
      client.pipeline(
          "AUTH admin",
          "XREAD STREAMS" + " cart:1".repeat(15) + " secret:1".repeat(15) + " 0".repeat(30),
          "GET cart:last");
    }

    assertThat(post("overview", "{}").body()).contains("cart:last").doesNotContain("secret");
  }

  @Test
  void aLineOfMonitorThatIsCutHidesNoKeyAmongItsOtherArguments() throws Exception {
    signIn("+@all ~cart:*");
    try (Stream<String> monitor = stream("monitor", "{}");
        TestClient client = new TestClient(server.port())) {
      client.send("AUTH", "admin");
      client.send("XREAD", "STREAMS", "cart:1", "secret:" + "x".repeat(1 << 20), "0", "0");
      client.send("GET", "cart:last");

      assertThat(until(monitor, "cart:last")).doesNotContain("secret");
    }
  }

  @ParameterizedTest
  @CsvSource({"monitor, sign-out", "subscribe, off", "monitor, resetpass", "terminal, resetpass"})
  void anOpenStreamEndsWithItsToken(String name, String end) throws Exception {
    signIn("+@all ~* &*");
    try (Stream<String> lines = stream(name, "{'pattern':'news'}")) {
      if (end.equals("sign-out")) {
        post("sign-out", "{}");
      } else {
        given("ACL SETUSER clerk " + end);
      }

      until(lines, "\"status\":401");
    }
  }

  @ParameterizedTest
  @CsvSource({"delete-keys, , DBSIZE, 4", "change-jobs, cancel, Q.LEN jobs, 3"})
  void aBulkChangeWithoutNamesChangesNothing(String name, String action, String count, int left)
      throws Exception {
    given("MSET a x b x c x");
    given("Q.MPUT jobs VALUES 3 a b c");
    signIn("+@all ~*");

    assertThat(post(name, "{'key':'jobs','action':'" + action + "'}").statusCode()).isEqualTo(400);
    assertThat(server.execute(count.split(" ")).number()).isEqualTo(left);
  }

  @ParameterizedTest
  @ValueSource(strings = {"journal", "monitor", "keys", "queues", "key-names"})
  void aViewNeedsThePermissionOfItsCommand(String name) throws Exception {
    signIn("+get ~*");
    assertThat(post(name, "{}").statusCode()).isEqualTo(403);
  }

  @Test
  void theProbeNeedsNoTokenAndNoPermission() throws Exception {
    assertThat(post("ping", "").body()).isEqualTo("{\"isStalled\":false}");
    signIn("-@all");
    assertThat(post("ping", "").body()).isEqualTo("{\"isStalled\":false}");
    assertThat(server.execute("ACL", "LOG").list()).isEmpty();
  }

  @Test
  void theFaultsOfATestSpareTheConsole() throws Exception {
    signIn("+@all ~*");
    server.faults().on("PING").error("ERR injected");
    assertThat(post("run", "{'commands':[['PING']]}").body()).isEqualTo("[\"PONG\"]");
  }

  private static String until(Stream<String> lines, String last) {
    StringBuilder seen = new StringBuilder();
    assertThat(lines.limit(60).peek(seen::append).anyMatch(line -> line.contains(last)))
        .as("%s in %s", last, seen)
        .isTrue();
    return seen.toString();
  }

  private void given(String command) {
    server.execute(command.split(" "));
  }

  private void signIn(String rules) throws Exception {
    given("ACL SETUSER clerk on >pw " + rules);
    HttpResponse<String> reply = post("sign-in", "{'user':'clerk','password':'pw'}");
    assertThat(reply.statusCode()).isEqualTo(200);
    token = reply.body().replaceAll(".*\"token\":\"([^\"]+)\".*", "$1");
  }

  private HttpResponse<String> get(String path) throws Exception {
    return HTTP.send(
        HttpRequest.newBuilder(URI.create(server.consoleUri() + path)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private HttpResponse<String> post(String name, String json) throws Exception {
    return HTTP.send(request(name, json), HttpResponse.BodyHandlers.ofString());
  }

  private Stream<String> stream(String name, String json) throws Exception {
    return HTTP.send(request(name, json), HttpResponse.BodyHandlers.ofLines()).body();
  }

  private HttpRequest request(String name, String json) {
    return HttpRequest.newBuilder(URI.create(server.consoleUri() + "api/" + name))
        .headers("Content-Type", "application/json", "X-Console-Token", token)
        .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
        .build();
  }
}
