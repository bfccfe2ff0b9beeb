package io.miniredis.server.cluster.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.persistence.digest.DataDigest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each member is a letter for its digest, or {@code -} if it has none. The first one leads. */
class VerdictTest {
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          a,     EQUAL,      true,  ''
          aaa,   EQUAL,      true,  ''
          aa-,   INCOMPLETE, true,  ''
          a--,   INCOMPLETE, false, ''
          -ab,   INCOMPLETE, false, ''
          aab,   DIFFERENT,  true,  2
          abb,   DIFFERENT,  false, ''
          abc,   DIFFERENT,  false, ''
          ab-,   DIFFERENT,  false, ''
          ab,    DIFFERENT,  false, ''
          aabb,  DIFFERENT,  false, ''
          aaab,  DIFFERENT,  true,  3
          abaca, DIFFERENT,  true,  13
          aaab-, DIFFERENT,  true,  3
          aab--, DIFFERENT,  false, ''
          aabbb, DIFFERENT,  false, ''
          """)
  void onlyTheLeaderTogetherWithAMajorityOverrulesAFollower(
      String members, Verdict.Outcome outcome, boolean isLeaderConfirmed, String diverged) {
    Verdict verdict = verdict(members);

    assertThat(verdict.outcome()).isEqualTo(outcome);
    assertThat(verdict.isLeaderConfirmed()).isEqualTo(isLeaderConfirmed);
    assertThat(
            verdict.diverged().stream()
                .map(node -> "" + (node.port() - 7000))
                .collect(Collectors.joining()))
        .isEqualTo(diverged);
  }

  @ParameterizedTest
  @CsvSource({
    "aab, false, false, false, 2",
    "abb, false, false, true, ''",
    "ab-, false, false, true, ''",
    "aab, true, false, true, ''",
    "aa-, true, false, true, ''",
    "-aa, true, false, true, ''",
    "aaa, true, false, false, ''",
    "abb, false, true, true, 1",
    "aab, true, true, true, 2"
  })
  void aDisputeLastsUntilAllAreEqualAndOnlyTheOperatorOverwritesMeanwhile(
      String members, boolean wasDisputed, boolean isChosen, boolean isDisputed, String diverged) {
    Verdict verdict = verdict(members, wasDisputed, isChosen);

    assertThat(verdict.isDisputed()).isEqualTo(isDisputed);
    assertThat(verdict.isLeaderConfirmed()).isEqualTo(isChosen || !isDisputed);
    assertThat(verdict.diverged())
        .isEqualTo(diverged.isEmpty() ? List.of() : List.of(node(Integer.parseInt(diverged))));
  }

  @Test
  void theDetailsSayWhoDiffersInWhatAndWhatFollows() {
    assertThat(verdict("ab-").details())
        .startsWith(
            "the leader host:7000 has 0000000000000062; host:7001 has 0000000000000063 (differs in"
                + " hash); host:7002 is away. No majority agrees with the leader, so nothing is"
                + " overwritten");
    assertThat(verdict("aab").details()).endsWith("the others are repaired from its data");
  }

  private static Verdict verdict(String members) {
    return verdict(members, false, false);
  }

  private static Verdict verdict(String members, boolean wasDisputed, boolean isChosen) {
    Map<NodeAddress, DataDigest> digests = new LinkedHashMap<>();
    Map<NodeAddress, String> missing = new LinkedHashMap<>();
    for (int i = 0; i < members.length(); i++) {
      long letter = members.charAt(i);
      if (letter == '-') {
        missing.put(node(i), "is away");
      } else {
        digests.put(node(i), new DataDigest(Map.of("string", 1L, "hash", letter)));
      }
    }
    return Verdict.of(node(0), digests, missing, wasDisputed, isChosen);
  }

  private static NodeAddress node(int index) {
    return new NodeAddress("host", 7000 + index, 17_000 + index);
  }
}
