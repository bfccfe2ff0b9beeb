package io.miniredis.spring.queue;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisURI;
import io.miniredis.server.MiniRedis;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class RedisAddressTest {
  private static void assertAddress(ApplicationContextRunner application, String expected) {
    application.run(context ->
        assertThat(describe(new RedisAddress(context.getEnvironment(), context).uris()))
            .isEqualTo(expected));
  }

  private static String describe(List<RedisURI> uris) {
    return uris.stream().map(RedisAddressTest::describe).collect(joining(" "));
  }

  private static String describe(RedisURI uri) {
    RedisCredentials login =
        uri.getCredentialsProviderAsync().resolveCredentialsAsync().toCompletableFuture().join();
    return (uri.isSsl() ? "tls:" : "")
        + (login.hasUsername() ? login.getUsername() + ":" : "")
        + (login.hasPassword() ? new String(login.getPassword()) + "@" : "")
        + (uri.getSentinels().isEmpty()
            ? (uri.getSocket() == null ? uri.getHost() + ":" + uri.getPort() : uri.getSocket())
            : uri.getSentinelMasterId() + "(" + describe(uri.getSentinels()) + ")")
        + (uri.getDatabase() == 0 ? "" : "/" + uri.getDatabase());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          client-name=shop                                     | localhost:6379
          host=a port=1 database=2 username=u password=p       | u:p@a:1/2
          host=a ssl.enabled=true                              | tls:a:6379
          host=b url=rediss://u:p@a:1/2                        | tls:u:p@a:1/2
          url=redis-socket://p@/run/jobs.sock?database=2       | p@/run/jobs.sock/2
          cluster.nodes=a:1,b:2 password=p database=2          | p@a:1 p@b:2
          cluster.nodes[0]=a:1 cluster.nodes[1]=b:2            | a:1 b:2
          masterreplica.nodes=a:1,b:2 database=2               | a:1/2 b:2/2
          sentinel.master=x sentinel.nodes=a:1,b:2 password=p  | p@x(a:1 b:2)
          sentinel.master=m sentinel.nodes=a:1 sentinel.password=s database=2 ssl.enabled=true | tls:m(tls:s@a:1)/2
          """)
  void thePropertiesOfSpringBootNameTheServers(String properties, String expected) {
    String[] all =
        ("spring.data.redis." + properties.replace(" ", " spring.data.redis.")).split(" ");
    assertAddress(new ApplicationContextRunner().withPropertyValues(all), expected);
  }

  @Test
  void anSslBundleNamesTheTrustedCertificate() {
    try (MiniRedis server = MiniRedis.builder().port(0).tls().start()) {
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(SslAutoConfiguration.class, QueueAutoConfiguration.class))
          .withPropertyValues(
              "spring.data.redis.host=127.0.0.1",
              "spring.data.redis.port=" + server.tlsPort(),
              "spring.data.redis.ssl.bundle=jobs",
              "spring.ssl.bundle.pem.jobs.truststore.certificate=" + server.certificatePem())
          .run(context -> context.getBean(QueueTemplate.class).put("emails", "x"));

      assertThat(server.execute("Q.LEN", "emails").number()).isOne();
    }
  }

  @Test
  void connectionDetailsComeBeforeTheProperties() {
    DataRedisConnectionDetails details =
        new DataRedisConnectionDetails() {
          @Override
          public String getPassword() {
            return "p";
          }

          @Override
          public Cluster getCluster() {
            return () -> List.of(new Node("a", 1), new Node("b", 2));
          }
        };
    assertAddress(
        new ApplicationContextRunner()
            .withPropertyValues("spring.data.redis.host=production")
            .withBean(DataRedisConnectionDetails.class, () -> details),
        "p@a:1 p@b:2");
  }
}
