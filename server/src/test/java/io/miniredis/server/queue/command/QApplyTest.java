package io.miniredis.server.queue.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.queue.value.QueueOperation;
import io.miniredis.server.queue.value.QueueOperations;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Invalid input to Q.APPLY. {@code QueueChangeLogTest} replays what the commands write. */
class QApplyTest extends QueueTestBase {
  @BeforeEach
  void leaseTwoOfFourJobs() {
    send("Q.MPUT q VALUES 4 a b c d");
    send("Q.GET q COUNT 2");
    send("Q.REPEAT q 1 EVERY 1000 p");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          NOTHING 1             | Q.APPLY has no operation NOTHING
          EXTEND 1              | wrong number of arguments for Q.APPLY key EXTEND id until
          CANCEL 1 2            | Q.APPLY has no operation 2
          CANCEL 1 CANCEL       | wrong number of arguments for Q.APPLY key CANCEL id
          DONEAT 5              | wrong number of arguments for Q.APPLY key DONEAT at id [id ...]
          EXTEND 1 soon         | Q.APPLY EXTEND: until must be an integer
          PROGRESS 1 101 text   | Q.APPLY PROGRESS: percent must be from 0 to 100
          DIE 1 BOREDOM         | Q.APPLY DIE: cause must be one of [FAIL, EXPIRE]
          DONE 1 3              | Q.APPLY DONE: there is no leased job 3
          DONE 1 2 1            | Q.APPLY DONE: id 1 is repeated
          TAKEBY c 5 0 3 1      | Q.APPLY TAKEBY: there is no ready job 1
          RESCHEDULE 1 0 0      | Q.APPLY RESCHEDULE: there is no ready or delayed job 1
          ATTRIBUTE 3 EXPIRY x  | Q.APPLY ATTRIBUTE: value is invalid for EXPIRY
          SKIP nightly 1        | Q.APPLY SKIP: there is no repeating job nightly
          """)
  void anErrorNamesTheArgumentAndChangesNothing(String operation, String error) {
    String before = send("DUMP q");
    assertThat(send("Q.APPLY q " + operation)).isEqualTo("-ERR " + error);
    assertThat(send("DUMP q")).isEqualTo(before);
  }

  @Test
  void anOperationThatOmitsNoArgumentMayBeFollowedByAnother() {
    assertThat(send("Q.APPLY q CANCEL 3 CANCEL 4 DONE 1 2")).isEqualTo("+OK");
    assertThat(send("Q.JOIN q")).isEqualTo("+OK");
  }

  @Test
  void everyOperationReadsAllOfItsArgumentsBeforeItChangesTheQueue() {
    List<String> words = List.of("0", "1", "1", "3", "-1", "x", "", "FAIL", "GROUP", "DONE");
    Random random = new Random(Long.getLong("seed", 1));
    for (QueueOperation operation : QueueOperations.all()) {
      int arguments = operation.usage.replace(" ...", "").split(" ", -1).length - 1;
      for (int round = 0; round < 20; round++) {
        List<String> command = new ArrayList<>(List.of("Q.APPLY", "copy", operation.name));
        random.ints(arguments, 0, words.size()).forEach(i -> command.add(words.get(i)));
        List<String> before = client.pipeline("COPY q copy REPLACE", "Q.INFO copy");
        String reply = client.send(command.toArray(String[]::new));
        if (!reply.equals("+OK")) {
          assertThat(reply).as("%s", command).startsWith("-ERR Q.APPLY " + operation.name + ": ");
          assertThat(send("Q.INFO copy")).as("%s", command).isEqualTo(before.get(1));
        }
      }
    }
  }
}
