package io.miniredis.testkit;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;

/** A TCP proxy on the loopback address, which can hold traffic and cut connections. */
public final class TcpProxy implements AutoCloseable {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  /** Forwards a protocol that a test must understand, in place of the plain copy of bytes. */
  public interface Relay {
    /** Called for each new connection; it may read a greeting first. */
    Directions open(Socket client, Socket server) throws IOException;
  }

  /** Each task gets a thread. When one of them ends, the proxy closes both sockets. */
  public record Directions(Task toServer, Task toClient) {}

  /** Forwards one direction of a connection. */
  public interface Task {
    void run() throws IOException, InterruptedException;
  }

  private final ServerSocket listener;
  private final Relay relay;
  private final ExecutorService threads = Executors.newCachedThreadPool(TcpProxy::daemon);
  private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
  private final AtomicReference<Optional<Random>> pendingCut =
      new AtomicReference<>(Optional.empty());
  private volatile int target;
  private boolean isHeld;

  /** Forwards a free port to the target port. */
  public TcpProxy(int target) {
    this(0, target, Optional.empty());
  }

  /** Forwards a given port with a relay, which then decides alone what is held. */
  public TcpProxy(int port, int target, Relay relay) {
    this(port, target, Optional.of(relay));
  }

  private TcpProxy(int port, int target, Optional<Relay> relay) {
    this.target = target;
    this.relay = relay.orElse(this::copyBothWays);
    try {
      listener = new ServerSocket(port, 50, LOOPBACK);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    threads.execute(this::accept);
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** The proxy's address for a Redis client. */
  public String uri() {
    return "redis://127.0.0.1:" + port();
  }

  /** Sets the target port for new connections. */
  public void target(int port) {
    target = port;
  }

  /** Cuts all connections. */
  public void cut() {
    clients.forEach(TcpProxy::closeQuietly);
  }

  /** Cuts one of the open connections, chosen by any number that is not negative. */
  public void cutOne(int which) {
    Socket[] all = clients.toArray(Socket[]::new);
    if (all.length > 0) {
      closeQuietly(all[which % all.length]);
    }
  }

  /** Cuts the connection on which the server sends next, after a random part of those bytes. */
  public void cutWithinNextReply(Random random) {
    pendingCut.set(Optional.of(random));
  }

  /** Holds all traffic in both directions until {@link #resume}. */
  public synchronized void hold() {
    isHeld = true;
  }

  public synchronized void resume() {
    isHeld = false;
    notifyAll();
  }

  @Override
  public void close() {
    closeQuietly(listener);
    threads.shutdownNow();
    cut();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        new Link(listener.accept()).start();
      } catch (IOException e) {
        // the proxy is closed, or the client has gone already
      }
    }
  }

  private Directions copyBothWays(Socket client, Socket server) {
    return new Directions(() -> copy(client, server, false), () -> copy(server, client, true));
  }

  private void copy(Socket from, Socket to, boolean isReply)
      throws IOException, InterruptedException {
    byte[] buffer = new byte[64 * 1024];
    InputStream in = from.getInputStream();
    for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
      awaitResume();
      Optional<Random> cut = isReply ? pendingCut.getAndSet(Optional.empty()) : Optional.empty();
      to.getOutputStream().write(buffer, 0, cut.isPresent() ? cut.get().nextInt(count) : count);
      if (cut.isPresent()) {
        return;
      }
    }
  }

  private synchronized void awaitResume() throws InterruptedException {
    while (isHeld) {
      wait();
    }
  }

  private static Thread daemon(Runnable task) {
    Thread thread = new Thread(task, "tcp-proxy");
    thread.setDaemon(true);
    return thread;
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // it is unusable either way
    }
  }

  /** A client's connection, and the one to the server that belongs to it. */
  private final class Link {
    private final Socket client;
    private final Socket server = new Socket();

    Link(Socket client) {
      this.client = client;
    }

    void start() {
      clients.add(client);
      spawn(this::forward);
    }

    private void forward() throws IOException, InterruptedException {
      server.connect(new InetSocketAddress(LOOPBACK, target));
      server.setTcpNoDelay(true);
      client.setTcpNoDelay(true);
      Directions directions = relay.open(client, server);
      spawn(directions.toClient());
      directions.toServer().run();
    }

    private void spawn(Task task) {
      try {
        threads.execute(() -> runAndEnd(task));
      } catch (RejectedExecutionException proxyIsClosed) {
        end();
      }
    }

    private void runAndEnd(Task task) {
      try {
        task.run();
      } catch (IOException | InterruptedException e) {
        // one side has closed the connection, or the proxy is closed
      } finally {
        end();
      }
    }

    private void end() {
      closeQuietly(client);
      closeQuietly(server);
      clients.remove(client);
    }
  }
}
