package io.miniredis.client.internal;

import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.miniredis.client.MiniRedisQueues;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Translates the settings of a client into those of Lettuce. */
public final class ClientBuilder implements MiniRedisQueues.Builder {
  private final String uri;
  private final RedisURI first;
  private final SslOptions.Builder tls = SslOptions.builder();
  private @Nullable RedisURI login;
  private @Nullable RedisURI sentinelLogin;
  private boolean lazy;

  public ClientBuilder(String uri) {
    this.uri = uri;
    first = Seeds.parse(uri).get(0);
  }

  @Override
  public ClientBuilder credentials(@Nullable String user, String password) {
    login = login(user, password);
    return this;
  }

  @Override
  public ClientBuilder sentinelCredentials(@Nullable String user, String password) {
    if (first.getSentinels().isEmpty()) {
      throw new IllegalStateException("credentials for Sentinels need a redis-sentinel:// URI");
    }
    sentinelLogin = login(user, password);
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
    if (login != null) {
      for (RedisURI node : own) {
        node.applyAuthentication(login);
      }
    }
    if (sentinelLogin != null) {
      for (RedisURI sentinel : own.get(0).getSentinels()) {
        sentinel.applyAuthentication(sentinelLogin);
      }
    }
    return lazy
        ? DefaultMiniRedisQueues.open(own, tls.build())
        : DefaultMiniRedisQueues.connect(own, tls.build());
  }

  private SslOptions.Builder tls() {
    if (!first.isSsl()) {
      throw new IllegalStateException("certificates need a URI with TLS, such as rediss://host");
    }
    return tls;
  }

  /** Only a URI carries credentials in the same way in Lettuce 6 and 7. */
  private static RedisURI login(@Nullable String user, String password) {
    RedisURI.Builder carrier = RedisURI.Builder.redis("localhost");
    char[] secret = password.toCharArray();
    return (user == null ? carrier.withPassword(secret) : carrier.withAuthentication(user, secret))
        .build();
  }
}
