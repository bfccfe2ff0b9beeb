package io.miniredis.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import io.miniredis.server.cluster.rpc.ClusterRpc;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.wiring.AllCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares what a node writes for other nodes with a record, so that no change of it goes without a
 * thought about older members. {@code -Dformats=write} records the present state.
 *
 * <p>{@code MixedGroupTest} runs real older members, but only as one replication group. This test
 * also sees what that never sends, such as gossip between shards and the migration of slots.
 */
@Tag("slow")
class SharedFormatsTest {
  /** The newest feature version of the released commit. Nothing can be added to it. */
  private static final int RELEASED = 2;

  private static final Path RECORD =
      Repository.ROOT.resolve(
          "integration-tests/architecture/src/test/resources/shared-formats.tsv");

  /** Their callers define a format. */
  private static final Set<String> ENCODERS =
      Set.of("WireWriter", "RdbWriter", "RdbOutput", "ModuleOutput", "Effects", "OperationWriter");

  /** They encode by hand. */
  private static final Set<String> CODECS = Set.of("ReplicationEntry", "MemberStatus", "RaftCodec");

  @Test
  void whatNodesShareChangesOnlyWithAFeatureVersion() throws Exception {
    Map<String, String> recorded = read();
    Map<String, String> present = new TreeMap<>();
    Map<String, Integer> versions = new TreeMap<>();
    for (CommandTable.Row row : AllCommands.table().allRows()) {
      CommandSpec spec = row.spec();
      if (spec.is(CommandFlag.WRITE) || spec.is(CommandFlag.MAY_REPLICATE)) {
        versions.put("command " + spec.fullName(), spec.featureVersion());
        present.put("command " + spec.fullName(), spec.featureVersion() + " " + hash(spec.usage()));
      }
    }
    for (ClusterRpc.Request request : ClusterRpc.Request.values()) {
      versions.put("request " + request, request.featureVersion());
      present.put("request " + request, "" + request.featureVersion());
    }
    Class<?> kinds = Class.forName("io.miniredis.server.cluster.group.ReplicationEntry$Kind");
    present.put("log entries", Arrays.toString(kinds.getEnumConstants()));
    addWriters(present);

    versions
        .entrySet()
        .removeIf(it -> recorded.containsKey(it.getKey()) || it.getValue() > RELEASED);
    assertThat(versions).as("new, but of a feature version that is released").isEmpty();
    if ("write".equals(System.getProperty("formats"))) {
      Files.writeString(
          RECORD,
          present.entrySet().stream()
              .map(it -> it.getKey() + "\t" + it.getValue() + "\n")
              .collect(joining()));
      return;
    }
    Set<String> changed = new TreeSet<>(recorded.keySet());
    changed.addAll(present.keySet());
    changed.removeIf(name -> recorded.getOrDefault(name, "").equals(present.get(name)));
    assertThat(changed)
        .as(
            "Members of the last release may not understand these changes. Follow 'Feature"
                + " versions' in docs/internals/formats.md,"
                + " then run this test with -Dformats=write")
        .isEmpty();
  }

  /** For each class, a fingerprint of its calls of encoders, in the order of its source. */
  private static void addWriters(Map<String, String> present) {
    Map<String, List<JavaCodeUnitAccess<?>>> calls = new TreeMap<>();
    for (JavaClass type : ArchitectureTest.ALL_MODULES) {
      String name = type.getName().replaceAll("^io\\.miniredis\\.|\\$.*", "");
      boolean isCodec = CODECS.contains(name.substring(name.lastIndexOf('.') + 1));
      Stream.<JavaCodeUnitAccess<?>>concat(
              type.getMethodCallsFromSelf().stream(), type.getMethodReferencesFromSelf().stream())
          .filter(call ->
              isCodec
                  ? isOwnOrBuffer(call)
                  : ENCODERS.contains(call.getTargetOwner().getSimpleName()))
          .forEach(call -> calls.computeIfAbsent(name, any -> new ArrayList<>()).add(call));
    }
    assertThat(calls)
        .containsKeys("server.cluster.topology.GroupState", "cluster.raft.MemberStatus");
    calls.forEach((name, its) -> {
      its.sort(
          Comparator.<JavaCodeUnitAccess<?>>comparingInt(JavaCodeUnitAccess::getLineNumber)
              .thenComparing(JavaCodeUnitAccess::getName));
      present.put(
          "writer " + name,
          hash(its.stream().map(JavaCodeUnitAccess::getName).collect(joining(" "))));
    });
  }

  /** Leaves out the calls that depend on the compiler. */
  private static boolean isOwnOrBuffer(JavaCodeUnitAccess<?> call) {
    String owner = call.getTargetOwner().getName();
    return !call.getName().contains("$")
        && (!owner.startsWith("java.") || owner.endsWith("ByteBuffer"));
  }

  private static String hash(String text) {
    CRC32 sum = new CRC32();
    sum.update(text.getBytes(UTF_8));
    return HexFormat.of().toHexDigits((int) sum.getValue());
  }

  private static Map<String, String> read() throws IOException {
    Map<String, String> lines = new TreeMap<>();
    Files.readAllLines(RECORD)
        .forEach(line -> lines.put(line.split("\t", 2)[0], line.split("\t", 2)[1]));
    return lines;
  }
}
