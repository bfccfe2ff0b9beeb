package io.miniredis.it.fuzzers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.it.fuzzers.PermissionsTarget.User;
import io.miniredis.server.Reply;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A fuzzer that finds nothing proves something only if its inputs arrive, and its checks fire. */
class TargetsTest {

  @Test
  void everyCommandInTheSeedsOfTheQueueSucceeds() throws IOException {
    try (CommandsTarget target = new CommandsTarget()) {
      for (String seed : Target.paragraphs("queues.txt")) {
        target.server.reset();
        target.server.clock().freeze();
        assertThat(Scenario.play(target, ServerTarget.commands(seed)))
            .as(seed)
            .noneMatch(reply -> reply.matches("(?s)(.*[\\[ ])?-[A-Z]{3}.*"));
      }
    }
  }

  @Test
  void theSeedsAndTheUsesOfAQueueHaveAllItsCommands() throws IOException {
    try (CommandsTarget target = new CommandsTarget()) {
      List<String> all =
          target.server.execute("COMMAND", "LIST", "FILTERBY", "ACLCAT", "queue").list().stream()
              .map(Reply::text)
              .map(name -> name.toUpperCase(Locale.ROOT))
              .toList();
      Random random = new Random(1);
      assertThat(all).contains("Q.GATHER");
      assertThat(String.join(" ", Target.paragraphs("queues.txt")).split("\\s")).containsAll(all);
      assertThat(
              IntStream.range(0, 100)
                  .boxed()
                  .flatMap(i -> Uses.of("k", "queue", random).stream())
                  .map(words -> words.get(0)))
          .containsAll(all);
    }
  }

  @Test
  void anotherClientStaysBlockedUntilTheFirstServesIt() throws IOException {
    try (CommandsTarget target = new CommandsTarget()) {
      assertThat(Scenario.play(target, ServerTarget.commands("c2: BLPOP l 0\nRPUSH l a b\nLLEN l")))
          .containsSequence(":2", ":1");
    }
  }

  @Test
  void linkedQueuesAreRestoredTogetherOrReplayed() throws IOException {
    try (DataTarget target = new DataTarget()) {
      for (String seed : target.seeds().subList(0, 2)) {
        assertThat(target.load(seed)).isTrue();
        assertThat(target.require("Q.DONE a:c 2\nQ.STEPS a:p 1 s 0 2\nQ.LEN a:p"))
            .containsSequence("[[1 done pdf a:c] [2 done nil a:c]]", ":1");
      }
    }
  }

  /** A user with more rights than it should have stands for a check that the server lacks. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          tenant | %W~x:*        | SET a:new 1                                           | x:new
          tenant | ~r:*          | HSET a:hash name other                                | r:hash
          tenant | ~x:*          | Q.CANCEL a:queue 1                                    | x:queue
          tenant | ~x:*          | PEXPIRE a:list 1000000000                             | x:list
          tenant | ~x:*          | COPY a:set a:new DB 1                                 | x:new
          tenant | ~x:*          | EVAL "redis.call('DEL','a:set')" 0                    | x:set
          tenant | ~x:*          | FT.CREATE t TEMPORARY 9 PREFIX 1 x: SCHEMA name TEXT  | x:hash
          tenant | %R~x:*        | GET a:string                                          | was read
          reader | +append       | APPEND a:string x                                     | :string
          reader | +sort         | SORT a:list ALPHA STORE a:new                         | :new
          """)
  void anEffectBeyondTheRightsOfAUserIsAFinding(
      String role, String extraRule, String input, String finding) throws IOException {
    User user = role.equals("tenant") ? PermissionsTarget.TENANT : PermissionsTarget.READER;
    User tooMighty = new User(user.rules() + " " + extraRule, user.mayChange(), user.mayReadAll());
    try (PermissionsTarget target = new PermissionsTarget()) {
      target.runAs(user, input);
      assertThatThrownBy(() -> target.runAs(tooMighty, input))
          .isInstanceOf(Finding.class)
          .hasMessageContaining(finding);
    }
  }
}
