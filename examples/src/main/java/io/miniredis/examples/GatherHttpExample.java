package io.miniredis.examples;

import static io.miniredis.async.Async.await;
import static io.miniredis.async.Async.gather;

import io.miniredis.async.Async;
import io.miniredis.async.Awaitable;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** Part 12: gather with HTTP requests, compared with blocking ones. */
final class GatherHttpExample implements Example {
  private static final int REQUESTS = 5;

  @Override
  public void run(PrintStream out, Arguments arguments) throws Exception {
    HttpFetcher httpFetcher = new HttpFetcher();
    try (CountingServer server = new CountingServer(arguments.port(0))) {
      httpFetcher.fetchBlocking(server.page(0));
      Stopwatch blocking = new Stopwatch();
      for (int i = 0; i < REQUESTS; i++) {
        out.println(httpFetcher.fetchBlocking(server.page(100)));
      }
      out.println("blocking, one after the other: " + blocking);

      Stopwatch gathered = new Stopwatch();
      List<String> answers =
          Async.run(() -> {
            List<Awaitable<String>> requests = new ArrayList<>();
            for (int i = 0; i < REQUESTS; i++) {
              requests.add(() -> httpFetcher.fetch(server.page(100)));
            }
            return await(gather(requests));
          });
      answers.stream().sorted().forEach(out::println);
      out.println("gathered: " + gathered);
    }
  }
}
