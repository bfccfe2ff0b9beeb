package io.miniredis.junit;

import io.miniredis.server.MiniRedis;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Starts and stops a test's server, and resets it before each test.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final MiniRedisExtension redis =
 *     MiniRedisExtension.builder().config("maxmemory", "64mb").build();
 * }</pre>
 *
 * <p>In a static field, the server runs during all tests of the class and of its nested classes; in
 * an instance field, during one test. {@link MiniRedisTest} does the same without a field.
 */
public final class MiniRedisExtension
    implements BeforeAllCallback,
        AfterAllCallback,
        BeforeEachCallback,
        AfterTestExecutionCallback,
        AfterEachCallback,
        ParameterResolver {
  private static final String SERVER = "server";

  private final boolean annotated;
  private final SharedServer own;

  /**
   * Creates an extension with the settings of the class's {@link MiniRedisTest}, or with the
   * defaults.
   */
  public MiniRedisExtension() {
    annotated = true;
    own = new SharedServer(new ServerFactory(), false);
  }

  private MiniRedisExtension(Builder builder) {
    annotated = false;
    own = new SharedServer(builder.serverFactory, builder.shared);
  }

  /** Returns a builder for an extension in a field. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * The running server.
   *
   * @throws IllegalStateException if it is not running
   */
  public MiniRedis server() {
    return own.current().server();
  }

  /** The URI for clients: {@code redis://127.0.0.1:41234}, with the password if there is one. */
  public String uri() {
    return server().uri();
  }

  /** The IP address on which the server listens. */
  public String host() {
    return server().host();
  }

  /** The TCP port on which the server listens. */
  public int port() {
    return server().port();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    AnnotationDescriptor annotationDescriptor = descriptor(context);
    if (annotationDescriptor == null) {
      if (find(context) == null) {
        put(context, own.acquire(context));
      }
      own.beginClass(context);
      return;
    }
    if (inSpringContext(annotationDescriptor, context)
        || annotationDescriptor.annotation().scope() == Scope.METHOD) {
      return;
    }
    if (find(context) == null || annotationDescriptor.owner() == context.getRequiredTestClass()) {
      put(context, start(annotationDescriptor, context));
    }
    running(context).beginClass(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    AnnotationDescriptor annotationDescriptor = descriptor(context);
    ServerHandle serverHandle;
    if (annotationDescriptor == null) {
      serverHandle = find(context);
    } else if (inSpringContext(annotationDescriptor, context)) {
      ContextServerLookup.running(context).beginTest(context);
      return;
    } else {
      serverHandle =
          annotationDescriptor.annotation().scope() == Scope.METHOD ? null : find(context);
    }
    if (serverHandle == null) {
      serverHandle =
          annotationDescriptor == null
              ? own.acquire(context)
              : start(annotationDescriptor, context);
      put(context, serverHandle);
    }
    serverHandle.server().beginTest(context);
  }

  /** Reports the server of a failed test before {@code @AfterEach} methods clean up. */
  @Override
  public void afterTestExecution(ExtensionContext context) {
    reportFailure(context);
  }

  private void reportFailure(ExtensionContext context) {
    if (context.getExecutionException().isEmpty()) {
      return;
    }
    MiniRedis server;
    try {
      server = running(context).server();
    } catch (RuntimeException e) {
      return; // the failure is that the server or its Spring context has not started
    }
    FailureReport.attach(context, server, () -> "the server after the failure\n" + server.report());
  }

  @Override
  public void afterEach(ExtensionContext context) {
    reportFailure(context);
    AnnotationDescriptor annotationDescriptor = descriptor(context);
    if (annotationDescriptor != null && inSpringContext(annotationDescriptor, context)) {
      if (ContextServerLookup.isLoaded(context)) { // Spring may have closed a dirty one already
        RunningServer running = ContextServerLookup.of(context);
        running.endTest(context.getUniqueId());
        running.startedServer();
      }
      return;
    }
    ServerHandle serverHandle = find(context);
    if (serverHandle != null) {
      try {
        end(context);
        serverHandle.server().replaceIfEnded();
      } finally {
        serverHandle.server().endTest(context.getUniqueId());
      }
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    end(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return (type == MiniRedis.class || type == MiniRedisAddress.class)
        && !(AnnotationDescriptor.hasSpringContext(context.getRequiredTestClass())
            && ContextServerLookup.isInjectedBySpring(parameter, context));
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    MiniRedis server = running(context).server();
    return parameter.getParameter().getType() == MiniRedis.class
        ? server
        : MiniRedisAddress.of(server);
  }

  private RunningServer running(ExtensionContext context) {
    AnnotationDescriptor annotationDescriptor = descriptor(context);
    if (annotationDescriptor != null && inSpringContext(annotationDescriptor, context)) {
      return ContextServerLookup.of(context);
    }
    boolean early =
        annotationDescriptor != null
            && annotationDescriptor.annotation().scope() == Scope.METHOD
            && context.getTestMethod().isEmpty();
    ServerHandle serverHandle = early ? null : find(context);
    if (serverHandle == null) {
      throw new ParameterResolutionException(
          "a server with scope METHOD is not running yet: only tests, @BeforeEach and @AfterEach can take"
              + " it as a parameter");
    }
    return serverHandle.server();
  }

  private @Nullable AnnotationDescriptor descriptor(ExtensionContext context) {
    return annotated ? AnnotationDescriptor.of(context.getRequiredTestClass()) : null;
  }

  private static boolean inSpringContext(
      AnnotationDescriptor annotationDescriptor, ExtensionContext context) {
    boolean spring = AnnotationDescriptor.hasSpringContext(context.getRequiredTestClass());
    String error = annotationDescriptor.validationError(spring);
    if (error != null) {
      throw new ExtensionConfigurationException(error);
    }
    return spring;
  }

  private static ServerHandle start(
      AnnotationDescriptor annotationDescriptor, ExtensionContext context) {
    return ServerHandle.owned(
        ServerStarter.start(() -> annotationDescriptor.settings().start(), context));
  }

  private @Nullable ServerHandle find(ExtensionContext context) {
    return store(context).get(SERVER, ServerHandle.class);
  }

  private void put(ExtensionContext context, ServerHandle serverHandle) {
    store(context).put(SERVER, serverHandle);
  }

  private void end(ExtensionContext context) {
    ServerHandle serverHandle = store(context).remove(SERVER, ServerHandle.class);
    if (serverHandle != null) {
      serverHandle.close();
    }
  }

  private ExtensionContext.Store store(ExtensionContext context) {
    return context.getStore(Namespace.create(MiniRedisExtension.class, this));
  }

  /** Configures the extension of a field. */
  public static final class Builder {
    private final ServerFactory serverFactory = new ServerFactory();
    private boolean shared;

    private Builder() {}

    /** Sets any setting of redis.conf by its name. */
    public Builder config(String name, String... values) {
      return server(builder -> builder.config(name, values));
    }

    /** Sets the password for clients. */
    public Builder password(String password) {
      return server(builder -> builder.password(password));
    }

    /**
     * Configures the server with its own builder. Called before each start, in the order of
     * registration.
     */
    public Builder server(Consumer<MiniRedis.Builder> settings) {
      serverFactory.prepare = serverFactory.prepare.andThen(settings);
      return this;
    }

    /** Adds data that the server loads before each test; see {@link MiniRedisTest#load}. */
    public Builder load(String pathOrResource) {
      serverFactory.load.add(pathOrResource);
      return this;
    }

    /** Adds a file that the server loads before each test. */
    public Builder load(Path path) {
      return load(path.toString());
    }

    /**
     * Sets whether the server is reset before each test, to its state after {@code @BeforeAll};
     * default true.
     */
    public Builder reset(boolean beforeEachTest) {
      serverFactory.reset = beforeEachTest;
      return this;
    }

    /**
     * Sets a system property while the server runs.
     *
     * @param value computes the value, for example {@code MiniRedis::uri}
     */
    public Builder systemProperty(String name, Function<MiniRedis, String> value) {
      serverFactory.systemProperties.put(name, value);
      return this;
    }

    /**
     * Keeps the server running until the end of the whole test run, for all classes that share this
     * field. Meant for a base class whose subclasses share a cached Spring context.
     */
    public Builder shared() {
      shared = true;
      return this;
    }

    /** Returns the extension for the field. */
    public MiniRedisExtension build() {
      return new MiniRedisExtension(this);
    }
  }
}
