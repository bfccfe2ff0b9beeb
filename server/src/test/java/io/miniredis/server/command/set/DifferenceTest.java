package io.miniredis.server.command.set;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Both algorithms of SDIFF and ZDIFF, on every encoding, against Java's sets. */
class DifferenceTest {
  private final LocalEngine local = new LocalEngine();
  private final LocalEngine.Client client = local.client();
  private final Random random = new Random(1);

  @AfterEach
  void close() {
    local.close();
  }

  @ParameterizedTest
  @CsvSource({"100, '', 1", "100, '', 30", "100, m, 1", "100, m, 30", "900, m, 1", "900, m, 200"})
  void theResultHasTheMembersThatOnlyTheFirstSetHas(int size, String prefix, int sets) {
    Set<String> expected = new TreeSet<>();
    for (int i = 0; i < size; i++) {
      expected.add(prefix + i);
      client.send("SADD set " + prefix + i);
      client.send("ZADD sorted " + random.nextInt(9) + " " + prefix + i);
    }
    StringBuilder others = new StringBuilder();
    for (int set = 0; set < sets; set++) {
      others.append(" other").append(set);
      for (int i = 0; i < 3; i++) {
        String member = prefix + random.nextInt(2 * size);
        expected.remove(member);
        client.send("SADD other" + set + " " + member);
      }
    }

    for (String command :
        Set.of("SDIFF set", "ZDIFF " + (sets + 1) + " set", "ZDIFF " + (sets + 1) + " sorted")) {
      assertThat(client.send(command + others).replaceAll("[\\[\\]]", "").split(" ", -1))
          .as(command)
          .containsExactlyInAnyOrderElementsOf(expected);
    }
  }
}
