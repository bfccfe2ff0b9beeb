package io.miniredis.search.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchTestBase;
import io.miniredis.search.index.TermDictionary;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FtSuggestionsTest extends SearchTestBase {
  @BeforeEach
  void addCities() {
    given("FT.SUGADD s Bern 1 PAYLOAD ch", "FT.SUGADD s Berlin 4", "FT.SUGADD s Zürich 1");
  }

  @Test
  void completesAPrefixInAnyCaseWithTheBestFirst() {
    assertThat(send("FT.SUGGET s ber WITHPAYLOADS")).isEqualTo("[Berlin nil Bern ch]");
    assertThat(send("FT.SUGGET s ber MAX 1 WITHSCORES")).isEqualTo("[Berlin 2]");
    assertThat(send("FT.SUGGET s Bern WITHSCORES")).isEqualTo("[Bern 2147483648]");
    assertThat(send("FT.SUGGET absent ber")).isEqualTo("[]");
  }

  @ParameterizedTest
  @CsvSource({"zuri,[Zürich]", "zric,[Zürich]", "züüri,[Zürich]", "zürichs,[Zürich]", "zueri,[]"})
  void fuzzyAllowsOneTypo(String prefix, String found) {
    assertThat(send("FT.SUGGET s " + prefix + " FUZZY")).isEqualTo(found);
    assertThat(send("FT.SUGGET s " + prefix)).isEqualTo("[]");
  }

  @Test
  void fuzzyFindsEachSuggestionOnceWhoseStartIsWithinOneEdit() {
    List<String> letters = List.of("", "a", "b", "\uD83D\uDE00");
    List<String> words = letters;
    for (int length = 1; length < 4; length++) {
      words =
          words.stream().flatMap(word -> letters.stream().map(word::concat)).distinct().toList();
    }
    List<String> all = words.subList(1, words.size());
    all.forEach(word -> send("FT.SUGADD", "all", word, "1"));

    for (String prefix : all) {
      Stream<String> near =
          all.stream()
              .filter(word ->
                  IntStream.rangeClosed(0, word.codePointCount(0, word.length()))
                      .mapToObj(length -> word.substring(0, word.offsetByCodePoints(0, length)))
                      .anyMatch(start -> TermDictionary.isWithin(start, prefix, 1)));
      String found = send("FT.SUGGET", "all", prefix, "FUZZY", "MAX", "1000");
      assertThat(found.replaceAll("[\\[\\]]", "").split(" "))
          .as(prefix)
          .containsExactlyInAnyOrderElementsOf(near.toList());
    }
  }

  @Test
  void incrAddsToTheScoreAndKeepsThePayload() {
    assertThat(send("FT.SUGADD s Bern 9 INCR")).isEqualTo(":3");
    assertThat(send("FT.SUGGET s b MAX 1 WITHSCORES WITHPAYLOADS")).isEqualTo("[Bern 5 ch]");

    given("FT.SUGADD s Bern inf");
    assertThat(send("FT.SUGADD s Bern -inf INCR")).isEqualTo("-ERR invalid score");
  }

  @Test
  void theKeyGoesWithItsLastSuggestionAndACopyStays() {
    given("COPY s copy", "FT.SUGDEL s Bern", "FT.SUGDEL s Berlin");

    assertThat(send("FT.SUGDEL s zürich")).isEqualTo(":0");
    assertThat(send("FT.SUGDEL s Zürich")).isEqualTo(":1");
    assertThat(send("EXISTS s")).isEqualTo(":0");
    assertThat(send("FT.SUGLEN copy")).isEqualTo(":3");
  }

  @Test
  void aChangeFailsAWatchingTransaction() {
    given("WATCH s", "FT.SUGADD s Bonn 1", "MULTI");

    assertThat(send("EXEC")).isEqualTo("nil");
  }

  @Test
  void suggestionsSurviveARestart() {
    given("SAVE");
    restart();

    assertThat(send("TYPE s")).isEqualTo("+trietype0");
    assertThat(send("FT.SUGGET s ber WITHPAYLOADS")).isEqualTo("[Berlin nil Bern ch]");
  }
}
