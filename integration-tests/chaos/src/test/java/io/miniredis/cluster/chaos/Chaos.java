package io.miniredis.cluster.chaos;

import io.miniredis.testkit.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The program behind {@code integration-tests/scripts/cluster-chaos}, which describes its
 * arguments.
 */
public final class Chaos {
  private static final int DISK_MEGABYTES = 256;

  private final Map<Fault, List<Long>> gaps = new EnumMap<>(Fault.class);
  private final ChaosCluster cluster;
  private final Nemesis nemesis;
  private final Random random;

  private Chaos(ChaosCluster cluster, Random random) {
    this.cluster = cluster;
    this.random = random;
    nemesis = new Nemesis(cluster, random);
  }

  public static void main(String[] args) throws IOException {
    boolean hasSlots = !args[0].equals("replication-group");
    int size = hasSlots ? Integer.parseInt(args[0]) : ChaosCluster.GROUP_SIZE;
    String named = System.getenv("FAULTS");
    String link = System.getenv("NETWORK");
    int groups = size / ChaosCluster.GROUP_SIZE;
    List<Fault> kinds =
        named == null
            ? (link == null ? Fault.survivable(groups) : Fault.onNetwork(groups, hasSlots))
            : Stream.of(named.split(",")).map(Fault::valueOf).toList();
    long seed =
        Long.parseLong(System.getenv().getOrDefault("SEED", "" + System.currentTimeMillis()));
    Random random = new Random(seed);
    Path directory = Files.createTempDirectory("cluster-chaos");
    System.out.println("seed " + seed + ", files in " + directory);
    try (var network = link == null ? null : new VirtualNetwork(link);
        var cluster =
            new ChaosCluster(
                directory, size, hasSlots, List.of(args).subList(2, args.length), network)) {
      boolean passed;
      try {
        if (kinds.contains(Fault.FULL_DISK) || kinds.contains(Fault.EQUAL_FULL_DISKS)) {
          for (NodeProcess node : cluster.machines) {
            node.mountDisk(DISK_MEGABYTES);
          }
        }
        cluster.start();
        Chaos chaos = new Chaos(cluster, random);
        chaos.run(kinds, Integer.parseInt(args[1]));
        passed = chaos.report();
      } finally {
        for (NodeProcess node : cluster.machines) {
          Files.writeString(directory.resolve(node.address.port() + ".log"), node.log());
        }
      }
      if (!passed) {
        System.exit(1);
      }
    }
    Directories.delete(directory);
  }

  private void run(List<Fault> kinds, int count) throws IOException {
    List<Fault> round = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      if (round.isEmpty()) {
        round.addAll(kinds);
      }
      Fault fault = round.remove(random.nextInt(round.size()));
      System.out.print(i + " " + fault);
      long start = System.nanoTime();
      long gap = nemesis.inject(fault);
      cluster.requireNoMismatch();
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
      System.out.println(": repaired in " + seconds + " s, " + gap + " ms without writes");
      gaps.computeIfAbsent(fault, unused -> new ArrayList<>()).add(gap);
    }
  }

  private boolean report() {
    System.out.println("\n| fault | times | median gap, ms | longest |\n|---|---|---|---|");
    gaps.forEach((fault, millis) -> {
      Collections.sort(millis);
      System.out.printf(
          Locale.ROOT,
          "| %s | %d | %d | %d |%n",
          fault,
          millis.size(),
          millis.get(millis.size() / 2),
          millis.getLast());
    });
    KeyHistory.Verdict verdict = cluster.check();
    System.out.printf(
        Locale.ROOT,
        "%nacknowledged writes %d, lost %d; reads %d; violations %d%n",
        cluster.workloads.stream().mapToLong(workload -> workload.writes.get()).sum(),
        verdict.lost().size(),
        cluster.workloads.stream().mapToLong(workload -> workload.reads.get()).sum(),
        verdict.violations().size());
    cluster.features.forEach(feature -> System.out.println(feature.summary()));
    Stream.concat(verdict.lost().stream().limit(5), verdict.violations().stream().limit(5))
        .forEach(System.out::println);
    return verdict.lost().isEmpty() && verdict.violations().isEmpty();
  }
}
