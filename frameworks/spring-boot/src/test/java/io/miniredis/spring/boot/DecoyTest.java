package io.miniredis.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.junit.MiniRedisCluster;
import io.miniredis.junit.MiniRedisTest;
import io.miniredis.server.MiniRedis;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.autoconfigure.json.JsonTest;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.context.annotation.PropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.data.redis.RedisConnectionFailureException;
import org.springframework.data.redis.connection.ReactiveRedisConnectionFactory;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.ReactiveStringRedisTemplate;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.ContextHierarchy;
import org.springframework.test.context.DynamicPropertyRegistrar;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.util.ClassUtils;

/**
 * A decoy listens on the application's address. No kind of context connects to it, unless asked.
 */
class DecoyTest {
  private static final String FILE = "classpath:application-decoy.properties";
  private static final String ADDRESS = "127.0.0.1:${decoy.port}";
  private static MiniRedis decoy;

  @BeforeAll
  static void startTheDecoy() {
    decoy = MiniRedis.start();
    System.setProperty("decoy.port", Integer.toString(decoy.port()));
  }

  @AfterAll
  static void stopTheDecoy() {
    System.clearProperty("decoy.port");
    decoy.close();
  }

  /** Spring Boot's configuration for Redis, which has another name in each version. */
  static class BootsRedis implements ImportSelector {
    @Override
    public String[] selectImports(AnnotationMetadata importer) {
      return Stream.of(
              "org.springframework.boot.autoconfigure.data.redis.RedisAutoConfiguration",
              "org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration")
          .filter(name -> ClassUtils.isPresent(name, null))
          .toArray(String[]::new);
    }
  }

  @Import(BootsRedis.class)
  static class Imported {}

  @ImportAutoConfiguration(BootsRedis.class)
  @PropertySource(FILE)
  static class AutoImported {}

  @PropertySource(FILE)
  static class HandMade {
    @Bean
    LettuceConnectionFactory factory(
        @Value("${spring.data.redis.host}") String host,
        @Value("${spring.data.redis.port}") int port) {
      return new LettuceConnectionFactory(host, port);
    }
  }

  static class HandMadeWithTheOldPrefix {
    @Bean
    LettuceConnectionFactory factory(@Value("${spring.redis.port}") int port) {
      return new LettuceConnectionFactory("127.0.0.1", port);
    }
  }

  /** Reads the address before any bean exists, as the starters of some libraries do. */
  record Registrar(Environment environment) implements ImportBeanDefinitionRegistrar {
    @Override
    public void registerBeanDefinitions(AnnotationMetadata importer, BeanDefinitionRegistry beans) {
      int port = environment.getRequiredProperty("spring.data.redis.port", int.class);
      beans.registerBeanDefinition(
          "factory",
          new RootBeanDefinition(
              LettuceConnectionFactory.class,
              () -> new LettuceConnectionFactory("127.0.0.1", port)));
    }
  }

  @Import(Registrar.class)
  static class Registered {}

  @PropertySource(FILE)
  @Import(Registrar.class)
  static class RegisteredWithAFile {}

  static class LateProperties {
    @Bean
    DynamicPropertyRegistrar late() {
      return registry -> registry.add("spring.data.redis.port", decoy::port);
    }
  }

  static class Empty {}

  @SpringBootTest(classes = Imported.class)
  @ActiveProfiles("decoy")
  static class WithoutAutoConfiguration {}

  @SpringBootTest(classes = Imported.class)
  static class WithBootsDefaults {}

  @SpringBootTest(classes = AutoImported.class, properties = "spring.main.lazy-initialization=true")
  static class Lazy {}

  @JsonTest
  @ContextConfiguration(classes = Imported.class)
  @ActiveProfiles("decoy")
  static class Slice {}

  @SpringJUnitConfig(Imported.class)
  @TestPropertySource(properties = "spring.data.redis.url=redis://user:secret@" + ADDRESS)
  static class PlainSpring {}

  @SpringJUnitConfig(Imported.class)
  @TestPropertySource(
      properties = {
        "spring.data.redis.client-type=jedis",
        "spring.data.redis.sentinel.master=main",
        "spring.data.redis.sentinel.nodes=" + ADDRESS
      })
  static class JedisWithSentinels {}

  @SpringJUnitConfig(Imported.class)
  @TestPropertySource(properties = "spring.data.redis.masterreplica.nodes=" + ADDRESS)
  static class MasterAndReplicas {}

  @SpringJUnitConfig(HandMadeWithTheOldPrefix.class)
  @TestPropertySource(properties = "spring.redis.port=${decoy.port}")
  static class OldPrefix {}

  @SpringJUnitConfig(Registered.class)
  @TestPropertySource(FILE)
  static class EarlyReader {}

  @SpringJUnitConfig(RegisteredWithAFile.class)
  static class EarlyReaderOfAFile {}

  @SpringJUnitConfig(HandMadeWithTheOldPrefix.class)
  @MiniRedisTest
  static class LateOldPrefixBesideTheAnnotation {
    @DynamicPropertySource
    static void properties(DynamicPropertyRegistry registry) {
      registry.add("spring.redis.port", decoy::port);
    }
  }

  @SpringJUnitConfig(HandMade.class)
  static class DynamicProperties {
    @DynamicPropertySource
    static void properties(DynamicPropertyRegistry registry) {
      registry.add("spring.data.redis.port", decoy::port);
    }
  }

  @SpringJUnitConfig({HandMade.class, LateProperties.class})
  static class DynamicPropertiesOfABean {}

  @MiniRedisTest
  static class DynamicPropertiesBesideTheAnnotation extends DynamicPropertiesOfABean {}

  @ContextHierarchy({
    @ContextConfiguration(classes = HandMade.class),
    @ContextConfiguration(classes = Empty.class)
  })
  static class RedisInTheParent {}

  @ContextHierarchy({
    @ContextConfiguration(classes = Empty.class),
    @ContextConfiguration(classes = AutoImported.class)
  })
  static class RedisInTheChild {}

  @ParameterizedTest
  @ValueSource(
      classes = {
        WithoutAutoConfiguration.class,
        WithBootsDefaults.class,
        Lazy.class,
        Slice.class,
        PlainSpring.class,
        JedisWithSentinels.class,
        MasterAndReplicas.class,
        OldPrefix.class,
        EarlyReader.class,
        EarlyReaderOfAFile.class,
        LateOldPrefixBesideTheAnnotation.class,
        DynamicProperties.class,
        DynamicPropertiesOfABean.class,
        DynamicPropertiesBesideTheAnnotation.class,
        RedisInTheParent.class,
        RedisInTheChild.class
      })
  void theContextOfATestClassUsesItsOwnServer(Class<?> testClass) {
    TestContext test = new TestContextManager(testClass).getTestContext();
    try {
      assertUsesItsOwnServer(test.getApplicationContext());
    } finally {
      test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
    }
  }

  static Stream<Named<Supplier<ConfigurableApplicationContext>>> contextsByHand() {
    return Stream.of(
        Named.of("an application", () -> application(Imported.class).profiles("decoy").run()),
        Named.of(
            "an application with environment variables",
            () -> application(Imported.class).environment(withVariables()).run()),
        Named.of(
            "an application with a parent",
            () -> application(Empty.class).child(HandMade.class).run()),
        Named.of(
            "a context that imports an auto-configuration",
            () -> new AnnotationConfigApplicationContext(AutoImported.class)));
  }

  @ParameterizedTest
  @MethodSource("contextsByHand")
  void aContextByHandUsesItsOwnServer(Supplier<ConfigurableApplicationContext> start) {
    try (ConfigurableApplicationContext context = start.get();
        var parent = (ConfigurableApplicationContext) context.getParent()) {
      assertUsesItsOwnServer(context);
    }
  }

  @Test
  void aRunnerTakesTheInitializer() {
    ApplicationContextRunner runner =
        new ApplicationContextRunner().withInitializer(new MiniRedisInitializer());

    runner.withUserConfiguration(HandMade.class).run(DecoyTest::assertUsesItsOwnServer);
  }

  @PropertySource("classpath:decoy-sentinel.properties")
  static class SentinelsInAFile {}

  @SpringJUnitConfig({Imported.class, SentinelsInAFile.class})
  @MiniRedisCluster
  static class ClusterBesideSentinels {}

  @Test
  void aClusterHidesTheSentinelsOfAFile() {
    TestContext test = new TestContextManager(ClusterBesideSentinels.class).getTestContext();
    try {
      ApplicationContext context = test.getApplicationContext();

      assertThatThrownBy(() -> context.getBean(StringRedisTemplate.class).hasKey("key"))
          .isInstanceOf(RedisConnectionFailureException.class);
      assertThat(connectionsOfTheDecoy()).isEqualTo("0");
    } finally {
      test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
    }
  }

  @SpringJUnitConfig(Imported.class)
  @TestPropertySource(properties = {"mini-redis.password=a", "mini-redis.config.requirepass=b"})
  static class OptionAndSetting {}

  @Test
  void anOptionBesideItsSettingIsRefused() {
    TestContext test = new TestContextManager(OptionAndSetting.class).getTestContext();

    assertThatThrownBy(test::getApplicationContext)
        .hasStackTraceContaining(
            "mini-redis.config.requirepass and mini-redis.password set the same option");
  }

  @SpringJUnitConfig(AutoImported.class)
  static class Asking {
    @DynamicPropertySource
    static void properties(DynamicPropertyRegistry registry) {
      registry.add("mini-redis.enabled", () -> false);
    }
  }

  @Test
  void aContextThatAsksReachesTheDecoy() {
    TestContext test = new TestContextManager(Asking.class).getTestContext();
    test.getApplicationContext().getBean(StringRedisTemplate.class).opsForValue().set("k", "v");
    test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);

    assertThat(decoy.execute("GET", "k").text()).isEqualTo("v");
    assertThat(connectionsOfTheDecoy()).isNotEqualTo("0");
    decoy.execute("CONFIG", "RESETSTAT");
  }

  @SpringJUnitConfig(Empty.class)
  @TestPropertySource(properties = "mini-redis.config.maxmemory=64mb")
  @MiniRedisTest
  static class OptionBesideTheAnnotation {}

  @Test
  void anOptionBesideTheAnnotationIsRefused() {
    TestContext test = new TestContextManager(OptionBesideTheAnnotation.class).getTestContext();

    assertThatThrownBy(test::getApplicationContext)
        .hasStackTraceContaining("mini-redis.config.maxmemory would be ignored");
  }

  private static void assertUsesItsOwnServer(ApplicationContext context) {
    RedisConnectionFactory factory = context.getBean(RedisConnectionFactory.class);
    new StringRedisTemplate(factory).opsForValue().set("key", "value");
    if (factory instanceof ReactiveRedisConnectionFactory reactive) {
      assertThat(new ReactiveStringRedisTemplate(reactive).hasKey("key").block()).isTrue();
    }

    assertThat(connectionsOfTheDecoy()).isEqualTo("0");
    assertThat(context.getBean(MiniRedis.class).execute("GET", "key").text()).isEqualTo("value");
  }

  private static String connectionsOfTheDecoy() {
    String stats = decoy.execute("INFO", "stats").text();
    return stats.replaceAll("(?s).*total_connections_received:(\\d+).*", "$1");
  }

  private static SpringApplicationBuilder application(Class<?> source) {
    return new SpringApplicationBuilder(source).web(WebApplicationType.NONE);
  }

  private static StandardEnvironment withVariables() {
    StandardEnvironment environment = new StandardEnvironment();
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    Map<String, Object> variables =
        Map.of(
            "SPRING_DATA_REDIS_CLUSTER_NODES_0", "127.0.0.1:" + decoy.port(),
            "SPRING_DATA_REDIS_PASSWORD", "secret",
            "SPRING_DATA_REDIS_SSL_ENABLED", "true");
    environment
        .getPropertySources()
        .replace(name, new SystemEnvironmentPropertySource(name, variables));
    return environment;
  }
}
