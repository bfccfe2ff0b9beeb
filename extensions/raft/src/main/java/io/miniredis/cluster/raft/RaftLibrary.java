package io.miniredis.cluster.raft;

import static java.lang.invoke.MethodType.methodType;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.core.NodeImpl;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.util.Map;
import org.slf4j.LoggerFactory;

/** Initializes SOFAJRaft's classes, which affect the whole JVM. */
final class RaftLibrary {
  /** Two static pools cannot be closed, and by default keep one thread per core for ever. */
  private static final Map<String, String> PROPERTIES =
      Map.of(
          "jraft.rpc.closure.threadpool.size.min", "0",
          "jraft.internal.closure.threadpool.size.min", "0",
          "jraft.internal.closure.threadpool.keepalive.seconds", "1");

  private RaftLibrary() {}

  /** Call it once, before any other use of the library. */
  static void initialize() {
    PROPERTIES.forEach(System.getProperties()::putIfAbsent);
    try {
      initializeNodeClass();
    } catch (Throwable e) { // as on Windows, where the library finds no such signal either
      LoggerFactory.getLogger(RaftLibrary.class).debug("SIGUSR2 is left as it is", e);
    }
  }

  /**
   * Initializes {@code NodeImpl}, which takes SIGUSR2 to dump its state into files, and gives the
   * signal back. HotSpot uses it to suspend a thread, as for each sample of Flight Recorder.
   *
   * <p>It uses method handles, since the compiler's warning about {@code sun.misc.Signal} cannot be
   * suppressed.
   */
  private static void initializeNodeClass() throws Throwable {
    MethodHandles.Lookup lookup = MethodHandles.publicLookup();
    Class<?> signal = lookup.findClass("sun.misc.Signal");
    Class<?> handler = lookup.findClass("sun.misc.SignalHandler");
    Object usr2 =
        lookup.findConstructor(signal, methodType(void.class, String.class)).invoke("USR2");
    MethodHandle swap =
        lookup.findStatic(signal, "handle", methodType(handler, signal, handler)).bindTo(usr2);

    // A handler can be read only by replacing it.
    Object original = swap.invoke(lookup.findStaticGetter(handler, "SIG_IGN", handler).invoke());
    swap.invoke(original);
    JRaftUtils.raftTimerFactory(); // NodeImpl would load it while it has the signal
    try {
      MethodHandles.lookup().ensureInitialized(NodeImpl.class);
    } finally {
      swap.invoke(original);
    }
  }
}
