package io.miniredis.examples;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SemanticSearchExampleTest {
  @Test
  void questionsFindTipsInOtherWordsAndWithinTheirTopic() throws Exception {
    assertThat(Output.of(new SemanticSearchExample()))
        .startsWith("200 tips are indexed")
        .containsSequence(
            "My faucet leaks (topic: any)", "  A dripping tap usually needs a new washer.")
        .containsSequence(
            "I feel queasy on boats (topic: any)", "  Watch the horizon to ease seasickness.")
        .containsSequence(
            "How do I stay warm? (topic: outdoors)",
            "  An insulated mat keeps a sleeping bag warm from below.")
        .containsSequence(
            "How do I stay warm? (topic: home)", "  Bleed a radiator that stays cold at the top.");
  }
}
