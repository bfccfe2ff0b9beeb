package io.miniredis.search.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchTestBase;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueryExpanderTest extends SearchTestBase {
  @ParameterizedTest
  @CsvSource({"计算机, a c", "pc, a c", "苹果*, b", "*手机, b", "*果手*, b", "贵ip*, b", "果苹*, ''"})
  void chineseSynonymsAndPatternsAreSplitLikeDocuments(String query, String keys) {
    given("FT.CREATE idx LANGUAGE chinese SCHEMA t TEXT", "FT.SYNUPDATE idx g 电脑 计算机 pc");
    given("HSET a t 我的电脑很好", "HSET b t 苹果手机很贵iphone", "HSET c t pc");
    assertThat(found(query)).isEqualTo(keys);
  }

  @ParameterizedTest
  @CsvSource({"電腦, s t", "电脑, s t", "腦, s t", "\"電腦\", s t", "電腦*, s t", "計算機, s t", "電話, ''"})
  void traditionalAndSimplifiedChineseFindEachOther(String query, String keys) {
    given("FT.CREATE idx LANGUAGE chinese SCHEMA t TEXT", "FT.SYNUPDATE idx g 电脑 计算机");
    given("HSET s t 我的电脑很好", "HSET t t 我的電腦很好");
    assertThat(found(query)).isEqualTo(keys);
  }
}
