package io.miniredis.examples;

import static io.miniredis.async.Async.sleep;
import static io.miniredis.async.Async.with;

import io.miniredis.async.Async;
import io.miniredis.async.AsyncGenerator;
import java.io.PrintStream;

/** Part 9: async generators, which run on demand, and can receive values. */
final class AsyncGeneratorExample implements Example {
  private static AsyncGenerator<Long> fibonacci(PrintStream out) {
    return AsyncGenerator.of(numbers -> {
      out.println("generator begins");
      try {
        for (long a = 0, b = 1; ; b += a, a = b - a) {
          sleep(0.005);
          numbers.yield(a);
        }
      } finally {
        out.println("generator is closed");
      }
    });
  }

  /** Yields the sum of the numbers that it has received: {@code yield} returns what was sent. */
  private static AsyncGenerator<Integer> runningTotal() {
    return AsyncGenerator.of(totals -> {
      int total = 0;
      while (totals.yield(total) instanceof Integer received) {
        total += received;
      }
    });
  }

  @Override
  public void run(PrintStream out, Arguments arguments) {
    Async.run(() -> {
      AsyncGenerator<Long> numbers = fibonacci(out);
      out.println("made, and nothing of it ran");
      with(
          numbers,
          generator -> {
            for (long number : generator) {
              out.println(number);
              if (number > 10) {
                break;
              }
            }
          });
      with(
          runningTotal(),
          totals -> {
            totals.anext(); // runs it to its first yield, where it can receive a value
            out.println("sent 5, total " + totals.asend(5));
            out.println("sent 7, total " + totals.asend(7));
          });
    });
  }
}
