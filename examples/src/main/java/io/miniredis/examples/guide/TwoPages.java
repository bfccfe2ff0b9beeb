package io.miniredis.examples.guide;

import static io.miniredis.async.Async.await;
import static io.miniredis.async.Async.createTask;
import static io.miniredis.async.Async.gather;
import static io.miniredis.async.Async.sleep;

import io.miniredis.async.Async;
import io.miniredis.async.Task;
import java.time.Duration;
import java.util.List;

/** Two coroutines that wait at the same time: it takes one second, not two. */
public final class TwoPages {
  public static void main(String[] args) {
    List<String> pages =
        Async.run(() -> {
          Task<String> first = createTask(() -> fetch("a")); // runs by itself from here on
          sleep(Duration.ofMillis(100)); // other coroutines run meanwhile
          return await(gather(first, () -> fetch("b")));
        });
    System.out.println(pages);
  }

  private static String fetch(String name) {
    sleep(Duration.ofSeconds(1));
    return "page " + name;
  }
}
