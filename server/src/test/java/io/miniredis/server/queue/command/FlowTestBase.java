package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import io.miniredis.server.engine.changelog.ChangeLogTestBase;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Base class for tests of flows, on one thread. A replay of each test must restore the same data.
 */
abstract class FlowTestBase extends ChangeLogTestBase {
  private static final Pattern JOB = Pattern.compile("\\[(\\w+) (\\S+) (\\S+) :\\d+ :(\\d+)]");

  String lastDelivery = "0";

  /** Sends a command, in which # stands for the option DELIVERY of the job that was taken last. */
  String send(String command) {
    String reply = client.send(command.replace("#", "DELIVERY " + lastDelivery));
    if (command.startsWith("Q.GET")) {
      JOB.matcher(reply).results().forEach(job -> lastDelivery = job.group(4));
    }
    return reply;
  }

  /** Runs commands that must succeed, and "pass" with milliseconds. */
  void run(String commands) {
    for (String command : commands.split("; ", -1)) {
      if (command.startsWith("pass ")) {
        pass(Long.parseLong(command.substring("pass ".length())));
      } else {
        assertThat(send(command))
            .as(command)
            .doesNotStartWith("-")
            .isNotEqualTo(LocalEngine.Client.WAITS);
      }
    }
  }

  void pass(long millis) {
    local.advance(Duration.ofMillis(millis));
  }

  /** Replaces a queue by what its saved form loads as. */
  void reload(String key) {
    String script =
        "return redis.call('RESTORE', KEYS[1], 0, redis.call('DUMP', KEYS[1]), 'REPLACE')";
    assertThat(client.sendWords("EVAL", script, "1", key)).isEqualTo("+OK");
  }

  /** Takes the jobs of a queue one by one, and returns their payloads. */
  String drain(String key) {
    List<String> payloads = new ArrayList<>();
    for (Matcher job; (job = JOB.matcher(send("Q.GET " + key + " NOWAIT"))).find(); ) {
      payloads.add(job.group(3));
      run("Q.DONE " + key + " " + job.group(2));
    }
    return String.join(" ", payloads);
  }
}
