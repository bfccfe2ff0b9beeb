package io.miniredis.server.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.engine.admission.PreAuthBudget;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.http.HttpExchange;
import io.miniredis.server.net.preauth.PreAuthGuard;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of an {@link HttpPort}, with one request at a time. It runs on the port's thread,
 * and has a {@link PreAuthGuard} except during an authenticated request.
 *
 * <p>After the last response it ends its output, and discards input until the peer closes. A close
 * with unread input would reset the connection, and the peer could lose the response.
 */
final class HttpConnection extends ChannelInboundHandlerAdapter {
  private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
  private static final int EMPTY_LINE = 0x0d0a0d0a;
  private static final short BARE_EMPTY_LINE = 0x0a0a;
  private static final int LINGER_SECONDS = 2;

  /**
   * After this many bytes, keep-alive ends with the next response, so that no request runs into the
   * traffic limit of the {@link PreAuthGuard}.
   */
  private static final long KEEP_ALIVE_TRAFFIC = PreAuthBudget.MAX_TRAFFIC / 4;

  private final SocketChannel channel;
  private final PreAuthBudget budget;
  private final Scheduler scheduler;
  private final Consumer<HttpExchange> handler;
  private ByteBuf input = Unpooled.EMPTY_BUFFER;
  private int scanned; // bytes of the input at which no empty line begins
  private @Nullable Request request;
  private boolean inputEnded;
  private boolean ending; // no further request is read
  private boolean outputEnded;

  HttpConnection(
      SocketChannel channel,
      PreAuthBudget budget,
      Scheduler scheduler,
      Consumer<HttpExchange> handler) {
    this.channel = channel;
    this.budget = budget;
    this.scheduler = scheduler;
    this.handler = handler;
    channel.config().setAllowHalfClosure(true);
  }

  private PreAuthGuard guard() {
    return PreAuthGuard.installForHttp(channel, budget);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf in = (ByteBuf) message;
    try {
      if (!ending) {
        input = input.isReadable() ? input.discardReadBytes() : Unpooled.buffer(in.readableBytes());
        input.writeBytes(in);
      }
    } finally {
      in.release();
    }
    advance();
  }

  /** Decodes the head and the body of the current request, as far as they have arrived. */
  private void advance() {
    if (ending || !channel.isOpen()) {
      return;
    }
    try {
      if (request == null) {
        request = decodeHead();
      }
      Request current = request;
      if (current != null && current.body.decode(input)) {
        current.dispatch();
      } else if (inputEnded) {
        endEarly(null);
      }
    } catch (ProtocolException e) {
      endEarly(e.getMessage());
    }
    if (!input.isReadable()) {
      input = Unpooled.EMPTY_BUFFER;
    }
    if (!inputEnded) {
      channel.config().setAutoRead(input.readableBytes() <= HttpRequestHead.MAX_BYTES);
    }
  }

  private @Nullable Request decodeHead() throws ProtocolException {
    int from = input.readerIndex();
    if (input.isReadable()) { // a client of TLS or RESP would wait forever
      HttpRequestHead.require(Character.isLetter(input.getByte(from)), "not an HTTP request");
    }
    for (; scanned + Integer.BYTES <= input.readableBytes(); scanned++) {
      HttpRequestHead.require(
          scanned + Integer.BYTES < HttpRequestHead.MAX_BYTES, "the headers are too large");
      int last = input.getInt(from + scanned);
      HttpRequestHead.require((short) last != BARE_EMPTY_LINE, "lines must end with CR LF");
      if (last == EMPTY_LINE) {
        var head = new HttpRequestHead(input.toString(from, scanned, ISO_8859_1));
        input.skipBytes(scanned + Integer.BYTES);
        scanned = 0;
        if (head.isVersion11 && head.has("Expect", "100-continue")) {
          channel.writeAndFlush(bytes("HTTP/1.1 100 Continue\r\n\r\n"));
        }
        return new Request(head);
      }
    }
    return null;
  }

  /**
   * Closes a connection in the middle of a request. If a reason is given and the request has not
   * been dispatched, the peer gets an error response first.
   */
  private void endEarly(@Nullable String reason) {
    if (request != null && request.dispatched) {
      channel.close();
    } else if (reason == null) {
      endAfter(channel.newSucceededFuture());
    } else {
      endAfter(
          channel.writeAndFlush(
              bytes(
                  statusLine(400)
                      + "Content-Type: text/plain\r\nConnection: close\r\nContent-Length: "
                      + (reason.length() + 1)
                      + "\r\n\r\n"
                      + reason
                      + "\n")));
    }
  }

  private void endAfter(ChannelFuture lastWrite) {
    ending = true;
    request = null;
    input = Unpooled.EMPTY_BUFFER;
    if (!inputEnded) {
      channel.config().setAutoRead(true);
    }
    lastWrite.addListener(written -> {
      SslHandler tls = channel.pipeline().get(SslHandler.class);
      (tls == null ? lastWrite : tls.closeOutbound()).addListener(closed -> endOutput());
    });
  }

  private void endOutput() {
    outputEnded = true;
    channel.shutdownOutput();
    closeIfEnded();
  }

  /**
   * Closes the connection once both directions have ended. After a large response it lingers, since
   * the close would discard what the peer has not read yet.
   */
  private void closeIfEnded() {
    if (inputEnded && outputEnded && channel.isOpen()) {
      if (guard().hasSentMuch()) {
        NettyLoop.of(scheduler, channel.eventLoop())
            .schedule(() -> channel.close(), LINGER_SECONDS, TimeUnit.SECONDS);
      } else {
        channel.close();
      }
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent && !inputEnded) {
      inputEnded = true;
      closeIfEnded();
      advance();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    input = Unpooled.EMPTY_BUFFER;
    if (request != null) {
      request.body.abort();
      request.onDisconnect.run();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (!(cause instanceof IOException)) {
      LOG.error("Closing an HTTP connection after an unexpected failure", cause);
    }
    channel.close();
  }

  private static ByteBuf bytes(CharSequence text) {
    return Unpooled.wrappedBuffer(text.toString().getBytes(ISO_8859_1));
  }

  private static String statusLine(int status) {
    String phrase =
        switch (status) {
          case 200 -> "OK";
          case 400 -> "Bad Request";
          case 404 -> "Not Found";
          case 503 -> "Service Unavailable";
          default -> ""; // it is optional
        };
    return "HTTP/1.1 " + status + " " + phrase + "\r\n";
  }

  private void execute(Runnable task) {
    NettyLoop.executeIfOpen(channel.eventLoop(), task);
  }

  /**
   * One request and its response. The methods of {@link HttpExchange} run on the thread that
   * handles the request, not on the event loop.
   */
  private final class Request implements HttpExchange {
    private final HttpRequestHead head;
    private final HttpRequestBody body;
    private final InetSocketAddress peer = channel.remoteAddress();
    private final Map<String, String> responseHeaders = new LinkedHashMap<>();
    private volatile Runnable onDisconnect = () -> {};
    private boolean dispatched;
    private boolean responded;
    private boolean chunked;
    private boolean pipelined; // more input came before the response began

    Request(HttpRequestHead head) {
      this.head = head;
      body = new HttpRequestBody(head.bodyLength, () -> execute(HttpConnection.this::advance));
      if (!head.isVersion11
          || head.has("Connection", "close")
          || guard().traffic() > KEEP_ALIVE_TRAFFIC) {
        setHeader("Connection", "close");
      }
    }

    void dispatch() {
      if (!dispatched) {
        dispatched = true;
        guard().suspend();
        handler.accept(this);
      }
    }

    @Override
    public String method() {
      return head.method;
    }

    @Override
    public String path() {
      return head.path;
    }

    @Override
    public List<String> headers(String name) {
      return head.headers(name);
    }

    @Override
    public InetSocketAddress peer() {
      return peer;
    }

    @Override
    public InputStream body() {
      return body;
    }

    @Override
    public void authenticated() {
      execute(() -> PreAuthGuard.release(channel));
    }

    @Override
    public void onDisconnect(Runnable action) {
      onDisconnect = action;
    }

    @Override
    public void setHeader(String name, String value) {
      if (value.indexOf('\r') >= 0 || value.indexOf('\n') >= 0) {
        throw new IllegalArgumentException("the header " + name + " has a line break");
      }
      responseHeaders.put(name, value);
    }

    private ByteBuf responseHead(int status) {
      if (responded) {
        channel.close();
        throw new IllegalStateException("the response has begun");
      }
      responded = true;
      if (!body.isComplete()) {
        setHeader("Connection", "close");
      }
      StringBuilder text = new StringBuilder(statusLine(status));
      responseHeaders.forEach((name, value) -> text.append(name + ": " + value + "\r\n"));
      return bytes(text.append("\r\n"));
    }

    private void writeHead(ByteBuf start) {
      pipelined = input.isReadable();
      channel.write(start);
    }

    @Override
    public void send(int status, byte[] content) {
      setHeader("Content-Length", Integer.toString(content.length));
      ByteBuf start = responseHead(status);
      execute(() -> {
        writeHead(start);
        channel.writeAndFlush(
            head.method.equals("HEAD") ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(content));
      });
    }

    @Override
    public OutputStream stream() {
      chunked = head.isVersion11; // otherwise the end of the connection ends the response
      if (chunked) {
        setHeader("Transfer-Encoding", "chunked");
      }
      ByteBuf start = responseHead(200);
      execute(() -> {
        writeHead(start);
        channel.flush();
      });
      return new OutputStream() {
        @Override
        public void write(int b) throws IOException {
          write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int length) throws IOException {
          if (length > 0) {
            ByteBuf data = Unpooled.wrappedBuffer(source, offset, length);
            sendPiece(
                chunked
                    ? Unpooled.copiedBuffer(
                        bytes(Integer.toHexString(length) + "\r\n"), data, bytes("\r\n"))
                    : Unpooled.copiedBuffer(data));
          }
        }
      };
    }

    private void sendPiece(ByteBuf piece) throws IOException {
      if (!channel.isActive()) {
        throw new IOException("the connection was closed");
      }
      ChannelFuture sent = channel.writeAndFlush(piece);
      try {
        if (!channel.isWritable()) {
          sent.await();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException();
      }
    }

    @Override
    public void close() {
      boolean failed = !responded || Thread.currentThread().isInterrupted();
      execute(failed ? channel::close : this::finish);
    }

    private void finish() {
      if (!channel.isOpen()) {
        return;
      }
      ChannelFuture sent =
          channel.writeAndFlush(chunked ? bytes("0\r\n\r\n") : Unpooled.EMPTY_BUFFER);
      // No browser pipelines, and each request of a peer that does not read would cost work.
      boolean floods = PreAuthGuard.of(channel) != null && pipelined;
      guard().resume();
      if (floods || responseHeaders.containsKey("Connection")) {
        endAfter(sent);
      } else {
        sent.addListener(written -> {
          request = null;
          advance();
        });
      }
    }
  }
}
