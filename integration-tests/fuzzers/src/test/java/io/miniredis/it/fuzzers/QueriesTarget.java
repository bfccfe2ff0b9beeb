package io.miniredis.it.fuzzers;

import io.miniredis.server.MiniRedis;
import java.util.List;
import java.util.regex.Pattern;

/** Queries, aggregations and their expressions, in redis-cli's syntax, on a few documents. */
final class QueriesTarget extends ServerTarget {

  private static final Pattern QUERY =
      Pattern.compile("FT\\.(SEARCH|AGGREGATE|HYBRID|PROFILE|EXPLAIN|SPELLCHECK|SUGGET|TAGVALS)");

  private static final String DATA =
      """
      FT.CREATE i PREFIX 1 h: SCHEMA t TEXT WITHSUFFIXTRIE SORTABLE s TEXT PHONETIC dm:en \
      g TAG INDEXEMPTY INDEXMISSING n NUMERIC SORTABLE p GEO a GEOSHAPE f GEOSHAPE FLAT \
      v VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2
      FT.CREATE j ON JSON PREFIX 1 j: SCHEMA $.t AS t TEXT $.g[*] AS g TAG $.n AS n NUMERIC
      FT.SYNUPDATE i pets cat kitten
      HSET h:1 t "the running cat sat on a mat" s john g red,blue n 1 p 13.4,52.5 v AAAABBBB
      HSET h:2 t "a kitten runs, hello world" s jon g "" n -2.5 a "POINT(1 1)" v BBBBAAAA
      HSET h:3 t "hello hello aaaaaaaaaaaaaaaaaaaaaaaa" n 1e9 f "POLYGON((0 0,0 4,4 4,4 0,0 0))"
      HSET h:4 t help g red a "POLYGON((170 0,-170 0,-170 9,170 9,170 0))" d "2026-01-02 03:04:05"
      JSON.SET j:1 $ '{"t":"hello cat","g":["red","blue"],"n":[1,2],"o":{"x":null}}'
      FT.DICTADD words hallo kitchen
      FT.SUGADD names hello 1 PAYLOAD x
      FT.SUGADD names help 2
      """;

  QueriesTarget() {
    super(MiniRedis.builder());
    require(DATA);
  }

  @Override
  List<String> seeds() {
    return paragraphs("queries.txt");
  }

  @Override
  void run(String input) {
    List<List<String>> queries =
        commands(input).stream().filter(words -> QUERY.matcher(words.get(0)).matches()).toList();
    // One query, since each of several may take its whole TIMEOUT.
    if (!queries.isEmpty()) {
      exchange(List.of(List.of("HELLO", input.length() % 2 == 0 ? "2" : "3"), queries.get(0)));
    }
  }
}
