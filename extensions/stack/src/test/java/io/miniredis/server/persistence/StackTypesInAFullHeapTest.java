package io.miniredis.server.persistence;

import io.miniredis.testkit.Sample;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.Arguments;

/** Snapshots of the Stack types, in a server that is nearly full. */
@Tag("slow")
class StackTypesInAFullHeapTest extends FullHeapSnapshotCases {

  static Stream<Shape> collections() {
    String attributes = "VSETATTR k # {\"a\":\"$\"}";
    return Sample.of(
        Stream.of(
            new Shape(
                "JSON array",
                "JSON.SET k . []",
                "JSON.ARRAPPEND k . \"$\"",
                "JSON.STRAPPEND k [#] \"x\"",
                20_000),
            new Shape(
                "JSON object",
                "JSON.SET k . {}",
                "JSON.SET k .m# [1,\"$\"]",
                "JSON.SET k .m# [2,\"$\"]",
                20_000),
            new Shape(
                "vector set",
                "",
                "VADD k VALUES 1 1 # M 4 EF 1, " + attributes,
                attributes,
                20_000)));
  }

  static Stream<Shape> largeParts() {
    return Sample.of(
        Stream.of(
            new Shape(
                "JSON strings", "JSON.SET k . [1,2]", "JSON.ARRAPPEND k . \"$\"", "", 300_000),
            new Shape("series label", "TS.CREATE k LABELS l $", "", "", 5 * MB),
            new Shape("projection", "VADD k REDUCE 950 FP32 %%% e", "", "", 0),
            new Shape("Bloom filter", "BF.RESERVE k 0.01 14000000", "", "", 0),
            new Shape("cuckoo filter", "CF.RESERVE k 14000000", "", "", 0),
            new Shape("count-min sketch", "CMS.INITBYDIM k 1000000 4", "", "", 0),
            new Shape("top-k item", "TOPK.RESERVE k 3, TOPK.ADD k $", "", "", 7 * MB)));
  }

  static Stream<Arguments> wholeCopies() {
    return Stream.of(
        Arguments.of("BF.RESERVE k 0.01 14000000", "BF.ADD k item"),
        Arguments.of("CMS.INITBYDIM k 1100000 4", "CMS.INCRBY k item 1"));
  }

  @Override
  long largestValue(Shape shape) {
    return shape.name().startsWith("JSON") ? 11 * MB / 2 : super.largestValue(shape);
  }
}
