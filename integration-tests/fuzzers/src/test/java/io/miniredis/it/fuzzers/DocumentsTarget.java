package io.miniredis.it.fuzzers;

import io.miniredis.server.MiniRedis;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Values that indexes analyze. An input is the name of a field, a blank, and its value in a hash;
 * or {@code $}, a blank, and a JSON document; or else the choices of a {@link ShapeGrammar}. The
 * indexes must keep finding their other document.
 */
final class DocumentsTarget extends ServerTarget {

  private static final String INDEXES =
      """
      FT.CREATE hashes PREFIX 1 hash: FILTER '!exists(@when) || parsetime(@when, "%Y-%m-%d %T") > 0' \
      LANGUAGE_FIELD language SCORE_FIELD score PAYLOAD_FIELD payload SCHEMA name TEXT \
      text TEXT WITHSUFFIXTRIE INDEXEMPTY SORTABLE sound TEXT PHONETIC dm:en \
      tag TAG INDEXMISSING SORTABLE number NUMERIC SORTABLE place GEO \
      area GEOSHAPE plan GEOSHAPE FLAT \
      vector VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC COSINE \
      half VECTOR FLAT 6 TYPE FLOAT16 DIM 2 DISTANCE_METRIC L2
      FT.CREATE json ON JSON PREFIX 1 json: LANGUAGE_FIELD $.language SCORE_FIELD $.score SCHEMA \
      $.name AS name TEXT $..text AS text TEXT $.tags[*] AS tag TAG $.number AS number NUMERIC \
      $.place AS place GEO $.area AS area GEOSHAPE \
      $.vectors[*] AS vector VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC COSINE
      FT.SYNUPDATE hashes pets cat kitten
      HSET hash:good name good vector BBBBAAAA
      JSON.SET json:good $ '{"name":"good"}'
      """;

  private static final String QUERIES =
      """
      FT.INFO INDEX
      FT.SEARCH INDEX "running|cat|ru*" SUMMARIZE HIGHLIGHT WITHSCORES SORTBY number TIMEOUT 0
      FT.SEARCH INDEX "@area:[INTERSECTS $a]" PARAMS 2 a "POLYGON((0 0,0 9,9 9,0 0))" DIALECT 3
      FT.SEARCH INDEX "*=>[KNN 1 @vector $v]" PARAMS 2 v AAAABBBB DIALECT 2
      """;

  private static final Pattern FIELD =
      Pattern.compile(
          "\\$|when|language|score|payload|text|sound|tag|number|place|area|plan|vector|half");

  DocumentsTarget() {
    super(MiniRedis.builder());
    require(INDEXES);
  }

  @Override
  List<String> seeds() {
    return paragraphs("documents.txt");
  }

  @Override
  void run(String input) {
    String[] parts = input.split(" ", 2);
    if (parts.length < 2 || !FIELD.matcher(parts[0]).matches()) {
      parts = new String[] {input.length() % 2 == 0 ? "area" : "plan", ShapeGrammar.shape(input)};
    }
    boolean isJson = parts[0].equals("$");
    String index = isJson ? "json" : "hashes";
    String key = isJson ? "json:new" : "hash:new";
    String found =
        exchange(
                List.of(
                    List.of("DEL", "hash:new", "json:new"),
                    List.of(isJson ? "JSON.SET" : "HSET", key, parts[0], parts[1]),
                    List.of("FT.SEARCH", index, "*", "NOCONTENT", "TIMEOUT", "0")))
            .get(2);
    if (!found.contains(":good")) {
      throw new Finding("the index has lost a document: " + found);
    }
    if (found.contains(key)) {
      String queries = QUERIES.replace("INDEX", index) + "DEL " + key;
      require(isJson ? queries.replace(" SUMMARIZE HIGHLIGHT", "") : queries);
    }
  }
}
