package io.miniredis.search.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.SearchTestBase;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class QuerySyntaxTest extends SearchTestBase {
  @BeforeEach
  void products() {
    given(
        "FT.CREATE idx SCHEMA title TEXT body TEXT NOSTEM INDEXEMPTY maker TEXT PHONETIC dm:en"
            + " tags TAG INDEXMISSING INDEXEMPTY code TAG SEPARATOR ; CASESENSITIVE"
            + " price NUMERIC place GEO note TEXT NOINDEX",
        "HSET a title 'Red running shoes' body 'light and fast' tags 'Sport, New York' price 10",
        "HSET b title 'Shoes for a red dress' body dancing tags a@b.c code 'X,1;y' price 20.5",
        "HSET c title 'Blue Übermantel' body '' tags '' maker John price -0 place 13.40,52.52",
        "HSET d title 'run wi\\-fi' body red note secret place 2.35,48.86");
  }

  /** Each line has a query, two blanks or more, and its result. */
  private void check(int dialect, String table) {
    for (String line : table.lines().toList()) {
      String[] row = line.split(" {2,}");
      String options = "SCORER DOCSCORE PARAMS 6 n 10 word RED mail a@b.c DIALECT " + dialect;
      assertThat(found(row[0], options)).as(row[0]).isEqualTo(row[1].replace("none", ""));
    }
  }

  @Test
  void wordsAreCombined() {
    check(
        2,
        """
        *                      a b c d
        RED shoes              a b
        red<shoes              a b
        red shoes | blue       a b c
        red (fast | dress)     a b
        -shoes red             d
        ~shoes red             a b d
        the red                a b d
        the                    none
        @title:red fast        a
        @body|maker:red        d
        $word                  a b d
        übermantel             c
        wi\\-fi                 d
        secret                 none
        """);
  }

  @Test
  void dialectOneHasItsOwnPrecedence() {
    check(
        1,
        """
        -shoes red             c d
        @title:red fast        none
        "fast" "red"|"blue"    a
        @unknown:red           none
        """);
  }

  @Test
  void phrasesAndSlopUsePositions() {
    check(
        2,
        """
        "running shoes"                         a
        "shoes running"                         none
        "shoes for a red"                       b
        "red red"                               none
        (red shoes)=>{$slop:0}                  b
        (red shoes)=>{$slop:1; $inorder:true}   a
        """);
    assertThat(found("red shoes", "SLOP 0")).isEqualTo("b");
    assertThat(found("red shoes", "INORDER")).isEqualTo("a");
  }

  @Test
  void wordsAreExpanded() {
    check(
        2,
        """
        runs                    a d
        dance                   none
        jon                     c
        jon=>{$phonetic:false}  none
        sho*                    a b
        s*                      a b
        *ing                    a b
        *erman*                 c
        w'?berm*l'              c
        %lbue%                  none
        %blux%                  c
        %bxux%                  none
        %%bxux%%                c
        %%%ubermntell%%%        c
        %%%ubrmntell%%%         none
        """);
    assertThat(found("run", "VERBATIM")).isEqualTo("d");
  }

  @Test
  void tagsMatchAsAWhole() {
    check(
        2,
        """
        @tags:{SPORT}             a
        @tags:{new york}          a
        @tags:{york}              none
        @tags:{a\\@b\\.c | spo*}    a b
        @tags:{"a@b.c"}           b
        @tags:{*"@b."*}           b
        @tags:{$mail}             b
        @code:{X\\,1}              b
        @code:{Y}                 none
        @tags:{""}                c
        @body:""                  c
        ismissing(@tags)          d
        """);
    assertThat(send("FT.TAGVALS idx code")).isEqualTo("[X,1 y]");
    assertThat(send("FT.TAGVALS idx title")).isEqualTo("-SEARCH_ATTR_BAD Not a tag field");
  }

  @Test
  void numbersAndPositionsMatchInRanges() {
    check(
        2,
        """
        @price:[10 20.5]            a b
        @price:[(10 +inf]           b
        @price:[-inf ($n]           c
        @price:[0]                  c
        @price>=$n                  a b
        @price!=10                  b c d
        @price<0                    none
        @place:[13.4 52.5 5 km]     c
        @place:[13.4 52.5 600 mi]   c d
        @place:[13.4 52.5 2 km]     none
        """);
  }

  @Test
  void optionsNarrowAQuery() {
    assertThat(found("red", "FILTER price (10 30")).isEqualTo("b");
    assertThat(found("red", "GEOFILTER place 2 49 100 km")).isEqualTo("d");
    assertThat(found("red", "INKEYS 3 b c absent")).isEqualTo("b");
    assertThat(found("red", "INFIELDS 1 body")).isEqualTo("d");
    assertThat(found("the red", "NOSTOPWORDS")).isEmpty();
  }

  @Test
  void errorsNameTheirPlace() {
    check(
        2,
        """
        red)             -SEARCH_SYNTAX Syntax error at offset 3 near red
        @tags:{x-y}      -SEARCH_SYNTAX Syntax error at offset 8 near x
        red @size:[1 2]  -SEARCH_SYNTAX Unknown field at offset 4 near size
        @title:{x}       -SEARCH_SYNTAX Expected a TAG field at offset 0 near title
        $absent          -SEARCH_PARAM_NOT_FOUND Parameter not found `absent`
        """);
    assertThat(found("(".repeat(20_000) + "red")).contains("Parser stack overflow");
    assertThat(found("w'*a" + "?".repeat(60) + "'")).contains("too complex");
  }

  @Test
  @Tag("slow")
  void randomQueriesGetAResultOrASearchError() {
    String[] parts =
        ("(,),(,),{,},[,],|,-,~,*,%,\",',w',\\, , , ,red,the,sho,1,inf,$n,@title:,@tags:{,"
                + "@price:[,@place:[,@price,>=,=>,=>{$slop:1},=>[KNN ,ismissing(,ü,\uDC80")
            .split(",");
    Random random = new Random(Long.getLong("seed", 22));
    for (int i = 0; i < 3000; i++) {
      String query =
          random
              .ints(1 + i % 7, 0, parts.length)
              .mapToObj(n -> parts[n])
              .collect(Collectors.joining());
      assertThat(
              send("FT.SEARCH", "idx", query, "PARAMS", "2", "n", "1", "DIALECT", "" + (1 + i % 2)))
          .as(query)
          .matches("(\\[:|-SEARCH_).*");
    }
  }

  @Test
  void explainShowsTheExpandedTree() {
    assertThat(server.execute("FT.EXPLAIN", "idx", "@title:shoes -@price:[1 (2]").text())
        .isEqualTo(
            """
            INTERSECT {
              @title:UNION {
                @title:shoes
                @title:+shoe(expanded)
                @title:shoe(expanded)
              }
              NOT{
                NUMERIC {1.000000 <= @price < 2.000000}
              }
            }
            """);
    assertThat(send("FT.EXPLAINCLI idx @tags:{x*}")).isEqualTo("[+TAG:@tags { +  PREFIX{x*} +} +]");
  }
}
