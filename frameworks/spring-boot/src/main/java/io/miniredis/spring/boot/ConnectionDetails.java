package io.miniredis.spring.boot;

import io.miniredis.spring.ServerAddress;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Spring Boot's connection details for the test's server, which they always describe as a single
 * one. Boot 3 and 4 have the same interface in different packages, so this is a proxy.
 */
final class ConnectionDetails implements InvocationHandler {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionDetails.class);
  private static final String BEAN = "miniRedisConnectionDetails";
  private static final List<String> TYPES =
      List.of(
          "org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails",
          "org.springframework.boot.autoconfigure.data.redis.RedisConnectionDetails");
  private static final String REDISSONS_STARTER = "org.redisson.spring.starter.RedissonProperties";
  private static final String TEST_CONFIGURATION =
      "org.springframework.boot.test.context.TestConfiguration";

  private final Environment environment;
  private final Supplier<@Nullable ServerAddress> server;

  private ConnectionDetails(Environment environment, Supplier<@Nullable ServerAddress> server) {
    this.environment = environment;
    this.server = server;
  }

  /** Makes the server's details the primary ones, unless the test has declared others. */
  static void redirect(
      DefaultListableBeanFactory beans,
      Environment environment,
      Supplier<@Nullable ServerAddress> server) {
    if (ClassUtils.isPresent(REDISSONS_STARTER, beans.getBeanClassLoader())) {
      beans.addBeanPostProcessor(new SingleServer());
    }
    Class<?> type = type(beans);
    if (type == null || testDeclares(beans, type)) {
      return;
    }
    for (String name : beans.getBeanNamesForType(type, true, false)) {
      if (repeatsTheProperties(beans, name)) {
        beans.removeBeanDefinition(name);
        continue;
      }
      if (beans.containsBeanDefinition(name)) {
        beans.getBeanDefinition(name).setPrimary(false);
      }
      LOG.warn(
          "This Spring context connects to Mini-Redis, not to the Redis of the bean '{}'. To use"
              + " that one, declare it in a @TestConfiguration or set mini-redis.enabled=false",
          name);
    }
    InvocationHandler details = new ConnectionDetails(environment, server);
    RootBeanDefinition bean = new RootBeanDefinition(type);
    bean.setInstanceSupplier(
        () -> Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, details));
    bean.setPrimary(true);
    Redirection.register(beans, BEAN, bean);
  }

  /** The nodes of a cluster or a group are only in the properties, which details would hide. */
  static void refuseTheApplications(ConfigurableListableBeanFactory beans) {
    Class<?> type = type(beans);
    if (type == null || testDeclares(beans, type)) {
      return;
    }
    for (String name : beans.getBeanNamesForType(type, true, false)) {
      if (!repeatsTheProperties(beans, name)) {
        throw new IllegalStateException(
            "the test's annotation has started nodes, but the bean '"
                + name
                + "' would connect the Spring context to another Redis. Leave that bean out of"
                + " the test (@Profile), or declare it in a @TestConfiguration");
      }
    }
  }

  private static @Nullable Class<?> type(ConfigurableListableBeanFactory beans) {
    ClassLoader loader = beans.getBeanClassLoader();
    for (String name : TYPES) {
      if (ClassUtils.isPresent(name, loader)) {
        return ClassUtils.resolveClassName(name, loader);
      }
    }
    return null;
  }

  private static boolean repeatsTheProperties(ConfigurableListableBeanFactory beans, String name) {
    return beans.containsBeanDefinition(name)
        && typeName(beans, name).matches("org\\.springframework\\.boot\\..*\\.Properties\\w+");
  }

  private static boolean testDeclares(@Nullable BeanFactory factory, Class<?> type) {
    return factory instanceof ConfigurableListableBeanFactory beans
        && (Stream.of(beans.getBeanNamesForType(type, true, false))
                .anyMatch(name -> isOfTheTest(beans, name))
            || testDeclares(beans.getParentBeanFactory(), type));
  }

  /** Whether the details come from {@code @ServiceConnection} or a {@code @TestConfiguration}. */
  private static boolean isOfTheTest(ConfigurableListableBeanFactory beans, String name) {
    if (typeName(beans, name).matches("org\\.springframework\\..*ContainerConnectionDetails")) {
      return true;
    }
    if (!beans.containsBeanDefinition(name)) {
      return false;
    }
    BeanDefinition bean = beans.getBeanDefinition(name);
    String configuration = bean.getFactoryBeanName();
    String staticOwner = bean.getBeanClassName();
    Class<?> owner =
        configuration != null
            ? beans.getType(configuration, false)
            : staticOwner == null
                ? null
                : ClassUtils.resolveClassName(staticOwner, beans.getBeanClassLoader());
    return owner != null
        && MergedAnnotations.from(owner, SearchStrategy.TYPE_HIERARCHY)
            .isPresent(TEST_CONFIGURATION);
  }

  private static String typeName(ConfigurableListableBeanFactory beans, String name) {
    Class<?> type = beans.getType(name, false);
    return type == null ? "" : type.getName();
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a proxy has no other identity
  public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    return switch (method.getName()) {
      case "getPassword" -> address().password();
      case "getStandalone" ->
          method
              .getReturnType()
              .getMethod("of", String.class, int.class, int.class)
              .invoke(null, address().host(), address().port(), database());
      case "equals" -> proxy == arguments[0];
      case "hashCode" -> hashCode();
      case "toString" -> "the connection details of Mini-Redis";
      default -> InvocationHandler.invokeDefault(proxy, method, arguments);
    };
  }

  private int database() {
    return environment.getProperty("spring.data.redis.database", Integer.class, 0);
  }

  private ServerAddress address() {
    return Objects.requireNonNull(
        server.get(), "the MiniRedis bean cannot depend on the connection details of Redis");
  }

  /** Redisson's starter chooses between Sentinel, cluster and one server by Boot's properties. */
  private static final class SingleServer implements BeanPostProcessor {
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      String type = bean.getClass().getName();
      if (type.startsWith("org.springframework.boot.") && type.endsWith("RedisProperties")) {
        BeanWrapper properties = new BeanWrapperImpl(bean);
        Stream.of("sentinel", "cluster", "masterreplica")
            .filter(properties::isWritableProperty)
            .forEach(group -> properties.setPropertyValue(group, null));
      }
      return bean;
    }
  }
}
