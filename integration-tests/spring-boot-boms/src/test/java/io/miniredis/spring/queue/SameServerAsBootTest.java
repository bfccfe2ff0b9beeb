package io.miniredis.spring.queue;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.util.ReflectionTestUtils.getField;
import static org.springframework.test.util.ReflectionTestUtils.invokeMethod;

import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.util.ClassUtils;

/** The oracle for the starter's address is Boot's own Redis client. Neither of them connects. */
class SameServerAsBootTest {
  private static final String BOOT_4 =
      "org.springframework.boot.data.redis.autoconfigure.DataRedis";
  private static final String BOOT_3 = "org.springframework.boot.autoconfigure.data.redis.Redis";
  private static final boolean IS_BOOT_4 = ClassUtils.isPresent(BOOT_4 + "Properties", null);

  private static Class<?> boot(String name) {
    return ClassUtils.resolveClassName((IS_BOOT_4 ? BOOT_4 : BOOT_3) + name, null);
  }

  private static ApplicationContextRunner application(String properties) {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(boot("AutoConfiguration")))
        .withPropertyValues(
            Stream.of(properties.split(" "))
                .map("spring.data.redis."::concat)
                .toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "client-name=shop",
        "host=a_1.localhost port=1 database=2 username=u password=p",
        "host=a.localhost username=nopass",
        "host=b.localhost password=q database=3 url=redis://u:p%40+@a.localhost:1/2",
        "password=q database=3 url=redis://a.localhost:1",
        "url=rediss://p@a.localhost:1",
        "url=redis://:p@a.localhost:1",
        "cluster.nodes=node_1.localhost:1,[::1]:2 username=u password=p database=2",
        "cluster.nodes=a.localhost:1 url=rediss://u:p@b.localhost:2/3",
        "sentinel.master=m sentinel.nodes=sentinel_1.localhost:1,b.localhost:2 username=u password=p database=2",
        "sentinel.master=m sentinel.nodes=a.localhost:1 sentinel.username=s sentinel.password=t",
        "sentinel.master=m sentinel.nodes=a.localhost:1 cluster.nodes=b.localhost:2 url=redis://u:p@c.localhost:3/4"
      })
  void forProperties(String properties) {
    assertSame(application(properties));
    assertSame(application(properties + " ssl.enabled=true"));
  }

  static Stream<Arguments> details() {
    return Stream.of("Standalone", "Sentinel", "Cluster", "MasterReplica")
        .filter(topology -> IS_BOOT_4 || !topology.equals("MasterReplica"))
        .flatMap(
            topology ->
                Stream.of(
                    Arguments.of(topology, false, "host=other.localhost password=other database=9"),
                    Arguments.of(topology, true, "ssl.enabled=false"),
                    Arguments.of(topology, false, "url=rediss://other.localhost:1")));
  }

  @ParameterizedTest
  @MethodSource("details")
  void forConnectionDetails(String topology, boolean hasBundle, String properties) {
    assertSame(
        withDetails(application(properties), boot("ConnectionDetails"), topology, hasBundle));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Standalone", "Sentinel", "Cluster"})
  void butTlsThatThePropertiesAskForIsKeptBesideDetails(String topology) {
    withDetails(application("ssl.enabled=true"), boot("ConnectionDetails"), topology, false)
        .run(
            context ->
                assertThat(new RedisAddress(context.getEnvironment(), context).uris())
                    .isNotEmpty()
                    .allMatch(RedisURI::isSsl));
  }

  private static <T> ApplicationContextRunner withDetails(
      ApplicationContextRunner application, Class<T> type, String topology, boolean hasBundle) {
    Map<String, Object> values =
        new HashMap<>(
            Map.of(
                "Username",
                "u",
                "Password",
                "p",
                "Host",
                "a.localhost",
                "Port",
                1,
                "Database",
                2,
                "Master",
                "m"));
    values.put("SslBundle", hasBundle ? SslBundle.systemDefault() : null);
    return application.withBean(type, () -> details(type, topology, values));
  }

  /** The interfaces of Boot 3.5 and 4 differ in their packages, and in where the bundle is. */
  private static <T> T details(Class<T> type, String topology, Map<String, Object> values) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          String name = method.getName().replaceFirst("^get", "");
          if (name.equals(topology)) {
            return details(method.getReturnType(), topology, values);
          } else if (name.equals("Nodes")) {
            var node =
                ((ParameterizedType) method.getGenericReturnType()).getActualTypeArguments()[0];
            var create = ((Class<?>) node).getConstructor(String.class, int.class);
            return List.of(
                create.newInstance("node_1.localhost", 1), create.newInstance("b.localhost", 2));
          }
          return switch (name) {
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> 0;
            default -> values.get(name);
          };
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static void assertSame(ApplicationContextRunner application) {
    application.run(
        context ->
            assertThat(describe(new RedisAddress(context.getEnvironment(), context).uris()))
                .isEqualTo(describe(uris(context.getBean(LettuceConnectionFactory.class)))));
  }

  private static List<RedisURI> uris(LettuceConnectionFactory factory) {
    AbstractRedisClient client = factory.getRequiredNativeClient();
    List<RedisURI> uris = new ArrayList<>();
    if (getField(factory, "configuration") instanceof RedisStaticMasterReplicaConfiguration group) {
      group
          .getNodes()
          .forEach(
              node ->
                  uris.add(
                      invokeMethod(
                          factory,
                          "createRedisURIAndApplySettings",
                          node.getHostName(),
                          node.getPort())));
    } else if (client instanceof RedisClusterClient) {
      ((Iterable<?>) getField(client, "initialUris")).forEach(uri -> uris.add((RedisURI) uri));
    } else {
      uris.add((RedisURI) getField(client, "redisURI"));
    }
    return uris;
  }

  private static String describe(List<RedisURI> uris) {
    return uris.stream().map(SameServerAsBootTest::describe).sorted().collect(joining(" "));
  }

  private static String describe(RedisURI uri) {
    RedisCredentials login = uri.getCredentialsProvider().resolveCredentials().block();
    return (uri.isSsl() ? "tls:" : "")
        + (login.hasUsername() ? login.getUsername() : "")
        + (":" + (login.hasPassword() ? new String(login.getPassword()) : "") + "@")
        + (uri.getSentinels().isEmpty()
            ? uri.getHost() + ":" + uri.getPort()
            : uri.getSentinelMasterId() + "(" + describe(uri.getSentinels()) + ")")
        + ("/" + uri.getDatabase());
  }
}
