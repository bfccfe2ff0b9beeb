package io.miniredis.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SharedByKeyTest {
  private static final class Line {
    final Runnable mayBeIdle;
    boolean busy;

    Line(Runnable mayBeIdle) {
      this.mayBeIdle = mayBeIdle;
    }

    Line start() {
      busy = true;
      return this;
    }

    void finish() {
      busy = false;
      mayBeIdle.run();
    }
  }

  private final SharedByKey<String, Line> lines =
      new SharedByKey<>((key, mayBeIdle) -> new Line(mayBeIdle), line -> !line.busy);

  @Test
  void anObjectIsSharedUntilItIsIdle() {
    Line first = lines.use("q", Line::start);
    assertThat(lines.use("q", Line::start)).isSameAs(first);

    first.finish();

    assertThat(lines.isEmpty()).isTrue();
  }

  @Test
  void anObjectThatBecomesIdleJustBeforeACallerUsesItStaysTheOnlyOne() {
    Line first = lines.use("q", Line::start);

    lines.use(
        "q",
        line -> {
          first.finish();
          return line.start();
        });

    assertThat(lines.use("q", Line::start)).isSameAs(first);
  }

  @Test
  void anObjectThatIsIdleWhenItsCallerLeavesIsDropped() {
    lines.use("q", line -> line);
    assertThat(lines.isEmpty()).isTrue();
  }
}
