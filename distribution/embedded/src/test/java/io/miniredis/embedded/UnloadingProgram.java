package io.miniredis.embedded;

import io.miniredis.server.EmbeddedCluster;
import io.miniredis.server.EmbeddedReplicationGroup;
import io.miniredis.server.MiniRedis;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Uses servers in a class loader of their own, as a framework that reloads does, and prints whether
 * that loader is collected while the calling threads live on.
 */
final class UnloadingProgram {
  private static final int MAX_COLLECTIONS = 100;
  private static final int CALLERS = 30;

  private UnloadingProgram() {}

  /** Takes the class path of the loader. */
  public static void main(String[] args) throws Exception {
    List<ExecutorService> callers =
        Stream.generate(UnloadingProgram::caller).limit(CALLERS).toList();
    Iterator<ExecutorService> unused = callers.iterator();
    WeakReference<ClassLoader> loader =
        use(args[0], args[1], task -> CompletableFuture.runAsync(task, unused.next()).join());
    for (int i = 0; i < MAX_COLLECTIONS && loader.get() != null; i++) {
      Thread.sleep(50); // for threads that are ending
      System.gc();
    }
    System.out.println("the class loader is " + (loader.get() == null ? "collected" : "reachable"));
    callers.forEach(ExecutorService::shutdown);
  }

  /** A thread of the container: it is older than the application, and outlives it. */
  private static ExecutorService caller() {
    ExecutorService caller =
        Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("caller").factory());
    caller.execute(() -> {});
    return caller;
  }

  @SuppressWarnings("unchecked")
  private static WeakReference<ClassLoader> use(String jar, String tests, Executor threads)
      throws Exception {
    URL[] path = {Path.of(jar).toUri().toURL(), Path.of(tests).toUri().toURL()};
    try (URLClassLoader loader = new URLClassLoader(path, new OnlySlf4j())) {
      Class<?> application = loader.loadClass(UnloadingProgram.class.getName() + "$Application");
      ((Consumer<Executor>) application.getConstructor().newInstance())
          .accept(task -> threads.execute(() -> runIn(loader, task)));
      return new WeakReference<>(loader);
    }
  }

  /** Threads that the task starts inherit this context class loader, and keep it while they run. */
  private static void runIn(ClassLoader loader, Runnable task) {
    Thread thread = Thread.currentThread();
    ClassLoader own = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      task.run();
    } finally {
      thread.setContextClassLoader(own);
    }
  }

  /** Shares the JDK and the log with the application, as a container does. */
  private static final class OnlySlf4j extends ClassLoader {
    OnlySlf4j() {
      super(getPlatformClassLoader());
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (!name.startsWith("org.slf4j.")) {
        throw new ClassNotFoundException(name);
      }
      return getSystemClassLoader().loadClass(name);
    }
  }

  /** Makes each call in another thread, so that no later call can clean up after it. */
  public static final class Application implements Consumer<Executor> {
    @Override
    public void accept(Executor threads) {
      MiniRedis.Builder builder =
          MiniRedis.builder()
              .config("dir", System.getProperty("directory"))
              .config("appendonly", "yes")
              .config("notify-keyspace-events", "KEA")
              .tls();
      MiniRedis server = CompletableFuture.supplyAsync(builder::start, threads).join();
      try (Socket subscriber = new Socket(server.host(), server.port())) {
        subscriber
            .getOutputStream()
            .write("SUBSCRIBE news\r\n".getBytes(StandardCharsets.US_ASCII));
        subscriber.getInputStream().read();
        threads.execute(() -> server.execute("SET", "offer", "apples", "EX", "60"));
        threads.execute(() -> server.execute("EVAL", "return redis.call('INCR', 'n')", "0"));
        threads.execute(() -> server.faults().on("GET").delay(Duration.ofSeconds(1)));
        threads.execute(() -> server.setBaseline(server.snapshot()));
        threads.execute(() -> server.clock().advance(Duration.ofHours(1)));
        threads.execute(server::reset);
        threads.execute(() -> server.faults().cutConnections());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      threads.execute(server::takeDown);
      threads.execute(server::bringUp);
      threads.execute(() -> MiniRedis.builder().replicaOf(server).start().close());
      threads.execute(server::report);
      threads.execute(server::close);
      threads.execute(() -> StackProgram.main(new String[0]));

      EmbeddedCluster cluster =
          CompletableFuture.supplyAsync(MiniRedis.cluster(1).replicas(1)::start, threads).join();
      threads.execute(() -> cluster.failover(cluster.masterOf("cart")));
      threads.execute(cluster::reset);
      threads.execute(cluster::close);
      EmbeddedReplicationGroup group =
          CompletableFuture.supplyAsync(MiniRedis.replicationGroup(3)::start, threads).join();
      threads.execute(group::failover);
      threads.execute(group::close);
    }
  }
}
