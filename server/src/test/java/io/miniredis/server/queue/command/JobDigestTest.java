package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** IFDEQ changes a job only while it is the one that a client has read. */
class JobDigestTest extends QueueTestBase {
  private static final Pattern DETAILS =
      Pattern.compile("\\[(\\d+) :\\S+ :\\S+ \\S+ \\w{16} :(-?\\d+) :(-?\\d+)]");

  @ParameterizedTest
  @ValueSource(strings = {"Q.CANCEL q a", "Q.RETRY q a", "Q.UPDATE q a DELAY 0"})
  void aLaterJobWithTheSameIdIsSpared(String command) {
    send("Q.PUT q x ID a DELAY 60000");
    String digest = digest("a");
    send("Q.CANCEL q a");
    pass(1);
    send("Q.PUT q x ID a DELAY 60000");

    assertThat(send(command + " IFDEQ " + digest)).isEqualTo(":0");
    assertThat(send("Q.JOB q a")).contains("state delayed");
    assertThat(send(command + " IFDEQ " + digest("a"))).isEqualTo(":1");
    assertThat(send("Q.JOB q a")).doesNotContain("state delayed");
  }

  @ParameterizedTest
  @CsvSource({
    "Q.GET q, :0",
    "Q.UPDATE q a PAYLOAD y, :0",
    "Q.PUT q x ID a REPLACE GROUP other, :0",
    "Q.PUT q x ID a REPLACE HEADER h v, :0",
    "Q.GET q; Q.FAIL q a DELAY 0 ERROR refused, :0",
    "Q.PUT q other, :1",
    "Q.PAUSE q, :1",
    "Q.GET q; Q.FAIL q a RELEASE, :1"
  })
  void onlyAChangeOfTheJobChangesItsDigest(String commands, String cancelled) {
    send("Q.PUT q x ID a");
    String digest = digest("a");
    assertThat(send("Q.PEEK q CURSOR 0 WITHDIGESTS")).contains(digest);

    List.of(commands.split("; ")).forEach(each -> assertThat(send(each)).doesNotStartWith("-"));

    assertThat(send("Q.CANCEL q a IFDEQ " + digest)).isEqualTo(cancelled);
  }

  @Test
  void aRunningJobIsSparedOnceAPutWaitsToReplaceIt() {
    send("Q.PUT q x ID a");
    send("Q.GET q");
    String digest = digest("a");
    send("Q.PROGRESS q a 40");
    assertThat(digest("a")).isEqualTo(digest);
    send("Q.PUT q y ID a REPLACE");

    assertThat(send("Q.CANCEL q a IFDEQ " + digest)).isEqualTo(":0");
  }

  @ParameterizedTest
  @CsvSource({"GROUPDEAD SKIP, q", "GROUPDEAD HOLD, q", "DEADLETTER d, d"})
  void retriesInTheOrderOfTheScanKeepTheOrderOfAGroup(String option, String queue) {
    send("Q.CREATE q " + option.replace("HOLD", "SKIP"));
    send("Q.MPUT q GROUP g VALUES 4 a b c d");
    for (int id = 1; id <= 4; id++) {
      send("Q.GET q");
      send("Q.FAIL q " + id + " DEAD");
    }
    send("Q.ALTER q " + option);
    send("Q.CANCEL " + queue + " 1"); // the next letter becomes the last one in its queue

    DETAILS
        .matcher(send("Q.PEEK " + queue + " CURSOR 0 WITHDIGESTS"))
        .results()
        .map(job -> List.of(job.group(1), job.group(2), job.group(3)))
        .sorted(
            Comparator.comparingLong((List<String> job) -> Long.parseLong(job.get(1)))
                .thenComparingLong(job -> Long.parseLong(job.get(2))))
        .forEach(job -> send("Q.RETRY " + queue + " " + job.get(0)));

    assertThat(send("Q.PEEK q GROUP g")).containsSubsequence("payload b", "payload c", "payload d");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Q.CANCEL q 1 IFDEQ 12",
        "Q.RETRY q ALL IFDEQ 0123456789abcdef",
        "Q.UPDATE q 1 IFDEQ 0123456789abcdef",
        "Q.JOB q 1 DIGEST",
        "Q.JOB q 1 WITHDIGEST WITHDIGEST"
      })
  void refusesBadArguments(String command) {
    send("Q.PUT q x");

    assertThat(send(command)).startsWith("-ERR");
    assertThat(send("Q.LEN q")).isEqualTo(":1");
  }

  private String digest(String id) {
    return send("Q.JOB q " + id + " WITHDIGEST").replaceAll(".* digest (\\w{16}).*", "$1");
  }
}
