package io.miniredis.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.Reply;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Nobody is locked out of the console, or let in by accident. */
class ConsoleAccessTest {
  private static final String ADMIN = "{'user':'default','password':'admin'}";
  private static final String GUESS = "{'user':'default','password':'guess'}";
  private static final String FORWARDED = "X-Forwarded-For";

  /** They are not flagged as reads of keys, but only read, or concern their own connection. */
  private static final Set<String> HARMLESS =
      Set.of(
          """
          asking auth echo hello ping quit readonly readwrite reset select wait waitaof
          client client|caching client|capa client|getname client|getredir client|help client|id
          client|info client|list client|no-touch client|reply client|setinfo client|setname
          client|trackinginfo command command|count command|docs command|getkeys
          command|getkeysandflags command|help command|info command|list
          dbsize info lolwut randomkey scan
          ft.get ft.mget ft.search
          ts.mget ts.mrange ts.mrevrange ts.queryindex ts.querylabels
          """
              .split("\\s+"));

  private final MiniRedis server =
      MiniRedis.builder()
          .password("admin")
          .console()
          .config("console-trusted-proxies", "127.0.0.0/8")
          .start();
  private final ConsoleSession page = new ConsoleSession(server);
  private final List<TestClient> strangers = new ArrayList<>();

  @AfterEach
  void close() {
    strangers.forEach(TestClient::close);
    server.close();
  }

  @Test
  void theDocumentedReadOnlyUserMayRunOnlyCommandsThatChangeAndStopNothing() throws IOException {
    createDocumentedUser();
    List<Reply> table = new ArrayList<>(server.execute("COMMAND").list());
    List.copyOf(table).forEach(command -> table.addAll(command.list().get(9).list()));

    List<Reply> allowed = table.stream().filter(this::supportMayRun).toList();

    assertThat(table).hasSizeGreaterThan(500);
    assertThat(allowed).map(ConsoleAccessTest::name).contains("get", "q.peek", "info");
    assertThat(allowed)
        .filteredOn(command -> !readsKeys(command))
        .map(ConsoleAccessTest::name)
        .isSubsetOf(HARMLESS);
  }

  @Test
  void theDocumentedReadOnlyUserHasTheViewsAndNoneOfTheirActions() throws IOException {
    createDocumentedUser();
    server.execute("SET", "cart:1", "x");
    server.execute("Q.PUT", "cart:jobs", "x");
    page.signIn("{'user':'support','password':'secret'}");

    assertThat(page.post("overview", "{}").body()).contains("sample_").doesNotContain("keys=");
    assertThat(page.post("clients", "{}").statusCode()).isEqualTo(200);
    assertThat(page.post("keys", "{'prefix':'cart:'}").body()).contains("cart:1");
    assertThat(page.post("queues", "{}").body()).contains("cart:jobs");
    assertThat(page.post("slow-log", "{}").statusCode()).isEqualTo(403);
    assertThat(page.post("kill-script", "{'node':'a:1'}").statusCode()).isEqualTo(403);
    String digest = page.digestOf("cart:jobs");
    page.post("delete-keys", "{'names':['cart:1']}");
    page.post(
        "change-jobs", "{'key':'cart:jobs','action':'cancel','jobs':[['1','" + digest + "']]}");
    assertThat(server.execute("DBSIZE").number()).isEqualTo(2);
    assertThat(server.execute("Q.LEN", "cart:jobs").number()).isEqualTo(1);
  }

  private void createDocumentedUser() throws IOException {
    List<String> recipes =
        Files.readString(Path.of("../../docs/guides/console.md"))
            .lines()
            .filter(line -> line.startsWith("ACL SETUSER support "))
            .toList();
    assertThat(recipes).hasSize(1);
    server.execute(recipes.get(0).split(" "));
  }

  /** A refusal because of a key or a channel counts as permission for the command. */
  private boolean supportMayRun(Reply command) {
    List<String> words = new ArrayList<>(List.of(name(command).split("\\|")));
    int arity = (int) Math.abs(command.list().get(1).number());
    words.addAll(Collections.nCopies(Math.max(0, arity - words.size()), "cart:1"));
    if (!command.list().get(9).list().isEmpty() && arity > 1) {
      return false; // only its subcommands can run
    }
    words.addAll(0, List.of("ACL", "DRYRUN", "support"));
    return !server.execute(words.toArray(String[]::new)).text().contains("permissions to run");
  }

  private static boolean readsKeys(Reply command) {
    List<String> flags = command.list().get(2).texts();
    return flags.contains("readonly")
        && Stream.of("write", "admin", "noscript").noneMatch(flags::contains)
        && !command.list().get(8).list().isEmpty();
  }

  private static String name(Reply command) {
    return command.list().get(0).text().toLowerCase(Locale.ROOT);
  }

  @Test
  void strangersWhoSendSlowlyDoNotKeepTheAdministratorOut() {
    String head = "POST /api/sign-in HTTP/1.1\r\nHost: localhost\r\n";
    String body = head + "Content-Type: application/json\r\nContent-Length: 99\r\n\r\n{";
    for (int i = 0; i < 140; i++) {
      strangers.add(new TestClient(URI.create(server.consoleUri()).getPort()));
      strangers.get(i).writeRaw(i % 2 == 0 ? head : body);
    }

    assertThat(page.signIn(ADMIN).statusCode()).isEqualTo(200);
    assertThat(page.post("overview", "{}").statusCode()).isEqualTo(200);
  }

  @Test
  void aGuesserBehindATrustedProxyLocksOutOnlyTheOwnAddress() {
    assertThat(
            IntStream.range(0, 30)
                .map(i ->
                    page.signIn(GUESS, FORWARDED, "9.9.9." + i + ", 203.0.113.7").statusCode()))
        .contains(429);

    assertThat(page.signIn(ADMIN, FORWARDED, "203.0.113.8").statusCode()).isEqualTo(200);
  }

  @Test
  void aGuesserWithTheSameAddressDoesNotLockOutABrowserThatHasSignedInBefore() {
    String device = ConsoleSession.field("device", page.signIn(ADMIN));
    assertThat(IntStream.range(0, 30).map(i -> page.signIn(GUESS).statusCode())).contains(429);

    assertThat(page.signIn(ADMIN.replace("}", ",'device':'" + device + "'}")).statusCode())
        .isEqualTo(200);
  }

  @Test
  void protectedModeAppliesToTheBrowserBehindATrustedProxy() {
    server.execute("CONFIG", "SET", "requirepass", "", "protected-mode", "yes");

    assertThat(page.post("sign-in", "{}", FORWARDED, "203.0.113.7").body())
        .contains("protected mode")
        .doesNotContain("token");
    assertThat(page.post("sign-in", "{}").body()).contains("token");
  }
}
