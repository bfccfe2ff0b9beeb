package io.miniredis.client.internal.queue;

import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.miniredis.client.MiniRedisQueues;
import io.miniredis.client.internal.connection.Seeds;
import java.net.PasswordAuthentication;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Translates the settings of a client into those of Lettuce. */
public final class ClientBuilder implements MiniRedisQueues.Builder {
  /**
   * The URI parameters that take effect. Lettuce would silently ignore any other, and a timeout
   * that it cannot parse.
   */
  private static final Pattern PARAMETER =
      Pattern.compile(
          "(?i)timeout=\\d+(ns|us|ms|s|m|h|d)?|(database|db)=\\d+"
              + "|(clientName|libraryName|libraryVersion|sentinelMasterId|verifyPeer)=.*|");

  private final String uri;
  private final RedisURI first;
  private final SslOptions.Builder tls = SslOptions.builder();
  private @Nullable Supplier<RedisURI> login;
  private @Nullable RedisURI sentinelLogin;
  private boolean lazy;

  public ClientBuilder(String uri) {
    this.uri = uri;
    first = Seeds.parse(uri).get(0);
    String query = uri.replaceAll("^[^?#]*\\??|#.*", "");
    if (!Stream.of(query.split("[&;]")).allMatch(PARAMETER.asMatchPredicate())) {
      throw new IllegalArgumentException(
          "invalid Redis URI: a parameter is unknown or malformed. It may have timeout (such as 5s"
              + " or 500ms), database, clientName, libraryName, libraryVersion, sentinelMasterId"
              + " and verifyPeer");
    }
  }

  @Override
  public ClientBuilder credentials(@Nullable String user, String password) {
    PasswordAuthentication fixed = new PasswordAuthentication(user, password.toCharArray());
    return credentials(() -> fixed);
  }

  @Override
  public ClientBuilder credentials(Supplier<PasswordAuthentication> current) {
    Objects.requireNonNull(current, "current");
    login =
        () -> {
          PasswordAuthentication now = current.get();
          return login(now.getUserName(), now.getPassword());
        };
    return this;
  }

  @Override
  public ClientBuilder sentinelCredentials(@Nullable String user, String password) {
    if (first.getSentinels().isEmpty()) {
      throw new IllegalStateException("credentials for Sentinels need a redis-sentinel:// URI");
    }
    sentinelLogin = login(user, password.toCharArray());
    return this;
  }

  @Override
  public ClientBuilder trustManager(TrustManagerFactory trusted) {
    tls().trustManager(trusted);
    return this;
  }

  @Override
  public ClientBuilder keyManager(KeyManagerFactory keys) {
    tls().keyManager(keys);
    return this;
  }

  @Override
  public ClientBuilder lazyConnect(boolean lazy) {
    this.lazy = lazy;
    return this;
  }

  @Override
  public MiniRedisQueues build() {
    List<RedisURI> own = Seeds.parse(uri); // later settings must not reach this client
    if (sentinelLogin != null) {
      for (RedisURI sentinel : own.get(0).getSentinels()) {
        sentinel.applyAuthentication(sentinelLogin);
      }
    }
    return DefaultMiniRedisQueues.open(new Seeds(own, login), tls.build(), lazy);
  }

  private SslOptions.Builder tls() {
    if (!first.isSsl()) {
      throw new IllegalStateException("certificates need a URI with TLS, such as rediss://host");
    }
    return tls;
  }

  /** Wraps credentials in a URI, the only form that works in both Lettuce 6 and 7. */
  private static RedisURI login(@Nullable String user, char[] secret) {
    RedisURI.Builder carrier = RedisURI.Builder.redis("localhost");
    return (user == null ? carrier.withPassword(secret) : carrier.withAuthentication(user, secret))
        .build();
  }
}
