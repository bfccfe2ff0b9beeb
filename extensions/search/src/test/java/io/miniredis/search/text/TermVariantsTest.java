package io.miniredis.search.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.config.Config;
import org.junit.jupiter.api.Test;

class TermVariantsTest {
  private final TermVariants variants = new TermVariants(new Config());

  @Test
  void theCacheOfStemsDistinguishesLanguagesAndWordsWithTheSameHash() {
    variants.cacheStems(true);

    assertThat(variants.stem("kindern", Language.GERMAN)).isEqualTo("kind");
    assertThat(variants.stem("kindern", Language.ENGLISH)).isEqualTo("kindern");
    assertThat("an".hashCode()).isEqualTo("c0".hashCode());
    assertThat(variants.stem("an", Language.ENGLISH)).isEqualTo("an");
    assertThat(variants.stem("c0", Language.ENGLISH)).isEqualTo("c0");
  }

  @Test
  void theCacheOfStemsIsCountedBoundedAndFreed() {
    variants.cacheStems(true);
    for (int i = 0; i < 20_000; i++) {
      variants.stem("word" + i, Language.ENGLISH);
    }
    assertThat(variants.stemCacheBytes() >> 10).isBetween(300L, 720L);

    variants.cacheStems(false);

    assertThat(variants.stemCacheBytes()).isZero();
  }
}
