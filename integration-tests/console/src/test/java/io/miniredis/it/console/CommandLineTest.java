package io.miniredis.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Launcher;
import io.miniredis.testkit.Programs;
import io.miniredis.testkit.TestClient;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** The command line, and the live lists. */
@Tag("external")
class CommandLineTest extends BrowserTestBase {
  private static final List<String> LINES =
      List.of(
          "GET cart:1",
          "GET secret",
          "SET cart:1 x",
          "get 'cart:2'",
          "GET \"cart:\\x31\"",
          "GET cart:none",
          "LRANGE cart:list 0 -1",
          "XRANGE cart:log - +",
          "SMEMBERS cart:none",
          "DBSIZE",
          "NOSUCH 1",
          "GET \"open",
          "MULTI",
          "STRLEN cart:1",
          "EXEC");

  @Test
  void aUserGetsExactlyWhatRedisCliPrints() throws Exception {
    String redisCli = Programs.require("redis-cli").toString();
    given(
        "ACL SETUSER clerk on >pw %R~cart:* +@all",
        "MSET cart:1 apples secret x",
        "RPUSH cart:list a b c d e f g h i j",
        "XADD cart:log 1-1 a b");
    server.execute("SET", "cart:2", "né \"q\"\\\n");
    String expected =
        Launcher.of(redisCli, "--no-raw", "--no-auth-warning", "-p", server.port())
            .arguments("--user", "clerk", "--pass", "pw")
            .input(String.join("\n", LINES) + "\n")
            .separateErrors()
            .tryRun()
            .output()
            .replaceAll("(?m)^\\(\\d+\\.\\d+s\\)\n", "");
    given("CONFIG SET requirepass admin");

    open("terminal");
    signIn("clerk", "pw");
    awaitConnection();
    for (int i = 0; i < LINES.size(); i++) {
      int count = i + 1;
      browser.press(LINES.get(i), Keys.ENTER);
      browser.until("the reply is there", () -> replies().size() == count);
    }

    assertThat(String.join("\n", replies()) + "\n").isEqualTo(expected);
  }

  private List<String> replies() {
    Object texts =
        browser.script(
            "return [...document.querySelectorAll('.output :is(.reply, .error)')].map((e) => e.textContent)");
    return ((List<?>) texts).stream().map(String::valueOf).toList();
  }

  private void awaitConnection() {
    browser.until(
        "the terminal is connected",
        () -> browser.script("return document.querySelector('[data-connected=true]')") != null);
  }

  @Test
  void commandsAreCompletedAndMayBlock() {
    open("terminal");
    awaitConnection();
    browser.press("blmo");
    browser.sees("BLMOVE");
    browser.press(Keys.TAB, "a b LEFT ri", Keys.TAB, "0");
    browser.sees("BLMOVE source destination <LEFT | RIGHT>");
    browser.press(Keys.ENTER);
    browser.until("the command blocks", () -> server.blockedClients() == 1);

    given("RPUSH a apple");
    browser.sees("\"apple\"");

    browser.press(Keys.ARROW_UP, Keys.ENTER);
    browser.until("the command blocks again", () -> server.blockedClients() == 1);
    browser.click("Stop waiting");
    browser.until("the connection has ended", () -> server.blockedClients() == 0);
  }

  @Test
  void aNewConnectionReturnsToTheSelectedDatabase() {
    given("SET place five", "MOVE place 5");
    open("terminal?db=3");
    awaitConnection();
    browser.press("select 5", Keys.ENTER, "SELECT 99", Keys.ENTER);
    browser.sees("out of range");

    browser.click("New connection");
    browser.sees("A new connection to db5 was opened");
    awaitConnection();
    browser.type("Command", "GET place", Keys.ENTER);

    browser.sees("\"five\"");
  }

  @Test
  void aDatabaseThatCannotBeSelectedIsReportedWithTheOneInUse() {
    expectFailedRequests("422");
    open("terminal?db=99");

    browser.sees("out of range", "Cannot select db99, so commands run in db0");
  }

  @Test
  @Tag("slow")
  void tenTabsWorkWithOneSignInAndSignOutTogether() {
    expectFailedRequests("401");
    given("CONFIG SET requirepass admin");
    String first = browser.tab();
    open("terminal");
    signIn("default", "admin");
    awaitConnection();
    try {
      String last = first;
      for (int i = 2; i <= 10; i++) {
        boolean isLive = i % 3 == 0;
        last = browser.openTab(server.consoleUri() + (isLive ? "#/live" : "#/terminal"));
        if (isLive) {
          browser.sees("listening");
        } else {
          awaitConnection();
        }
      }
      browser.type("Command", "PING", Keys.ENTER);
      browser.sees("PONG");

      browser.goToTab(first);
      browser.sees("closed for newer tabs");
      browser.type("Command", "PING");
      awaitConnection();
      browser.press(Keys.ENTER);
      browser.sees("PONG");

      browser.goToTab(last);
      browser.click("Sign out");
      browser.goToTab(first);
      browser.sees("Sign in to Mini-Redis");
    } finally {
      browser.closeTabsBut(first);
    }
  }

  @Test
  void liveListsFollowCommandsMessagesAndTheJournal() {
    try (TestClient client = new TestClient(server.port())) {
      open("live");
      browser.sees("listening");
      client.call("SET", "k", "<b>two words");
      browser.sees("SET k \"<b>two words\"");

      browser.click("Subscription");
      browser.type("Channel or pattern", "news.*", Keys.ENTER);
      browser.sees("listening");
      client.call("PUBLISH", "news.eu", "hello");
      browser.sees("news.eu hello");
      browser.click("Pause");
      browser.sees("paused", "news.eu hello");
      browser.click("Resume");

      browser.click("Journal");
      client.call("INCR", "visits");
      browser.sees("INCR visits 1");
    }
    assertThat(server.journal().entries()).as("none of the console's own commands").hasSize(3);
  }
}
