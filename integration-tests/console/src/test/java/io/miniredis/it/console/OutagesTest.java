package io.miniredis.it.console;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TcpProxy;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** Old data is not shown as current, and a write without a reply is not repeated. */
class OutagesTest extends BrowserTestBase {
  private int consolePort() {
    return URI.create(server.consoleUri()).getPort();
  }

  private void open(TcpProxy proxy, String view) {
    browser.open("http://127.0.0.1:" + proxy.port() + "/#/" + view);
  }

  @Test
  void aHungServerGetsItsBannerEndsWritesAndSparesBlockingCommands() {
    given("RPUSH k a");
    String terminal = browser.tab();
    try (TcpProxy proxy = new TcpProxy(consolePort())) {
      open(proxy, "terminal");
      browser.sees(server.port() + ">");
      browser.type("Command", "BLPOP fruit 0", Keys.ENTER);
      browser.until(
          "its request has ended",
          () ->
              browser.script(
                      "return performance.getEntriesByType('resource').find((e) => e.name.endsWith('/type')) && true")
                  != null);
      browser.openTab("http://127.0.0.1:" + proxy.port() + "/#/keys?key=k");
      browser.click("Add");
      browser.type("Element", "b");

      proxy.hold();
      browser.click("Add");
      browser.confirm("Back");

      browser.sees("The server is not responding", "Your last change got no reply Outcome unknown");
      browser.photograph("hung");
      browser.click("Delete");
      browser.click("Delete");
      browser.sees("nothing was sent");
      given("SET fresh x");
      proxy.resume();
      browser.sees("db0 · 2 keys");
      browser.seesNo("Retrying");
      assertThat(server.execute("LLEN", "k").number()).isBetween(1L, 2L);

      browser.closeTabsBut(terminal);
      given("RPUSH fruit apple");
      browser.sees("\"apple\"");
      browser.leave();
    } finally {
      browser.closeTabsBut(terminal);
    }
  }

  @Test
  void aWriteThatTheBrowserResendsRunsOnce() {
    expectFailedRequests("503|ERR_");
    given("RPUSH k a");
    AtomicBoolean hasDropped = new AtomicBoolean();
    TcpProxy.Relay dropsFirstReply =
        (client, console) -> {
          AtomicBoolean drops = new AtomicBoolean();
          return new TcpProxy.Directions(
              () ->
                  copy(
                      client,
                      console,
                      request -> {
                        if (request.contains("\"RPUSHX\",\"k\",\"b\"")
                            && !hasDropped.getAndSet(true)) {
                          drops.set(true);
                        }
                        return true;
                      }),
              () -> copy(console, client, reply -> !drops.get()));
        };
    try (TcpProxy proxy = new TcpProxy(FreePorts.next(), consolePort(), dropsFirstReply)) {
      open(proxy, "keys?key=k");
      browser.click("Add");
      browser.type("Element", "b");

      browser.click("Add");

      browser.sees("Outcome unknown", "2 elements");
      assertThat(server.execute("LRANGE", "k", "0", "-1").texts()).containsExactly("a", "b");
      browser.leave();
    }
  }

  private static void copy(Socket from, Socket to, Predicate<String> goesOn) throws IOException {
    byte[] bytes = new byte[8192];
    for (int length = from.getInputStream().read(bytes);
        length >= 0 && goesOn.test(new String(bytes, 0, length, ISO_8859_1));
        length = from.getInputStream().read(bytes)) {
      to.getOutputStream().write(bytes, 0, length);
    }
  }

  @Test
  void pollingRecoversFromMaxclients() {
    expectFailedRequests("422|503");
    open("overview");
    browser.sees("Keys 0");
    try (TestClient admin = new TestClient(server.port())) {
      admin.call("CONFIG", "SET", "maxclients", "1");
      browser.sees("Out of date");
      browser.photograph("stale");
      admin.pipeline("MSET a 1 b 2", "CONFIG SET maxclients 100");
    }

    browser.sees("Keys 2");
    browser.seesNo("Out of date");
  }
}
