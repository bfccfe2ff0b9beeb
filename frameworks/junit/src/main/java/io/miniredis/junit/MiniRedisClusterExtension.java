package io.miniredis.junit;

import io.miniredis.server.Deployment;
import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.ServerOptions;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Starts and stops a test's cluster, and resets it before each test.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final MiniRedisClusterExtension redis =
 *     MiniRedisClusterExtension.builder().ports(7000, 7001, 7002).build();
 * }</pre>
 *
 * <p>In a static field, it runs from before the constructor and {@code @BeforeAll} until the class
 * and its nested classes have ended. In an instance field, it starts after the constructor, and
 * runs for one test; with the life cycle {@code PER_CLASS}, for the class. {@link MiniRedisCluster}
 * does the same without a field.
 */
public final class MiniRedisClusterExtension extends FieldExtension {
  /** Creates an extension with the default options, also for {@code @ExtendWith}. */
  public MiniRedisClusterExtension() {
    this(builder());
  }

  private MiniRedisClusterExtension(Builder builder) {
    super(builder);
  }

  /** Returns a builder for an extension in a field. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * The running cluster.
   *
   * @throws IllegalStateException if the extension has not started, or has ended
   */
  public EmbeddedCluster cluster() {
    return (EmbeddedCluster) deployment();
  }

  /** Configures the extension of a field. */
  public static final class Builder extends ExtensionOptions<Builder> {

    private int masters = 3;

    private Builder() {}

    /** Sets the number of masters, which share the slots evenly: 1 to 100, by default 3. */
    public Builder masters(int count) {
      masters = count;
      return this;
    }

    /** Sets the number of replicas of each master: 0, the default, to 10. */
    public Builder replicas(int count) {
      return cluster(cluster -> cluster.replicas(count));
    }

    /** Sets one port for each node, masters first; 0 is a free one. By default all are free. */
    public Builder ports(int... ports) {
      int[] copy = ports.clone();
      return cluster(cluster -> cluster.ports(copy));
    }

    private Builder cluster(Consumer<EmbeddedCluster.Builder> call) {
      return option(options -> call.accept((EmbeddedCluster.Builder) options));
    }

    @Override
    DeploymentFactory factory() {
      Consumer<ServerOptions<?>> calls = calls();
      int count = masters;
      return factoryOf(
          EmbeddedCluster.class,
          files -> {
            EmbeddedCluster.Builder cluster = MiniRedis.cluster(count);
            calls.accept(cluster);
            return () -> startAndKeepPorts(cluster);
          });
    }

    private static Deployment startAndKeepPorts(EmbeddedCluster.Builder builder) {
      EmbeddedCluster cluster = builder.start();
      builder.ports(cluster.nodes().stream().mapToInt(MiniRedis::port).toArray());
      return cluster;
    }

    /**
     * Sets a system property while the cluster runs.
     *
     * @param value computes the value, for example {@code EmbeddedCluster::uri}
     */
    public Builder systemProperty(String name, Function<EmbeddedCluster, String> value) {
      return computedProperty(name, deployment -> value.apply((EmbeddedCluster) deployment));
    }

    /** Returns the extension for the field. JUnit starts it. */
    public MiniRedisClusterExtension build() {
      return new MiniRedisClusterExtension(this);
    }

    @Override
    Builder self() {
      return this;
    }
  }
}
