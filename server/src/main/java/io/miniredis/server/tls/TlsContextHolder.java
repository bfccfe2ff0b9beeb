package io.miniredis.server.tls;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.settings.ConfigException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current {@link TlsContext} of a server. CONFIG SET of a TLS setting reads all files again,
 * for new connections; if that fails, the old context stays. {@code tls-auto-reload-interval} does
 * the same when a file has changed.
 */
public final class TlsContextHolder {
  private static final Logger LOG = LoggerFactory.getLogger(TlsContextHolder.class);
  private static final String REFUSAL = "Unable to update TLS configuration. Check server logs.";

  private static final List<Setting<?>> SETTINGS =
      List.of(
          Settings.TLS_CERT_FILE,
          Settings.TLS_KEY_FILE,
          Settings.TLS_KEY_FILE_PASS,
          Settings.TLS_CLIENT_CERT_FILE,
          Settings.TLS_CLIENT_KEY_FILE,
          Settings.TLS_CLIENT_KEY_FILE_PASS,
          Settings.TLS_DH_PARAMS_FILE,
          Settings.TLS_CA_CERT_FILE,
          Settings.TLS_CA_CERT_DIR,
          Settings.TLS_AUTH_CLIENTS,
          Settings.TLS_REPLICATION,
          Settings.TLS_CLUSTER,
          Settings.TLS_EXPECTED_PEER_NAME,
          Settings.TLS_PROTOCOLS,
          Settings.TLS_CIPHERS,
          Settings.TLS_CIPHERSUITES,
          Settings.TLS_PREFER_SERVER_CIPHERS,
          Settings.TLS_SESSION_CACHING,
          Settings.TLS_SESSION_CACHE_SIZE,
          Settings.TLS_SESSION_CACHE_TIMEOUT);

  /** A context, and the digest of its files from just before they were read. */
  private record Loaded(TlsContext context, long digest) {}

  private final Config config;
  private final AtomicReference<@Nullable Loaded> loaded = new AtomicReference<>();
  private volatile boolean reloading;
  private @Nullable Long checkedNanos; // for the caller of reloadIfDue
  private String lastFailure = ""; // for the reload
  private volatile boolean needed; // the server listens for TLS

  /** Creates a holder for a server that does not listen for TLS yet. */
  public TlsContextHolder(Config config) {
    this.config = config;
    Config.Listener<Object> reload = value -> changed();
    SETTINGS.forEach(setting -> config.onChange(setting, reload));
  }

  /**
   * Creates the context for accepting connections.
   *
   * @throws TlsException if the settings are insufficient or invalid
   */
  public void prepare() throws TlsException {
    if (loaded.get() == null) {
      loaded.set(load());
    }
    needed = true;
  }

  /** Creates the context as {@link #prepare} does, during CONFIG SET. */
  public void prepareOrRefuse() {
    try {
      prepare();
    } catch (TlsException e) {
      LOG.warn(e.getMessage());
      throw new ConfigException(REFUSAL);
    }
  }

  private void changed() {
    if (!isUsed()) {
      loaded.set(null); // other settings may follow, so the files may be incomplete
      return;
    }
    try {
      loaded.set(load());
    } catch (TlsException e) {
      LOG.warn(e.getMessage());
      throw new ConfigException(REFUSAL);
    }
  }

  private Loaded load() throws TlsException {
    long digest = TlsFileDigest.of(config);
    return new Loaded(TlsContext.of(config), digest);
  }

  /**
   * Starts a check of the files if {@code tls-auto-reload-interval} has passed. It does not block.
   * One thread calls it periodically.
   */
  public void reloadIfDue(long nanos, Scheduler scheduler) {
    int seconds = config.integer(Settings.TLS_AUTO_RELOAD_INTERVAL);
    if (seconds == 0 || reloading || loaded.get() == null) {
      return;
    }
    if (checkedNanos == null || nanos - checkedNanos >= TimeUnit.SECONDS.toNanos(seconds)) {
      checkedNanos = nanos;
      reloading = true;
      scheduler.background("mini-redis-tls-reload").execute(this::reloadIfChanged);
    }
  }

  private void reloadIfChanged() {
    try {
      Loaded old = loaded.get();
      // a CONFIG SET in the meantime wins
      if (old != null
          && old.digest != TlsFileDigest.of(config)
          && loaded.compareAndSet(old, load())) {
        LOG.info("Reloaded the TLS certificates, since their files have changed");
      }
      lastFailure = "";
    } catch (TlsException e) {
      String failure = String.valueOf(e.getMessage());
      if (!failure.equals(lastFailure)) {
        LOG.warn(
            "The changed TLS files are invalid, so the old certificates stay in use: {}", failure);
      }
      lastFailure = failure;
    } finally {
      reloading = false;
    }
  }

  private boolean isUsed() {
    return needed
        || config.integer(Settings.TLS_PORT) != 0
        || config.isOn(Settings.TLS_REPLICATION)
        || config.isOn(Settings.TLS_CLUSTER);
  }

  /** Ends accepting connections. The settings need not be valid any more. */
  public void release() {
    needed = false;
    loaded.set(null);
  }

  /** The context for new connections; null if none are accepted. */
  public @Nullable TlsContext context() {
    Loaded current = loaded.get();
    return current == null ? null : current.context;
  }
}
