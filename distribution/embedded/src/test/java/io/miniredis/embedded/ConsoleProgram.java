package io.miniredis.embedded;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.settings.ConfigException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;

/** Starts a server with a console, and prints the replies to some requests of the page. */
final class ConsoleProgram {
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private ConsoleProgram() {}

  public static void main(String[] args) throws Exception {
    try (MiniRedis server = MiniRedis.builder().console().start()) {
      server.execute("SET", "cart:1", "apples");
      String uri = server.consoleUri();
      for (String file : List.of("app.js", "lib/preact.js", "lib/uplot.js")) {
        System.out.println(
            file
                + " "
                + send(HttpRequest.newBuilder(URI.create(uri + "static/" + file))).statusCode());
      }
      String token = post(uri + "api/sign-in", "").replaceAll(".*\"token\":\"([^\"]+)\".*", "$1");
      System.out.println(post(uri + "api/keys", token));
    } catch (ConfigException e) {
      System.out.println(e.getMessage());
    }
  }

  private static String post(String uri, String token) throws Exception {
    return send(HttpRequest.newBuilder(URI.create(uri))
            .headers("Content-Type", "application/json", "X-Console-Token", token)
            .POST(HttpRequest.BodyPublishers.ofString("{}")))
        .body();
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
