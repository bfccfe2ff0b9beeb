package io.miniredis.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.console.Browser.Screen;
import io.miniredis.testkit.TestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/**
 * Every view opens from its URL, fits the screen, and passes axe. With {@code -Dscreenshots=FOLDER}
 * the test also takes the pictures of the documentation: see {@code docs/screenshots}.
 */
class AppearanceTest extends BrowserTestBase {
  private static final String FOLDER = System.getProperty("screenshots");

  /** A view, with a text that shows that it has loaded. */
  private record View(String name, String url, String text) {}

  private static final List<View> VIEWS =
      List.of(
          new View("overview", "overview", "Busiest commands"),
          new View("clients", "overview?tab=clients", "Last command"),
          new View("slow-log", "overview?tab=slow-log", "Command and client"),
          new View("keys", "keys?key=order:7001", "Lisbon"),
          new View("tree", "keys?order=size", "bestsellers"),
          new View("hash", "keys?prefix=product:&key=product:101", "origin"),
          new View("stream", "keys?key=events", "billing"),
          new View("series", "keys?key=metrics:revenue", "Retention"),
          new View("queues", "queues", "thumbnails"),
          new View("queue", "queues?queue=emails&state=dead", "mailbox is full"),
          new View("groups", "queues?queue=thumbnails&tab=groups", "waits for a retry"),
          new View("job", "queues?queue=emails&state=dead&job=1", "Attempts"),
          new View("search", "search?index=products&q=coffee", "Coffee grinder"),
          new View("terminal", "terminal", "Type a command"),
          new View("live", "live?source=journal", "HGETALL"));

  private final ScheduledExecutorService customers = Executors.newSingleThreadScheduledExecutor();

  @AfterEach
  void restoreScreen() {
    customers.shutdownNow();
    if (browser != null) {
      browser.emulate(Screen.LAPTOP, "light");
    }
  }

  @Test
  void everyViewFitsTheScreenAndIsAccessible() throws IOException {
    SampleShop shop = new SampleShop(server);
    try (TestClient client = new TestClient(server.port())) {
      client.call("CLIENT", "SETNAME", "shop");
      shop.serveCustomers(client, 0);
      client.call("EVAL", "local t = os.clock() while os.clock() - t < 0.03 do end", "0");
      if (FOLDER != null) {
        AtomicLong step = new AtomicLong();
        var unused =
            customers.scheduleAtFixedRate(
                () -> shop.serveCustomers(client, (int) step.incrementAndGet()),
                0,
                100,
                TimeUnit.MILLISECONDS);
      }
      if (FOLDER != null) {
        open("overview");
        browser.click("Dismiss"); // the banner of a server without files
      }
      List<Object> findings = new ArrayList<>();
      for (View view : VIEWS) {
        browser.emulate(Screen.LAPTOP, "light");
        open(view.url);
        browser.sees(view.text);
        if (FOLDER != null) {
          photograph(view);
        } else {
          findings.addAll(inspect(view, Screen.LAPTOP, "light"));
          findings.addAll(inspect(view, Screen.PHONE, "dark"));
        }
      }
      assertThat(findings).isEmpty();
    }
  }

  private List<String> inspect(View view, Screen screen, String theme) {
    browser.emulate(screen, theme);
    List<Object> findings = new ArrayList<>(browser.accessibilityViolations());
    if (browser.script("return document.documentElement.scrollWidth > innerWidth").equals(true)) {
      findings.add("the page is wider than the screen");
    }
    return findings.stream()
        .map(finding -> view.name + " on a " + screen + ": " + finding)
        .toList();
  }

  private void photograph(View view) throws IOException {
    if (view.name.equals("terminal")) {
      browser.type(
          "Command",
          "HGETALL product:101",
          Keys.ENTER,
          "ZRANGE bestsellers 0 2 REV WITHSCORES",
          Keys.ENTER,
          "Q.P");
    }
    letRun(
        Set.of("overview", "queue").contains(view.name)
            ? Integer.getInteger("screenshots.millis", 25_000)
            : 1200);
    browser.photograph(view.name);
  }

  /** Charts need time to fill. */
  private void letRun(int millis) {
    browser.script("return new Promise((resolve) => setTimeout(resolve, arguments[0]))", millis);
  }

  @Test
  void aKeyIsFoundAndEditedWithTheKeyboardAlone() {
    given("SET greeting hello");
    open("overview");
    browser.sees("Busiest commands");

    activate("Keys");
    browser.sees("greeting");
    activate("greeting");
    browser.sees("Edit the value");
    activate("Edit the value");
    browser.sees("Save");
    assertThat(browser.accessibilityViolations()).isEmpty();
    browser.press(Keys.END, "!");
    activate("Save");

    browser.sees("hello!");
    browser.until("the focus returns to the button", () -> focused().equals("Edit the value"));
  }

  private void activate(String name) {
    for (int i = 0; i < 30 && !focused().lines().toList().contains(name); i++) {
      browser.press(Keys.TAB);
    }
    assertThat(focused()).contains(name);
    browser.press(Keys.ENTER);
  }

  private String focused() {
    return (String)
        browser.script(
            "return document.activeElement.matches('a, button') ? document.activeElement.innerText : ''");
  }

  @Test
  void emptyViewsSayWhatToDoNext() {
    Map.of(
            "keys",
            "SET greeting hello",
            "queues",
            "Q.PUT emails",
            "search",
            "FT.CREATE products",
            "live?source=subscribe",
            "Enter a channel")
        .forEach((view, advice) -> {
          open(view);
          browser.sees(advice);
        });
  }
}
