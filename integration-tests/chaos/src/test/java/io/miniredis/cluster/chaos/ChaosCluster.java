package io.miniredis.cluster.chaos;

import static io.miniredis.cluster.chaos.ClientThreads.isError;
import static io.miniredis.testkit.Await.patiently;
import static java.util.stream.Collectors.joining;

import io.miniredis.cluster.testing.Addresses;
import io.miniredis.server.engine.spec.FeatureVersion;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/** Groups of three processes under load, and the check of what their clients saw. */
final class ChaosCluster implements Closeable {
  static final int GROUP_SIZE = 3;
  private static final int SPARE_MACHINES = 2;
  private static final int WRITES_OF_PROGRESS = 10;

  final Path directory;
  final boolean hasSlots;
  final FaultyNetwork network = new FaultyNetwork();
  final FaultyDns dns;

  /** Null if the machines share the loopback address. */
  final VirtualNetwork virtualNetwork;

  /** The members of all groups, and the spare machines. */
  final List<NodeProcess> machines = new ArrayList<>();

  final List<Workload> workloads;
  final List<FeatureWorkload> features;

  // for nodes that start
  String secret = UUID.randomUUID().toString();
  String previousSecret = "";

  private final List<List<NodeProcess>> groups = new ArrayList<>();
  private final ClientThreads featureClients = new ClientThreads();
  private final List<String> extraSettings;
  private long explainedMismatches;

  ChaosCluster(Path directory, int size, boolean hasSlots, List<String> extraSettings) {
    this(directory, size, hasSlots, extraSettings, null);
  }

  ChaosCluster(
      Path directory,
      int size,
      boolean hasSlots,
      List<String> extraSettings,
      VirtualNetwork virtualNetwork) {
    this.virtualNetwork = virtualNetwork;
    this.directory = directory;
    this.hasSlots = hasSlots;
    dns = new FaultyDns(directory, machines);
    this.extraSettings = extraSettings;
    // slots 3300 and 15495: one in each of two groups
    workloads =
        List.of(
            new Workload("{b}", 0, machines, !hasSlots),
            new Workload("{a}", hasSlots ? 0 : 3, machines, !hasSlots));
    features =
        hasSlots
            ? List.of(new TypesWorkload())
            : List.of(
                new TypesWorkload(),
                new MessageWorkload(),
                new QueueWorkload(),
                new UserWorkload());
    for (int i = 0; i < size + SPARE_MACHINES; i++) {
      NodeProcess node = new NodeProcess(directory, hasSlots, FaultyDns.named(Addresses.next()));
      machines.add(node);
      if (virtualNetwork == null) {
        network.proxy(node.address, node.realBusPort);
      } else {
        virtualNetwork.assignAddress(node);
        virtualNetwork.plug(node);
      }
    }
    for (int first = 0; first < size; first += GROUP_SIZE) {
      groups.add(new ArrayList<>(machines.subList(first, first + GROUP_SIZE)));
    }
    Runtime.getRuntime().addShutdownHook(new Thread(() -> machines.forEach(NodeProcess::close)));
  }

  void start() throws IOException {
    dns.answer();
    for (NodeProcess node : members()) {
      start(node);
    }
    awaitReady();
    startClients();
    awaitProgress();
  }

  void start(NodeProcess node) throws IOException {
    String nodes =
        groups.stream()
            .map(group -> group.stream().map(each -> each.address.toString()).collect(joining(",")))
            .collect(joining(" "));
    List<String> settings = new ArrayList<>();
    settings.addAll(List.of("--cluster-enabled", hasSlots ? "yes" : "no"));
    settings.addAll(List.of("--cluster-nodes", nodes));
    settings.addAll(List.of("--leader-port", hasSlots ? "0" : String.valueOf(node.leaderPort)));
    settings.addAll(List.of("--sentinel-port", hasSlots ? "0" : String.valueOf(node.sentinelPort)));
    settings.addAll(List.of("--metrics-port", String.valueOf(node.metricsPort)));
    settings.addAll(List.of("--cluster-secret", secret));
    settings.addAll(List.of("--cluster-previous-secret", previousSecret));
    settings.addAll(List.of("--cluster-snapshot-log-size", "16kb"));
    settings.addAll(List.of("--cluster-digest-interval", "2"));
    settings.addAll(List.of("--cluster-max-feature-version", "" + FeatureVersion.newest()));
    settings.addAll(List.of("--io-threads", "2", "--enable-debug-command", "yes"));
    settings.addAll(List.of("--protected-mode", virtualNetwork == null ? "yes" : "no"));
    settings.addAll(extraSettings);
    node.start(settings);
  }

  private void startClients() {
    workloads.forEach(Workload::start);
    features.forEach(feature -> feature.start(featureClients, machines));
  }

  private void stopClients() {
    workloads.forEach(Workload::stop);
    featureClients.stop();
  }

  /** Checks all histories while the clients rest, and that the members of each group are equal. */
  KeyHistory.Verdict check() {
    stopClients();
    KeyHistory.Verdict verdict = new KeyHistory.Verdict();
    for (Workload workload : workloads) {
      workload.histories.forEach(
          (key, history) -> history.check(reply(workload.database, "GET " + key), verdict));
      verdict.violations().addAll(workload.clients.unexpectedErrors);
    }
    features.forEach(feature -> feature.check(this::reply, verdict));
    verdict.violations().addAll(featureClients.unexpectedErrors);
    for (NodeProcess node : members()) {
      patiently(
          node.address + " has the data of its group",
          () -> {
            String digest = node.call("DEBUG DIGEST");
            return !isError(digest) && digest.equals(group(node).getFirst().call("DEBUG DIGEST"));
          });
    }
    if (loggedMismatches() > explainedMismatches) {
      verdict.violations().add("a consistency check has failed without a cause");
    }
    startClients();
    return verdict;
  }

  /** Fails if a consistency check has failed since the last {@link #explainMismatches}. */
  void requireNoMismatch() {
    if (loggedMismatches() > explainedMismatches) {
      throw new AssertionError("a consistency check has failed without a cause");
    }
  }

  void explainMismatches() {
    explainedMismatches = loggedMismatches();
  }

  private long loggedMismatches() {
    return machines.stream()
        .flatMap(node -> node.log().lines())
        .filter(line -> line.contains("Consistency check failed"))
        .count();
  }

  /** Sends a command to the running members until one accepts it. */
  String reply(int database, String command) {
    return reply(members(), database, command);
  }

  String reply(List<NodeProcess> asked, int database, String command) {
    AtomicReference<String> reply = new AtomicReference<>();
    List<String> errors = new ArrayList<>();
    try {
      find(
          asked,
          node -> {
            reply.set(node.call(database, command));
            if (isError(reply.get()) && !errors.contains(reply.get())) {
              errors.add(reply.get());
            }
            return !isError(reply.get());
          });
    } catch (AssertionError e) {
      throw new AssertionError(
          command.substring(0, Math.min(command.length(), 80)) + " was refused: " + errors, e);
    }
    return reply.get();
  }

  /** The leader of the group that has a key. */
  NodeProcess owner(String key) {
    return find(members(), node -> node.leads() && !isError(node.call("GET " + key)));
  }

  /** Waits until one of the running candidates is as wanted. */
  static NodeProcess find(List<NodeProcess> candidates, Predicate<NodeProcess> wanted) {
    List<NodeProcess> found = new ArrayList<>();
    patiently(
        "a node serves",
        () ->
            candidates.stream().filter(NodeProcess::isRunning).filter(wanted).anyMatch(found::add));
    return found.getFirst();
  }

  List<NodeProcess> members() {
    return groups.stream().flatMap(List::stream).toList();
  }

  List<NodeProcess> spares() {
    return machines.stream().filter(node -> !members().contains(node)).toList();
  }

  /** The group of a member. A change of the list applies to the nodes that start afterwards. */
  List<NodeProcess> group(NodeProcess member) {
    return groups.stream().filter(group -> group.contains(member)).findFirst().orElseThrow();
  }

  List<NodeProcess> followers(NodeProcess leader) {
    return group(leader).stream().filter(node -> node != leader).toList();
  }

  void awaitReady() {
    members().forEach(node -> patiently(node.address + " is ready", node::isReady));
  }

  void awaitProgress() {
    for (Workload workload : workloads) {
      long goal = workload.writes.get() + WRITES_OF_PROGRESS;
      patiently("writes to " + workload.tag + " go on", () -> workload.writes.get() >= goal);
    }
  }

  @Override
  public void close() {
    machines.forEach(NodeProcess::close);
    stopClients();
    network.close();
  }
}
