package io.miniredis.server.outbound;

import io.miniredis.protocol.ReplyParser;
import io.miniredis.server.config.Config;
import io.miniredis.server.engine.clock.Timeouts;
import io.miniredis.server.tls.ExpectedPeerNames;
import io.miniredis.server.tls.TlsContext;
import io.miniredis.server.tls.TlsException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A RESP connection to another server, over TCP or TLS. Blocks, so event loops should not use it;
 * every wait ends with a {@link SocketTimeoutException} after the timeout. For one thread.
 */
public final class RespConnection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RespConnection.class);
  private static final int MAX_LINE = 1024;
  private static final int PIECE = 64 * 1024; // each piece has the whole timeout, as in Redis

  /** The minimum timeout of connects and writes: the first ones of a JVM load classes meanwhile. */
  private static final int MIN_SEND_MILLIS = 250;

  private final Socket tcp;
  private final @Nullable SSLSession session;
  private final @Nullable X509Certificate ownCertificate;
  private final InputStream in;
  private final OutputStream out;
  private int timeoutMillis;
  private boolean mayBeStale;

  /**
   * Connects to an address of the server.
   *
   * @param timeoutMillis the maximum time of each wait, more than 0
   * @throws TlsException if the settings for TLS are invalid, or the server has an unexpected name
   */
  RespConnection(RemoteServer server, InetAddress address, long timeoutMillis)
      throws IOException, TlsException {
    this(new Socket(Proxy.NO_PROXY), server, address, timeoutMillis);
  }

  /** Connects a new socket of the caller, who may close it to end the wait. */
  public RespConnection(Socket tcp, RemoteServer server, InetAddress address, long timeoutMillis)
      throws IOException, TlsException {
    this.tcp = tcp;
    setTimeout(timeoutMillis);
    TlsContext tls = server.tls() == null ? null : TlsContext.of(server.tls());
    try {
      bind(server.source());
      tcp.connect(
          new InetSocketAddress(address, server.port()),
          Math.max(MIN_SEND_MILLIS, this.timeoutMillis));
      tcp.setTcpNoDelay(true);
      tcp.setSoTimeout(this.timeoutMillis);
      SSLSocket secure = tls == null ? null : tls.connect(tcp, server.host(), server.port());
      Socket socket = secure == null ? tcp : secure;
      session = secure == null ? null : secure.getSession();
      ownCertificate = tls == null ? null : tls.certificate();
      verifyName(server);
      in = new BufferedInputStream(socket.getInputStream());
      out = new BufferedOutputStream(new TimedOutput(socket.getOutputStream()), PIECE);
    } catch (IOException | TlsException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private void verifyName(RemoteServer server) throws TlsException {
    Config tls = server.tls();
    if (server.verifiesName() && tls != null && session != null && ownCertificate != null) {
      new ExpectedPeerNames(tls).check(session, server.host(), ownCertificate);
    }
  }

  private void bind(@Nullable InetSocketAddress source) throws IOException {
    if (source == null) {
      return;
    }
    try {
      tcp.bind(source);
    } catch (BindException e) {
      throw new IOException(
          "cannot connect from bind-source-addr " + source.getHostString() + ": " + e.getMessage(),
          e);
    }
  }

  private void setTimeout(long millis) {
    timeoutMillis = (int) Math.min(millis, Integer.MAX_VALUE);
  }

  /**
   * Prepares a cached connection for its next use.
   *
   * @throws TlsException if the server's name is no longer expected
   */
  void reuse(RemoteServer server, long timeoutMillis) throws IOException, TlsException {
    verifyName(server);
    setTimeout(timeoutMillis);
    tcp.setSoTimeout(this.timeoutMillis);
    mayBeStale = true;
  }

  /** Whether this connection comes from the cache, and the server may have closed it since. */
  public boolean mayBeStale() {
    return mayBeStale;
  }

  /** Sends a command. It may stay in the buffer until {@link #flush}. */
  public void write(byte[]... words) throws IOException {
    out.write(ascii("*" + words.length + "\r\n"));
    for (byte[] word : words) {
      out.write(ascii("$" + word.length + "\r\n"));
      out.write(word);
      out.write(ascii("\r\n"));
    }
  }

  /** Sends the buffered bytes. */
  public void flush() throws IOException {
    out.flush();
  }

  /** Sends an empty line, which a server ignores. Another thread may do so between two commands. */
  public void writeNewline() throws IOException {
    out.write('\n');
    out.flush();
  }

  /** Reads at least one byte, and returns their number; -1 at the end of the input. */
  public int read(byte[] into, int offset, int length) throws IOException {
    return in.read(into, offset, length);
  }

  /** Reads a whole reply, as {@link ReplyParser#read} does. Its size is not limited. */
  public @Nullable Object readReply() throws IOException {
    return ReplyParser.read(in);
  }

  /** Reads the next line, without its end: a simple reply, an error or a number. */
  public String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    while (line.length() < MAX_LINE) {
      int c = in.read();
      if (c < 0) {
        throw new EOFException("closed");
      }
      if (c == '\n') {
        mayBeStale = false;
        return line.toString().stripTrailing();
      }
      line.append((char) c);
    }
    throw new IOException("a line of more than " + MAX_LINE + " bytes");
  }

  /** Closes the connection without a wait, also while another thread writes. */
  @Override
  public void close() {
    try {
      tcp.close(); // an SSLSocket would wait until the peer takes its last message
    } catch (IOException e) {
      LOG.debug("closing a connection to another server", e);
    }
  }

  /** The bytes of a word that has only ASCII characters. */
  public static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** Adds the timeout that blocking sockets do not have for writing. */
  private final class TimedOutput extends OutputStream {
    private final OutputStream socket;

    TimedOutput(OutputStream socket) {
      this.socket = socket;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length; done += PIECE) {
        writePiece(bytes, offset + done, Math.min(PIECE, length - done));
      }
    }

    private void writePiece(byte[] bytes, int offset, int length) throws IOException {
      CompletableFuture<Boolean> written = new CompletableFuture<>();
      Timeouts.completeOnTimeout(
              written, false, Math.max(MIN_SEND_MILLIS, timeoutMillis), TimeUnit.MILLISECONDS)
          .thenAccept(inTime -> {
            if (!inTime) {
              RespConnection.this.close();
            }
          });
      try {
        socket.write(bytes, offset, length);
      } catch (IOException e) {
        if (!written.complete(true)) {
          throw new SocketTimeoutException("Write timed out");
        }
        throw e;
      }
      written.complete(true);
    }
  }
}
