package io.miniredis.quarkus;

import io.miniredis.junit.ApplicationServer;
import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import io.quarkus.test.junit.callback.QuarkusTestBeforeClassCallback;
import java.util.Map;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jspecify.annotations.Nullable;

/**
 * Runs a server for each application that Quarkus starts for tests. It is public for the {@code
 * ServiceLoader} only.
 */
public final class MiniRedisTestResource
    implements QuarkusTestResourceLifecycleManager, QuarkusTestBeforeClassCallback {
  private @Nullable ApplicationServer server;

  /** Called by Quarkus. */
  public MiniRedisTestResource() {}

  /** Starts the server. Unlike {@link #start}, this runs on the thread of the test. */
  @Override
  public void init(Map<String, String> arguments) {
    Config config = ConfigProvider.getConfig();
    if (ClientProperties.isEnabled(name -> config.getConfigValue(name).getValue())) {
      server = ApplicationServer.startShared();
    }
  }

  /** Returns the properties for a packaged application, which has no interceptor of ours. */
  @Override
  public Map<String, String> start() {
    if (server == null) {
      return Map.of();
    }
    ClientProperties properties = new ClientProperties(server);
    Map<String, String> all = properties.all(ConfigProvider.getConfig());
    RedisConfigInterceptor.redirect(properties);
    return all;
  }

  /** After other resources, so that our properties replace theirs. */
  @Override
  public int order() {
    return Integer.MAX_VALUE;
  }

  @Override
  public void beforeClass(Class<?> testClass) {
    ApplicationServer.sharedApplicationHasStarted();
  }

  @Override
  public void inject(TestInjector injector) {
    if (server != null) {
      ApplicationServer.sharedApplicationHasStarted(); // integration tests have no callbacks
      Object instance = server.instance();
      injector.injectIntoFields(
          instance,
          field ->
              field.getType().isInstance(instance)
                  && field.getType().getName().startsWith("io.miniredis."));
    }
  }

  @Override
  public void stop() {
    if (server != null) {
      server = null;
      RedisConfigInterceptor.redirect(null);
      ApplicationServer.stopShared();
    }
  }
}
