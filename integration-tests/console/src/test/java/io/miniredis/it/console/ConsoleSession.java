package io.miniredis.it.console;

import io.miniredis.server.MiniRedis;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;

/** The requests of one page, without a browser. JSON is written with single quotes. */
final class ConsoleSession {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final String uri;
  private String token = "";

  ConsoleSession(MiniRedis server) {
    uri = server.consoleUri();
  }

  HttpResponse<String> signIn(String json, String... headers) {
    HttpResponse<String> reply = post("sign-in", json, headers);
    token = reply.statusCode() == 200 ? field("token", reply) : "";
    return reply;
  }

  static String field(String name, HttpResponse<String> reply) {
    return reply.body().replaceAll(".*\"" + name + "\":\"([^\"]+)\".*", "$1");
  }

  /** The digest of the only job of a queue. */
  String digestOf(String queue) {
    String jobs = post("job-names", "{'key':'" + queue + "'}").body();
    return jobs.replaceAll("(?s).*\"(\\p{XDigit}{16})\".*", "$1");
  }

  HttpResponse<String> post(String name, String json, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(uri + "api/" + name))
            .timeout(Duration.ofMinutes(1))
            .headers("Content-Type", "application/json", "X-Console-Token", token)
            .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
    try {
      return HTTP.send(
          (headers.length == 0 ? request : request.headers(headers)).build(),
          HttpResponse.BodyHandlers.ofString());
    } catch (IOException | InterruptedException e) {
      throw new AssertionError("api/" + name + " has no response", e);
    }
  }
}
