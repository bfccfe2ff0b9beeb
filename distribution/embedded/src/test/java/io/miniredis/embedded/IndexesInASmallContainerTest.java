package io.miniredis.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hands one directory from a server with search to one whose container is too small, and back. */
@Tag("slow")
class IndexesInASmallContainerTest {
  private static final int LARGE_MIB = 192;
  private static final int SMALL_MIB = 128;
  private static final String REFUSAL = "-ERR search needs 192 MiB of memory or more";

  @TempDir Path directory;

  @Test
  void definitionsOfSnapshotAndAppendOnlyFileSurviveARewriteWithoutSearch() {
    run(
        LARGE_MIB,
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

    String small =
        run(
            SMALL_MIB,
            "FT.SEARCH saved *",
            "FT.CONFIG GET *",
            "FT.DROPINDEX saved",
            "HSET hash t quick",
            "JSON.SET json $ {\"n\":1}",
            "INFO everything",
            "BGREWRITEAOF");

    assertThat(small)
        .containsOnlyOnce("The definitions of indexes are kept, but not used: search needs 192 MiB")
        .contains("FT.SEARCH " + REFUSAL, "FT.CONFIG " + REFUSAL, "FT.DROPINDEX " + REFUSAL)
        .contains("search_number_of_indexes:2")
        .doesNotContain("ERROR", "io.miniredis.shaded.lucene", "io.miniredis.shaded.tartarus");
    assertThat(
            run(
                LARGE_MIB,
                "FT._LIST",
                "FT.SEARCH saved fast NOCONTENT",
                "FT.SEARCH alias @n>0 DIALECT 2 NOCONTENT",
                "FT.DICTDUMP terms",
                "FT.SUGGET words hel"))
        .contains("FT._LIST [+saved +logged]", "[:1 hash]", "[:1 json]", "[one]", "[hello]");
  }

  /** Returns the output of the commands, and in a small container also the classes that load. */
  private String run(int containerMib, String... commands) {
    List<String> flags =
        List.of(
            "-Ddirectory=" + directory,
            "-Dcontainer=" + containerMib,
            containerMib == SMALL_MIB ? "-verbose:class" : "-Xlog:disable");
    return ChildJvm.runWith("slf4j-|testkit", flags, CommandsProgram.class, commands);
  }
}
