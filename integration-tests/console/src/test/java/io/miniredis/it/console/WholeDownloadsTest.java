package io.miniredis.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.TestClient;
import java.net.URI;
import org.junit.jupiter.api.Test;

/** A download is the whole value, or an error. */
class WholeDownloadsTest extends BrowserTestBase {
  @Test
  void aScanOfAKeyThatIsReplacedMeanwhileDoesNotComplete() {
    // Far more than the sockets buffer, so the scan waits for its reader.
    server.execute(
        "EVAL", "for i = 1, 4000 do redis.call('HSET', 'k', i, string.rep('\\1', 1500)) end", "0");
    String token = ConsoleSession.field("token", new ConsoleSession(server).signIn("{}"));
    String json = "{\"command\":[\"HSCAN\",\"k\"]}";
    try (TestClient page =
        new TestClient("127.0.0.1", URI.create(server.consoleUri()).getPort(), 4096)) {
      page.writeRaw(
          "POST /api/download HTTP/1.0\r\nHost: localhost\r\nContent-Type: application/json\r\n"
              + ("X-Console-Token: " + token + "\r\nContent-Length: " + json.length())
              + ("\r\n\r\n" + json));
      page.readRaw(10_000);

      given("DEL k", "HSET k other value");

      String rest = page.readToEnd();
      assertThat(rest.substring(rest.length() - 200))
          .contains("has changed during the download")
          .doesNotContain("complete");
    }
  }

  @Test
  void oneCommandReadsTheValueWhereAScanCannotBeConfirmed() {
    given("HSET h f v", "SADD s m", "ZADD z 1.5 m");
    given("ACL SETUSER clerk on >pw ~* +@read", "CONFIG SET requirepass admin");
    open("keys?key=h");
    signIn("clerk", "pw");

    assertThat(browser.download("Download")).isEqualTo("[\n[\"f\",\"v\"]\n]\n");
    open("keys?key=s");
    browser.sees("1 member");
    assertThat(browser.download("Download")).isEqualTo("[\n\"m\"\n]\n");
    open("keys?key=z");
    browser.sees("1.5");
    assertThat(browser.download("Download")).isEqualTo("[\n[\"m\",\"1.5\"]\n]\n");
  }
}
