package io.miniredis.console.http;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Gives the JDK's HTTPS server the engines of the server's TLS port. So the console has the same
 * certificate, protocols and demand for a client certificate, also after CONFIG SET.
 */
public final class ServerTls extends SSLContextSpi {
  private final Supplier<@Nullable SSLEngine> engines;

  private ServerTls(Supplier<@Nullable SSLEngine> engines) {
    this.engines = engines;
  }

  /** Opens the socket of an HTTPS server. Its connections fail while there are no engines. */
  public static HttpServer listen(InetSocketAddress address, Supplier<@Nullable SSLEngine> engines)
      throws IOException {
    ServerTls tls = new ServerTls(engines);
    HttpsServer server = HttpsServer.create(address, 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(new SSLContext(tls, null, "TLS") {}) {
          @Override
          public void configure(HttpsParameters parameters) {
            parameters.setSSLParameters(tls.engineCreateSSLEngine().getSSLParameters());
          }
        });
    return server;
  }

  @Override
  protected SSLEngine engineCreateSSLEngine() {
    return Objects.requireNonNull(engines.get(), "the server no longer has a TLS port");
  }

  @Override
  protected SSLEngine engineCreateSSLEngine(String host, int port) {
    return engineCreateSSLEngine();
  }

  @Override
  protected void engineInit(KeyManager[] keys, TrustManager[] trusted, SecureRandom random) {
    throw new UnsupportedOperationException();
  }

  @Override
  protected SSLSocketFactory engineGetSocketFactory() {
    throw new UnsupportedOperationException();
  }

  @Override
  protected SSLServerSocketFactory engineGetServerSocketFactory() {
    throw new UnsupportedOperationException();
  }

  @Override
  protected SSLSessionContext engineGetServerSessionContext() {
    throw new UnsupportedOperationException();
  }

  @Override
  protected SSLSessionContext engineGetClientSessionContext() {
    throw new UnsupportedOperationException();
  }
}
