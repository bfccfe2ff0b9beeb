package io.miniredis.server.cluster.rpc;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.spi.ClusterBus;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.FeatureVersion;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * Typed requests over the {@link ClusterBus}. A {@link CommandError} that a handler throws is
 * passed to the caller. Cluster management code uses {@link #call}, {@link #handle} and {@link
 * #handleAsync}, which keep all callbacks on its single thread, the control loop.
 */
public final class ClusterRpc {
  /**
   * The kinds of requests. These names are sent between nodes, so do not rename them. A reader
   * ignores anything after the fields that it knows, so a later release may append optional ones.
   */
  public enum Request {
    HEARTBEAT,
    PUBLISH,
    OFFSET,
    READ_INDEX,
    CHANGE_CONFIG,
    ENFORCE_CONFIG,
    FETCH_USERS,
    READ_ACL_FILE,
    CLOCK,
    SNAPSHOT_PIECE,
    DESCRIBE,
    FEATURE_VERSIONS,
    DESCRIBE_BOOTSTRAP,
    REFUSE_BOOTSTRAP,
    FAILOVER,
    RESIGN,
    TAKE_OVER,
    MEMBER_STATUS,
    CHANGE_MEMBER,
    EXPORT_BEGIN,
    EXPORT_NEXT,
    EXPORT_END,
    IMPORT_OUTCOME,
    ADOPT_SLOT,
    CLOSE_IMPORT,
    SHARED_SLOTS,
    RETIRE,
    DIGEST,
    VERDICT,
    REPAIR_PIECE,
    LONG_BEGIN,
    LONG_NEXT,
    CONSOLE_OPEN,
    CONSOLE_SEND,
    CONSOLE_RECEIVE,
    CONSOLE_CLOSE,
    CONSOLE_PROBLEMS,

    // The following requests may take long or have large responses, so LongRequests sends them.
    VERIFY,
    COORDINATE,
    QUERY_PART,
    DEFINE,
    DELETE_OWN,
    DEFINITIONS,
    CONSOLE_QUEUES,
    CATCH_UP;

    private final int featureVersion;

    Request() {
      this(FeatureVersion.FIRST);
    }

    Request(int featureVersion) {
      this.featureVersion = featureVersion;
    }

    /**
     * Returns the lowest {@link FeatureVersion} (version of the log and message formats) that the
     * cluster must use before this request may be sent.
     */
    public int featureVersion() {
      return featureVersion;
    }

    /**
     * Whether this request may also be sent to a node whose identity is not known yet, such as a
     * seed.
     */
    private boolean isForSeeds() {
      return this == HEARTBEAT || this == DESCRIBE || this == FEATURE_VERSIONS;
    }
  }

  private final NodeAddress self;
  private final ClusterBus bus;
  private final ControlLoop loop;
  private final Map<String, Function<WireReader, CompletableFuture<byte[]>>> handlers =
      new ConcurrentHashMap<>();
  private final LongAdder sent = new LongAdder();
  private final LongAdder received = new LongAdder();
  private volatile IntSupplier activeVersion = FeatureVersion::oldest;

  public ClusterRpc(NodeAddress self, ClusterBus bus, ControlLoop loop) {
    this.self = self;
    this.bus = bus;
    this.loop = loop;
  }

  /**
   * Makes {@link #send} refuse requests that are newer than the cluster's active {@link
   * FeatureVersion}, the version of the message formats that all nodes understand.
   */
  public void limitTo(IntSupplier activeVersion) {
    this.activeVersion = activeVersion;
  }

  /** The number of requests that this node has sent. */
  public long sent() {
    return sent.sum();
  }

  /** The number of requests that this node has received. */
  public long received() {
    return received.sum();
  }

  /** Registers a handler that runs on the control loop. */
  public void handle(Request request, BiConsumer<WireReader, WireWriter> body) {
    handleAsync(request, (in, out) -> Futures.done().thenRun(() -> body.accept(in, out)));
  }

  /**
   * Registers a handler that starts on the control loop. The response is sent when the handler's
   * future completes.
   */
  public void handleAsync(
      Request request, BiFunction<WireReader, WireWriter, CompletableFuture<?>> body) {
    handleOnDataPath(
        request, (in, out) -> loop.submit(() -> Futures.withoutResult(body.apply(in, out))));
  }

  /** Registers a handler that runs in the background, and may block. */
  public void handleBlocking(Request request, BiConsumer<WireReader, WireWriter> body) {
    handleOnDataPath(
        request,
        (in, out) ->
            loop.inBackground(() -> {
              body.accept(in, out);
              return out;
            }));
  }

  /**
   * Registers a handler that runs on a thread of the bus, and must not block. The response is sent
   * when the handler's future completes.
   */
  public void handleOnDataPath(
      Request request, BiFunction<WireReader, WireWriter, CompletableFuture<?>> body) {
    handlers.put(
        request.name(),
        in -> {
          WireWriter out = new WireWriter().flag(true);
          return Futures.recover(
              () -> body.apply(in, out).thenApply(done -> out.toBytes()), e -> error(e.line()));
        });
  }

  public CompletableFuture<byte[]> receive(byte[] message) {
    received.increment();
    WireReader in = new WireReader(message);
    return dispatch(in.text(), in);
  }

  private CompletableFuture<byte[]> dispatch(String name, WireReader in) {
    var handler = handlers.get(name);
    return handler == null
        ? CompletableFuture.completedFuture(
            error("ERR This version does not know the request " + name))
        : handler.apply(in);
  }

  private static byte[] error(String line) {
    return new WireWriter().flag(false).text(line).toBytes();
  }

  /**
   * Sends a request to any node, including this one, from any thread. The result completes on an
   * arbitrary thread, and fails with the bus's own exception.
   */
  public CompletableFuture<WireReader> send(
      NodeAddress node, Request request, Consumer<WireWriter> arguments) {
    if (request.featureVersion > FeatureVersion.FIRST
        && request.featureVersion > activeVersion.getAsInt()) {
      return CompletableFuture.failedFuture(
          CommandError.of(
              FeatureVersion.refusal(
                  "The request " + request, request.featureVersion, activeVersion.getAsInt())));
    }
    if (node.equals(self)) {
      WireReader in = new WireReader(new WireWriter().value(arguments).toBytes());
      return dispatch(request.name(), in).thenApply(ClusterRpc::open);
    }
    sent.increment();
    WireWriter out = new WireWriter().text(request);
    arguments.accept(out);
    byte[] message = out.toBytes();
    return (request.isForSeeds() ? bus.requestByAnyName(node, message) : bus.request(node, message))
        .thenApply(ClusterRpc::open);
  }

  /**
   * Sends a request from the control loop, where its result also completes. Any failure is a {@link
   * CommandError}.
   */
  public CompletableFuture<WireReader> call(
      NodeAddress node, Request request, Consumer<WireWriter> arguments) {
    return loop.adopt(send(node, request, arguments));
  }

  private static WireReader open(byte[] response) {
    WireReader in = new WireReader(response);
    if (!in.flag()) {
      throw CommandError.of(in.text());
    }
    return in;
  }
}
