package io.miniredis.junit;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.ServerSnapshot;
import io.miniredis.server.faults.FaultCheck;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** A server, a cluster or a replication group, with what the extensions need of all three. */
sealed interface Deployment {
  /** The object that tests get. */
  Object instance();

  MiniRedisAddress address();

  /** The placeholders of a {@link PropertyTemplate}, beside those of the address. */
  Map<String, Supplier<String>> placeholders();

  ServerSnapshot snapshot();

  Optional<ServerSnapshot> baseline();

  /** Makes the snapshot the baseline, and resets to it. */
  void resetTo(ServerSnapshot snapshot);

  /** The keys and the last commands, with a heading. */
  String report();

  FaultCheck checkFaults();

  /** See {@link MiniRedis#assertUsed}. */
  void assertUsed();

  /** Whether a test has stopped it for good. */
  boolean hasEnded();

  /** Ends an outage that a reset would not end. */
  default void bringUp() {}

  /** Starts a successor on the same ports. */
  Deployment replace();

  void close();

  record Server(MiniRedis instance, MiniRedis.Builder builder) implements Deployment {
    static Server start(MiniRedis.Builder builder) {
      MiniRedis server = builder.start();
      keepPort(server::port, builder::port);
      keepPort(server::tlsPort, builder::tlsPort);
      return new Server(server, builder);
    }

    private static void keepPort(IntSupplier port, Consumer<Integer> option) {
      int number;
      try {
        number = port.getAsInt();
      } catch (IllegalStateException noSuchPort) {
        return;
      }
      if (number != 0) {
        option.accept(number);
      }
    }

    @Override
    public MiniRedisAddress address() {
      return MiniRedisAddress.of(instance);
    }

    @Override
    public Map<String, Supplier<String>> placeholders() {
      return Map.of(
          "tlsUri",
          instance::tlsUri,
          "tlsPort",
          () -> Integer.toString(URI.create(instance.tlsUri()).getPort()));
    }

    @Override
    public ServerSnapshot snapshot() {
      return instance.snapshot();
    }

    @Override
    public Optional<ServerSnapshot> baseline() {
      return instance.baseline();
    }

    @Override
    public void resetTo(ServerSnapshot snapshot) {
      instance.setBaseline(snapshot);
      instance.reset();
    }

    @Override
    public String report() {
      return "the server after the failure\n" + instance.report();
    }

    @Override
    public FaultCheck checkFaults() {
      return instance.checkFaults();
    }

    @Override
    public void assertUsed() {
      instance.assertUsed();
    }

    @Override
    public boolean hasEnded() {
      return !instance.isRunning() && !instance.isDown();
    }

    @Override
    public void bringUp() {
      if (instance.isDown()) {
        instance.bringUp();
      }
    }

    @Override
    public Deployment replace() {
      return start(builder);
    }

    @Override
    public void close() {
      instance.close();
    }
  }

  record Cluster(EmbeddedCluster instance, EmbeddedCluster.Builder builder) implements Deployment {
    static Cluster start(EmbeddedCluster.Builder builder) {
      EmbeddedCluster cluster = builder.start();
      builder.ports(cluster.nodes().stream().mapToInt(MiniRedis::port).toArray());
      return new Cluster(cluster, builder);
    }

    @Override
    public MiniRedisAddress address() {
      return MiniRedisAddress.of(instance);
    }

    @Override
    public Map<String, Supplier<String>> placeholders() {
      return Map.of("nodes", () -> String.join(",", instance.addresses()));
    }

    @Override
    public ServerSnapshot snapshot() {
      return instance.snapshot();
    }

    @Override
    public Optional<ServerSnapshot> baseline() {
      return instance.baseline();
    }

    @Override
    public void resetTo(ServerSnapshot snapshot) {
      instance.setBaseline(snapshot);
      instance.reset();
    }

    @Override
    public String report() {
      return "the cluster after the failure\n" + instance.report();
    }

    @Override
    public FaultCheck checkFaults() {
      return instance.checkFaults();
    }

    @Override
    public void assertUsed() {
      instance.node(0).assertUsed();
    }

    @Override
    public boolean hasEnded() {
      return !instance.isRunning() && instance.nodes().stream().noneMatch(MiniRedis::isDown);
    }

    @Override
    public Deployment replace() {
      return start(builder);
    }

    @Override
    public void close() {
      instance.close();
    }
  }

  record Group(EmbeddedReplicationGroup instance, EmbeddedReplicationGroup.Builder builder)
      implements Deployment {
    static Group start(EmbeddedReplicationGroup.Builder builder) {
      EmbeddedReplicationGroup group = builder.start();
      builder
          .ports(group.nodes().stream().mapToInt(MiniRedis::port).toArray())
          .sentinelPorts(group.nodes().stream().mapToInt(group::sentinelPort).toArray())
          .leaderPorts(group.nodes().stream().mapToInt(group::leaderPort).toArray());
      return new Group(group, builder);
    }

    @Override
    public MiniRedisAddress address() {
      return MiniRedisAddress.of(instance);
    }

    @Override
    public Map<String, Supplier<String>> placeholders() {
      return Map.of(
          "sentinelUri", instance::sentinelUri,
          "sentinels", () -> String.join(",", instance.sentinels()),
          "masterName", instance::masterName);
    }

    @Override
    public ServerSnapshot snapshot() {
      return instance.snapshot();
    }

    @Override
    public Optional<ServerSnapshot> baseline() {
      return instance.baseline();
    }

    @Override
    public void resetTo(ServerSnapshot snapshot) {
      instance.setBaseline(snapshot);
      instance.reset();
    }

    @Override
    public String report() {
      return "the replication group after the failure\n" + instance.report();
    }

    @Override
    public FaultCheck checkFaults() {
      return instance.checkFaults();
    }

    @Override
    public void assertUsed() {
      instance.nodes().get(0).assertUsed();
    }

    @Override
    public boolean hasEnded() {
      return !instance.isRunning() && instance.nodes().stream().noneMatch(MiniRedis::isDown);
    }

    @Override
    public Deployment replace() {
      return start(builder);
    }

    @Override
    public void close() {
      instance.close();
    }
  }
}
