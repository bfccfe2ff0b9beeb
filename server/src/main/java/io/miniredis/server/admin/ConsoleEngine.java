package io.miniredis.server.admin;

import io.miniredis.server.config.table.Settings;
import io.miniredis.server.console.ConsoleMemory;
import io.miniredis.server.console.ConsoleNodes;
import io.miniredis.server.console.ConsolePermissions;
import io.miniredis.server.console.ConsoleProvider;
import io.miniredis.server.console.ConsoleServer;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.http.HttpListener;
import io.miniredis.server.net.NetworkServer;
import io.miniredis.server.settings.ConfigException;
import io.miniredis.server.testserver.journal.CommandJournal;
import io.miniredis.server.testserver.journal.RecordedCommand;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.ServiceLoader;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server as its console sees it. */
public record ConsoleEngine(
    Engine engine,
    NetworkServer network,
    ConsoleNodes nodes,
    @Nullable CommandJournal commandJournal)
    implements ConsoleServer {
  private static final Logger LOG = LoggerFactory.getLogger(ConsoleEngine.class);

  /**
   * Starts the console where the settings say. Its port becomes the setting.
   *
   * @throws IOException if it cannot listen there
   */
  public ConsoleProvider.Running serve() throws IOException {
    ConsoleProvider.Running console =
        ServiceLoader.load(ConsoleProvider.class, ConsoleProvider.class.getClassLoader())
            .findFirst()
            .orElseThrow(() ->
                new ConfigException(
                    "console-port needs io.miniredis:mini-redis-console on the class path"))
            .start(
                this,
                engine.config().get(Settings.CONSOLE_BIND),
                engine.config().integer(Settings.CONSOLE_PORT));
    engine.config().put(Settings.CONSOLE_PORT, console.port());
    engine.loadHistory().start();
    LOG.info("The console is at {}", uri(engine, network));
    return console;
  }

  /** The address of the page, for a browser on this machine. */
  public static String uri(Engine engine, NetworkServer network) {
    String bind = engine.config().get(Settings.CONSOLE_BIND);
    String host =
        Set.of("*", "0.0.0.0").contains(bind) ? "127.0.0.1" : bind.equals("::") ? "::1" : bind;
    return String.format(
        Locale.ROOT,
        "%s://%s:%s/",
        network.tlsContext() == null ? "http" : "https",
        host.contains(":") ? "[" + host + "]" : host,
        engine.config().integer(Settings.CONSOLE_PORT));
  }

  @Override
  public Ticker ticker() {
    return engine.ticker();
  }

  @Override
  public ConsoleMemory openMemory() {
    return new ConsoleLease(engine.memory());
  }

  @Override
  public ConsolePermissions permissions(String user) {
    return new ConsoleUser(engine.users(), engine.commands(), user);
  }

  @Override
  public List<String> allowedHosts() {
    return engine.config().get(Settings.CONSOLE_HOSTS);
  }

  @Override
  public InetSocketAddress browserAddress(InetSocketAddress peer, List<String> forwardedFor) {
    return new TrustedProxies(engine.config().get(Settings.CONSOLE_TRUSTED_PROXIES))
        .browser(peer, forwardedFor);
  }

  @Override
  public HttpListener.Factory httpPorts() {
    return network.httpPorts(network.tlsContext() != null);
  }

  @Override
  public @Nullable List<RecordedCommand> journal() {
    return commandJournal == null
        ? null
        : commandJournal.contents().commands().stream()
            .filter(command -> !command.handshake())
            .toList();
  }
}
