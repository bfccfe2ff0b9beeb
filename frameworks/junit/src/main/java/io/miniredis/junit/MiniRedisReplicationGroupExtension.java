package io.miniredis.junit;

import io.miniredis.server.Deployment;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.ServerOptions;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Starts and stops a test's replication group, and resets it before each test.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final MiniRedisReplicationGroupExtension redis =
 *     MiniRedisReplicationGroupExtension.builder().sentinelPorts(26379, 26380, 26381).build();
 * }</pre>
 *
 * <p>In a static field, it runs from before the constructor and {@code @BeforeAll} until the class
 * and its nested classes have ended. In an instance field, it starts after the constructor, and
 * runs for one test; with the life cycle {@code PER_CLASS}, for the class. {@link
 * MiniRedisReplicationGroup} does the same without a field.
 */
public final class MiniRedisReplicationGroupExtension extends FieldExtension {
  /** Creates an extension with the default options, also for {@code @ExtendWith}. */
  public MiniRedisReplicationGroupExtension() {
    this(builder());
  }

  private MiniRedisReplicationGroupExtension(Builder builder) {
    super(builder);
  }

  /** Returns a builder for an extension in a field. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * The running replication group.
   *
   * @throws IllegalStateException if the extension has not started, or has ended
   */
  public EmbeddedReplicationGroup replicationGroup() {
    return (EmbeddedReplicationGroup) deployment();
  }

  /** Configures the extension of a field. */
  public static final class Builder extends ExtensionOptions<Builder> {

    private int nodes = 3;

    private Builder() {}

    /** Sets the number of nodes: 1 to 11, by default 3. A leader needs a majority of them. */
    public Builder nodes(int count) {
      nodes = count;
      return this;
    }

    /** Sets one port for each node, the first leader's first; 0 is a free one, as by default. */
    public Builder ports(int... ports) {
      int[] copy = ports.clone();
      return group(group -> group.ports(copy));
    }

    /** Sets the port of each node's Sentinel; 0 is a free one, as by default. */
    public Builder sentinelPorts(int... ports) {
      int[] copy = ports.clone();
      return group(group -> group.sentinelPorts(copy));
    }

    /** Sets the port of each node's single endpoint; 0 is a free one, as by default. */
    public Builder leaderPorts(int... ports) {
      int[] copy = ports.clone();
      return group(group -> group.leaderPorts(copy));
    }

    /** Sets the name by which clients ask the Sentinels; by default {@code mymaster}. */
    public Builder masterName(String name) {
      return group(group -> group.masterName(name));
    }

    /** Sets the password of the Sentinels; none if it is empty. */
    public Builder sentinelPassword(String password) {
      return group(group -> group.sentinelPassword(password));
    }

    private Builder group(Consumer<EmbeddedReplicationGroup.Builder> call) {
      return option(options -> call.accept((EmbeddedReplicationGroup.Builder) options));
    }

    @Override
    DeploymentFactory factory() {
      Consumer<ServerOptions<?>> calls = calls();
      int count = nodes;
      return factoryOf(
          EmbeddedReplicationGroup.class,
          files -> {
            EmbeddedReplicationGroup.Builder group = MiniRedis.replicationGroup(count);
            calls.accept(group);
            return () -> startAndKeepPorts(group);
          });
    }

    private static Deployment startAndKeepPorts(EmbeddedReplicationGroup.Builder builder) {
      EmbeddedReplicationGroup group = builder.start();
      builder
          .ports(group.nodes().stream().mapToInt(MiniRedis::port).toArray())
          .sentinelPorts(group.nodes().stream().mapToInt(group::sentinelPort).toArray())
          .leaderPorts(group.nodes().stream().mapToInt(group::leaderPort).toArray());
      return group;
    }

    /**
     * Sets a system property while the replication group runs.
     *
     * @param value computes the value, for example {@code EmbeddedReplicationGroup::uri}
     */
    public Builder systemProperty(String name, Function<EmbeddedReplicationGroup, String> value) {
      return computedProperty(
          name, deployment -> value.apply((EmbeddedReplicationGroup) deployment));
    }

    /** Returns the extension for the field. JUnit starts it. */
    public MiniRedisReplicationGroupExtension build() {
      return new MiniRedisReplicationGroupExtension(this);
    }

    @Override
    Builder self() {
      return this;
    }
  }
}
