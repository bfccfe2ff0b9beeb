package io.miniredis.junit;

import io.miniredis.server.Deployment;
import io.miniredis.server.MiniRedis;
import io.miniredis.server.ServerOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Starts and stops a test's server, and resets it before each test.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final MiniRedisExtension redis =
 *     MiniRedisExtension.builder().config("maxmemory 64mb").build();
 * }</pre>
 *
 * <p>In a static field, it runs from before the constructor and {@code @BeforeAll} until the class
 * and its nested classes have ended. In an instance field, it starts after the constructor, and
 * runs for one test; with the life cycle {@code PER_CLASS}, for the class. {@link MiniRedisTest}
 * does the same without a field.
 */
public final class MiniRedisExtension extends FieldExtension {
  /** Creates an extension with the default options, also for {@code @ExtendWith}. */
  public MiniRedisExtension() {
    this(builder());
  }

  private MiniRedisExtension(Builder builder) {
    super(builder);
  }

  /** Returns a builder for an extension in a field. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * The running server.
   *
   * @throws IllegalStateException if the extension has not started, or has ended
   */
  public MiniRedis server() {
    return (MiniRedis) deployment();
  }

  /** Configures the extension of a field. */
  public static final class Builder extends ExtensionOptions<Builder> {

    private final List<String> load = new ArrayList<>();

    private Builder() {}

    /** Sets the port to listen on; 0, the default, for a free one. */
    public Builder port(int port) {
      return server(server -> server.port(port));
    }

    /** Also listens for TLS: see {@link MiniRedis.Builder#tls}. */
    public Builder tls() {
      return server(MiniRedis.Builder::tls);
    }

    /** Sets the port for TLS; 0 for a free one. It needs {@link #tls}, or your own certificate. */
    public Builder tlsPort(int port) {
      return server(server -> server.tlsPort(port));
    }

    /** Adds initial data, as a path or with {@code classpath:}: see {@link MiniRedisTest#load}. */
    public Builder load(String pathOrResource) {
      load.add(pathOrResource);
      return this;
    }

    /** Adds a file with initial data. */
    public Builder load(Path path) {
      return load(path.toString());
    }

    /**
     * Configures the server with its own builder, for options such as {@code replicaOf}. Called
     * before each start, in the order of the calls.
     */
    public Builder server(Consumer<MiniRedis.Builder> settings) {
      return option(options -> settings.accept((MiniRedis.Builder) options));
    }

    @Override
    DeploymentFactory factory() {
      Consumer<ServerOptions<?>> calls = calls();
      List<String> names = List.copyOf(load);
      return factoryOf(
          MiniRedis.class,
          files -> {
            MiniRedis.Builder server = MiniRedis.builder();
            calls.accept(server);
            names.forEach(name -> server.load(files.find(name)));
            return () -> startAndKeepPorts(server);
          });
    }

    private static Deployment startAndKeepPorts(MiniRedis.Builder builder) {
      MiniRedis server = builder.start();
      if (server.port() != 0) {
        builder.port(server.port());
      }
      if (server.tlsPort() != 0) {
        builder.tlsPort(server.tlsPort());
      }
      return server;
    }

    /**
     * Sets a system property while the server runs.
     *
     * @param value computes the value, for example {@code MiniRedis::uri}
     */
    public Builder systemProperty(String name, Function<MiniRedis, String> value) {
      return computedProperty(name, deployment -> value.apply((MiniRedis) deployment));
    }

    /** Returns the extension for the field. JUnit starts it. */
    public MiniRedisExtension build() {
      return new MiniRedisExtension(this);
    }

    @Override
    Builder self() {
      return this;
    }
  }
}
