package io.miniredis.it.fuzzers;

import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.TestClient;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Requests to the console. An input is the request line and further headers, a line with {@code
 * --}, and the body. The target adds the headers of a user who has signed in.
 */
final class ConsoleTarget extends ServerTarget {

  private static final String DATA =
      """
      MSET a:1 x a:2 y b z
      HSET hash name anna
      Q.MPUT jobs VALUES 2 a b
      FT.CREATE people SCHEMA name TEXT
      """;

  /** These responses have no end. */
  private static final Pattern STREAM =
      Pattern.compile("(?s).*api/(monitor|subscribe|terminal|journal).*");

  private static final int SIGN_IN_ATTEMPTS = 10;

  private final int port;
  private String token = "";

  ConsoleTarget() {
    super(
        MiniRedis.builder()
            .console()
            .journal()
            .config(
                "user web on nopass ~* &* +@all -@admin -@blocking -@scripting"
                    + " +monitor +slowlog +client|list +ft._list"));
    port = URI.create(server.consoleUri()).getPort();
    require(DATA);
    server.setBaseline(server.snapshot());
  }

  @Override
  List<String> seeds() {
    return paragraphs("console.txt");
  }

  @Override
  void run(String input) {
    if (token.isEmpty()) {
      token = signIn();
    }
    String response = request(input);
    if (response.startsWith("HTTP/1.1 401")) {
      token = "";
    } else if (response.startsWith("HTTP/1.1 200")) {
      server.reset();
    }
  }

  /** The console ends a stranger's request that is slow, as it may be on a loaded machine. */
  private String signIn() {
    String reply = "";
    for (int i = 0; i < SIGN_IN_ATTEMPTS && !reply.contains("token"); i++) {
      reply = request("POST /api/sign-in HTTP/1.1\n--\n{\"user\":\"web\",\"password\":\"\"}");
      if (reply.startsWith("HTTP/1.1 429")) {
        return ""; // the inputs have guessed passwords
      }
    }
    if (!reply.contains("token")) {
      throw new Finding("the user cannot sign in: " + reply);
    }
    return reply.replaceAll("(?s).*\"token\":\"([^\"]+).*", "$1");
  }

  private String request(String input) {
    String[] parts = input.split("\n--\n", 2);
    String body = parts.length > 1 ? parts[1] : "";
    TestClient socket = new TestClient(port).timeout(Duration.ZERO);
    try {
      socket.writeRaw(
          parts[0].replace("\n", "\r\n")
              + "\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json"
              + ("\r\nX-Console-Token: " + token)
              + ("\r\nContent-Length: " + body.length() + "\r\n\r\n" + body));
      socket.endOutput();
      return STREAM.matcher(parts[0]).matches() ? socket.readRaw(12) : socket.readToEnd();
    } catch (UncheckedIOException closedByServer) {
      return "";
    } finally {
      socket.reset(); // leaves no port in TIME_WAIT
    }
  }
}
