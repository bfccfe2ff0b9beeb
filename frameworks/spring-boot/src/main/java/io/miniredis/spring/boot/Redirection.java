package io.miniredis.spring.boot;

import io.miniredis.server.MiniRedis;
import io.miniredis.spring.RedisPropertySource;
import io.miniredis.spring.ServerAddress;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Leads one context to an embedded server, instead of the Redis that the application names: under a
 * test, or if {@code mini-redis.enabled=true} requests it. Every hook passes through this decision.
 *
 * <p>It depends on no auto-configuration, and acts twice. Before the configuration classes are
 * read, it hides the application's address from conditions and registrars. After that all bean
 * definitions and property files are known, so it chooses the server: that of a JUnit annotation, a
 * bean of this context or of an ancestor, or else a {@link ContextServer}.
 */
final class Redirection implements BeanDefinitionRegistryPostProcessor {
  /** Its name if it is found as a bean. */
  static final String BEAN = "miniRedisRedirection";

  /** A context may pass several hooks. The first one registers this bean. */
  static final String MARKER = "miniRedisOfContext";

  private static final Logger LOG = LoggerFactory.getLogger(Redirection.class);
  private static final String SERVER = "miniRedis";

  /** An application may have several contexts. */
  private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

  private final ConfigurableEnvironment environment;
  private final ContextServer own;
  private final AddressProperties properties;
  private final boolean isUnderTest = TestFrameworks.isAnyRunning();
  private boolean isFirst;

  Redirection(ConfigurableEnvironment environment) {
    this.environment = environment;
    this.own = new ContextServer(environment);
    this.properties = new AddressProperties(environment);
  }

  @Override
  public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
    DefaultListableBeanFactory beans = (DefaultListableBeanFactory) registry;
    isFirst = !beans.containsSingleton(MARKER);
    if (!isFirst) {
      return;
    }
    beans.registerSingleton(MARKER, own);
    beans.registerDisposableBean(MARKER, own::close); // the first one is destroyed last
    if (!isEnabled()) {
      properties.restore(); // a parent context hands its sources down
    } else if (hasAnnotation()) {
      properties.preferAnnotation();
    } else {
      own.joinCallingTest();
      properties.redirectExisting(new Lookup(hasServer(beans) ? bean(beans) : own::start));
    }
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
    if (!isFirst) {
      return;
    }
    if (!isEnabled()) {
      properties.restore();
      if (request() == null && !isBootstrap() && !HAS_WARNED.getAndSet(true)) {
        LOG.warn(
            "mini-redis-spring-boot is on the class path, but no test is running, so this"
                + " application uses the Redis that it is configured with. Give that dependency"
                + " test scope, or set mini-redis.enabled=true to run on an embedded server."
                + " mini-redis.enabled=false silences this warning");
      }
      return;
    }
    DefaultListableBeanFactory beans = (DefaultListableBeanFactory) factory;
    if (hasAnnotation()) {
      MiniRedisProperties.refuseAll(environment, "the test's annotation");
      properties.preferAnnotation();
      if (hasServer(beans)) {
        ConnectionDetails.redirect(beans, environment, new Lookup(bean(beans)));
      } else {
        ConnectionDetails.refuseTheApplications(beans);
      }
    } else {
      Lookup server = new Lookup(chooseServer(beans));
      properties.redirectAll(server);
      ConnectionDetails.redirect(beans, environment, server);
    }
    beans.addBeanPostProcessor(properties);
  }

  private Supplier<@Nullable MiniRedis> chooseServer(DefaultListableBeanFactory beans) {
    String[] local = serverNames(beans);
    if (local.length > 0) {
      MiniRedisProperties.refuseAll(environment, "the bean '" + local[0] + "'");
    }
    if (hasServer(beans)) {
      return bean(beans);
    }
    MiniRedisProperties.refuseUnknown(environment);
    RootBeanDefinition server = new RootBeanDefinition(MiniRedis.class, own::start);
    server.setDestroyMethodName(""); // it outlives all other beans
    register(beans, SERVER, server);
    if (isUnderTest) {
      beans.registerSingleton("miniRedisBaseline", new StartBaseline(own, beans));
    }
    if (request() != null) {
      own.start(); // also for a client that knows the fixed port, and reads no property
    }
    return own::start;
  }

  static void register(BeanDefinitionRegistry beans, String name, RootBeanDefinition bean) {
    bean.setLazyInit(true);
    // Spring's AOT cannot generate code for a supplier. The hook registers it again at run time.
    bean.setAttribute("aotProcessingIgnoreRegistration", true);
    beans.registerBeanDefinition(name, bean);
  }

  private boolean isEnabled() {
    return Objects.requireNonNullElse(request(), isUnderTest) && !isBootstrap();
  }

  /** The value of the property; null if it is not set. */
  private @Nullable Boolean request() {
    return environment.getProperty("mini-redis.enabled", Boolean.class);
  }

  /** Spring Cloud's parent context, which does not see the application's properties. */
  private boolean isBootstrap() {
    PropertySource<?> bootstrap = environment.getPropertySources().get("bootstrap");
    return bootstrap != null && bootstrap.containsProperty("spring.config.name");
  }

  /** Whether an annotation of mini-redis-junit has started a server, a cluster or a group. */
  private boolean hasAnnotation() {
    return environment.getPropertySources().contains(RedisPropertySource.NAME);
  }

  /** The nearest server of a context, if it has started; this starts none. */
  static @Nullable MiniRedis startedServer(@Nullable BeanFactory factory) {
    if (!(factory instanceof ConfigurableListableBeanFactory beans)) {
      return null;
    }
    for (String name : serverNames(beans)) {
      if (beans.getSingleton(name) instanceof MiniRedis server) {
        return server;
      }
    }
    MiniRedis own =
        beans.getSingleton(MARKER) instanceof ContextServer server ? server.started() : null;
    return own != null ? own : startedServer(beans.getParentBeanFactory());
  }

  private static String[] serverNames(ConfigurableListableBeanFactory beans) {
    return beans.getBeanNamesForType(MiniRedis.class, true, false);
  }

  private static boolean hasServer(@Nullable BeanFactory factory) {
    return factory instanceof ConfigurableListableBeanFactory beans
        && (serverNames(beans).length > 0 || hasServer(beans.getParentBeanFactory()));
  }

  /** Supplies the nearest bean; null while it is built, since it may read the properties. */
  private static Supplier<@Nullable MiniRedis> bean(ConfigurableListableBeanFactory beans) {
    String[] names = serverNames(beans);
    if (names.length == 0
        && beans.getParentBeanFactory() instanceof ConfigurableListableBeanFactory parent) {
      return bean(parent);
    }
    return () -> {
      for (String name : names) {
        if (beans.isCurrentlyInCreation(name)) {
          return null;
        }
      }
      return beans.getBean(MiniRedis.class);
    };
  }

  /** Asks for the server once, so that a closed context starts no second one. */
  private static final class Lookup implements Supplier<@Nullable ServerAddress> {
    private final Supplier<@Nullable MiniRedis> server;
    private volatile @Nullable ServerAddress address;

    Lookup(Supplier<@Nullable MiniRedis> server) {
      this.server = server;
    }

    @Override
    public @Nullable ServerAddress get() {
      MiniRedis found = address == null ? server.get() : null;
      if (found != null) {
        address = ServerAddress.of(found.uri());
      }
      return address;
    }
  }
}
