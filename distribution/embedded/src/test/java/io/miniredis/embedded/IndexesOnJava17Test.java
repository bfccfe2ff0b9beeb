package io.miniredis.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Hands one directory from the build's JDK to JDK 17 and back. */
@EnabledIfSystemProperty(named = "jdk17", matches = ".+", disabledReason = "it needs -Djdk17=HOME")
@Tag("external")
class IndexesOnJava17Test {
  private static final String REFUSAL = "ERR search needs Java 21 or newer, and this is Java 17";

  @TempDir Path directory;

  @Test
  void definitionsOfSnapshotAndAppendOnlyFileSurviveARewriteOnJava17() throws Exception {
    run(
        "java.home",
        "FT.CREATE saved LANGUAGE english TEMPORARY 3600 SCHEMA t TEXT PHONETIC dm:en",
        "FT.CREATE dropped SCHEMA t TEXT",
        "FT.SYNUPDATE saved group quick fast",
        "FT.SUGADD words hello 1",
        "BGREWRITEAOF",
        "FT.DROPINDEX dropped",
        "FT.CREATE logged ON JSON FILTER 1<2 SCHEMA $.s AS s GEOSHAPE $.v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2",
        "FT.ALTER logged SCHEMA ADD $.n AS n NUMERIC",
        "FT.ALIASADD alias logged",
        "FT.DICTADD terms one");

    String on17 =
        run(
            "jdk17",
            "FT.SEARCH saved *",
            "FT.CONFIG GET *",
            "FT.DROPINDEX saved",
            "HSET hash t quick",
            "JSON.SET json $ {\"n\":1}",
            "INFO everything",
            "BGREWRITEAOF");

    assertThat(on17)
        .containsOnlyOnce("The definitions of indexes are kept, but not used: search needs Java 21")
        .contains("FT.SEARCH " + REFUSAL, "FT.CONFIG " + REFUSAL, "FT.DROPINDEX " + REFUSAL)
        .contains("search_number_of_indexes:2")
        .doesNotContain("ERROR");
    assertThat(
            run(
                "java.home",
                "FT._LIST",
                "FT.SEARCH saved fast NOCONTENT",
                "FT.SEARCH alias @n>0 DIALECT 2 NOCONTENT",
                "FT.DICTDUMP terms",
                "FT.SUGGET words hel"))
        .contains(
            "[\"saved\", \"logged\"]", "[1, \"hash\"]", "[1, \"json\"]", "\"one\"", "\"hello\"");
  }

  /** Runs the commands on the JDK whose home is in a system property, and returns the output. */
  private String run(String jdk, String... commands) throws Exception {
    return ChildJvm.run(
        Path.of(System.getProperty(jdk)),
        List.of("-Ddirectory=" + directory),
        CommandsProgram.class,
        commands);
  }
}
