package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.spec.StableErrors;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Released clients match on these texts, so a failure here needs a fix in the server. */
class StableErrorsTest extends QueueTestBase {
  @Test
  void theReferenceListsExactlyTheConstants() throws Exception {
    String page = Files.readString(Path.of("../docs/reference/stability.md"));
    String table = page.split("## Stable error texts", 2)[1].split("## ", 2)[0];
    List<String> constants = new ArrayList<>();
    for (Field field : StableErrors.class.getFields()) {
      constants.add(field.get(null).toString().strip());
    }

    assertThat(table.lines().filter(row -> row.startsWith("| `")).map(row -> row.split("`", 3)[1]))
        .containsExactlyInAnyOrderElementsOf(constants);
  }

  @Test
  void theLimitsOfAJobGroup() {
    send("Q.CREATE q GROUPSIZE 1");
    send("Q.PUT q a GROUP g");

    assertThat(send("Q.PUT q b GROUP g NOWAIT")).isEqualTo("-QUEUEFULL the group is full");
    assertThat(send("Q.MPUT q GROUP h NOWAIT VALUES 2 a b"))
        .isEqualTo("-BATCHTOOLARGE the batch is larger than the queue's GROUPSIZE");
  }

  @Test
  void aValueForAJobThatIsAboutToBeReplaced() {
    send("Q.PUT q old ID j");
    send("Q.GET q");
    send("Q.PUT q new ID j REPLACE");

    assertThat(send("Q.SEND q j answer yes"))
        .isEqualTo("-TRYAGAIN a put replaces the job when its running delivery ends");
  }

  @Test
  void lostLeasesAreNamed() {
    send("Q.MPUT q VALUES 3 a b c");
    send("Q.GET q");

    assertThat(send("Q.DONE q 1 2 3")).isEqualTo("-NOTLEASED there is no such lease: 2 3");
  }

  @Test
  void aJobThatDiesOfAnExpiredLease() {
    send("Q.CREATE q LEASE 1000 MAXDELIVERIES 1");
    send("Q.PUT q a");
    send("Q.GET q");
    pass(1001);

    assertThat(send("Q.RESULT q 1 NOWAIT")).isEqualTo("-JOBDEAD the job is dead: lease expired");
  }

  @Test
  void aJobThatDiesAtItsTimeLimit() {
    send("Q.CREATE q LEASE 1000 TIMELIMIT 1500 MAXDELIVERIES 1");
    send("Q.PUT q a");
    send("Q.GET q");
    pass(900);
    send("Q.EXTEND q 1 1000");
    pass(1000);

    assertThat(send("Q.RESULT q 1 NOWAIT"))
        .isEqualTo("-JOBDEAD the job is dead: time limit exceeded");
  }

  /** These errors need a failover. The simulations of a group check when they are sent. */
  @Test
  void everyErrorWithAnUnknownOutcomeEndsWithTheConstant() throws Exception {
    assertThat(StableErrors.OUTCOME_UNKNOWN).isEqualTo("the outcome is unknown");
    try (Stream<Path> files = Files.walk(Path.of("src/main/java/io/miniredis/server/cluster"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file))
            .as("%s", file)
            .doesNotContainPattern("\"[^\"\n]*outcome is unknown|OUTCOME_UNKNOWN\\s*\\+");
      }
    }
  }
}
