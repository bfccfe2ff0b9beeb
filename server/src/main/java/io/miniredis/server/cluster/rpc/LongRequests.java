package io.miniredis.server.cluster.rpc;

import io.miniredis.server.cluster.control.ControlLoop;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.memory.MemoryReservation;
import io.miniredis.server.engine.spec.CommandError;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Requests that may take longer, or have larger responses, than the cluster bus allows. The sender
 * polls repeatedly, and each poll returns either nothing yet or the next chunk of the response. So
 * a busy node is never mistaken for an unresponsive one, and an unresponsive one fails the request
 * within seconds.
 */
public final class LongRequests {
  private static final int PIECE_BYTES = 512 << 10;
  private static final long POLL_MILLIS = 1000;
  private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final NodeAddress self;
  private final ClusterRpc rpc;
  private final ControlLoop loop;
  private final MemoryBudget memory;
  private final Map<String, Function<WireReader, CompletableFuture<byte[]>>> handlers =
      new ConcurrentHashMap<>();
  private final Map<Long, Job> jobs = new ConcurrentHashMap<>();

  private static final class Job {
    final CompletableFuture<byte[]> response;
    volatile long askedNanos;

    private final MemoryReservation lease;

    Job(CompletableFuture<byte[]> work, MemoryBudget memory) {
      MemoryReservation own = memory.open(MemoryPurpose.WORKING);
      lease = own;
      response =
          work.thenApply(bytes -> {
            own.grow(bytes.length);
            return bytes;
          });
    }

    /** Releases the memory reserved for the response, now or when it is complete. */
    void forget() {
      var unused = response.whenComplete((bytes, failure) -> lease.close());
    }
  }

  public LongRequests(NodeAddress self, ClusterRpc rpc, ControlLoop loop, MemoryBudget memory) {
    this.self = self;
    this.memory = memory;
    this.rpc = rpc;
    this.loop = loop;
    rpc.handleOnDataPath(
        ClusterRpc.Request.LONG_BEGIN,
        (in, out) -> {
          long id = in.number();
          Job job = new Job(begin(in.text(), in), memory);
          job.askedNanos = loop.nanos();
          jobs.put(id, job);
          return respond(id, 0, out);
        });
    rpc.handleOnDataPath(
        ClusterRpc.Request.LONG_NEXT, (in, out) -> respond(in.number(), (int) in.number(), out));
  }

  /**
   * Registers a handler that runs on a background thread. A {@link CommandError} that it throws is
   * passed to the sender.
   */
  public void handleBlocking(ClusterRpc.Request request, Function<WireReader, byte[]> handler) {
    handlers.put(request.name(), in -> loop.inBackground(() -> handler.apply(in)));
  }

  /**
   * Registers a handler that starts on the control loop, and must not block. The result of its
   * future is the response.
   */
  public void handleAsync(
      ClusterRpc.Request request, Function<WireReader, CompletableFuture<byte[]>> handler) {
    handlers.put(request.name(), in -> loop.submit(() -> handler.apply(in)));
  }

  /**
   * Sends a request to any node, including this one. The result completes on an arbitrary thread.
   */
  public CompletableFuture<byte[]> send(
      NodeAddress node, ClusterRpc.Request request, Consumer<WireWriter> arguments) {
    if (node.equals(self)) {
      return begin(request.name(), new WireReader(new WireWriter().value(arguments).toBytes()));
    }
    long id = loop.newId();
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    MemoryReservation lease = memory.open(MemoryPurpose.WORKING);
    receive(
        rpc.send(
            node,
            ClusterRpc.Request.LONG_BEGIN,
            out -> out.number(id).text(request).value(arguments)),
        node,
        id,
        new ByteArrayOutputStream(),
        lease,
        response);
    return response.whenComplete((bytes, failure) -> lease.close());
  }

  private void receive(
      CompletableFuture<WireReader> piece,
      NodeAddress node,
      long id,
      ByteArrayOutputStream received,
      MemoryReservation lease,
      CompletableFuture<byte[]> response) {
    var unused =
        piece
            .thenAccept(in -> {
              byte[] bytes = in.bytes();
              reserve(bytes.length, received.size() > 0, lease);
              received.writeBytes(bytes);
              if (in.flag()) {
                response.complete(received.toByteArray());
              } else {
                receive(
                    rpc.send(
                        node,
                        ClusterRpc.Request.LONG_NEXT,
                        out -> out.number(id).number(received.size())),
                    node,
                    id,
                    received,
                    lease,
                    response);
              }
            })
            .exceptionally(failure -> {
              response.completeExceptionally(failure);
              return null;
            });
  }

  /**
   * Reserves heap for one chunk of a response that arrives in several. The first chunk is never
   * refused for lack of memory, because it may be the reply to a change that has already happened.
   */
  private void reserve(int bytes, boolean refusable, MemoryReservation lease) {
    // Reserve three times the size: the stream that collects the response doubles its array as it
    // grows, and copies it at the end.
    long withCopies = 3L * bytes;
    if (refusable && !memory.makeRoom(withCopies)) {
      throw CommandError.of(memory.outOfHeapError());
    }
    lease.grow(withCopies);
  }

  private CompletableFuture<byte[]> begin(String name, WireReader in) {
    var handler = handlers.get(name);
    if (handler == null) {
      throw CommandError.of("ERR This version does not know the request " + name);
    }
    return handler.apply(in);
  }

  /**
   * Answers a poll: writes the chunk of the response that starts at {@code offset}, and whether it
   * is the last. The chunk is empty while the request is still being processed.
   */
  private CompletableFuture<?> respond(long id, int offset, WireWriter out) {
    Job job = jobs.get(id);
    if (job == null) {
      throw CommandError.of("TRYAGAIN Another node has aborted the request");
    }
    job.askedNanos = loop.nanos();
    CompletableFuture<Boolean> hasEnded = job.response.handle((bytes, failure) -> true);
    Scheduler.Timer timeout = loop.after(POLL_MILLIS, () -> hasEnded.complete(false));
    return hasEnded.thenAccept(ended -> {
      timeout.cancel();
      if (ended) {
        writePiece(id, job, offset, out);
      } else {
        out.bytes(new byte[0]).flag(false);
      }
    });
  }

  private void writePiece(long id, Job job, int offset, WireWriter out) {
    jobs.remove(id);
    byte[] response =
        job.response
            .exceptionally(failure -> {
              throw Futures.asCommandError(failure);
            })
            .join();
    int end = Math.min(response.length - offset, PIECE_BYTES) + offset;
    if (end < response.length) {
      jobs.put(id, job);
    } else {
      job.forget();
    }
    out.bytes(Arrays.copyOfRange(response, offset, end)).flag(end == response.length);
  }

  /** Discards the responses whose senders have stopped polling. */
  public void tick() {
    jobs.forEach((id, job) -> {
      if (loop.nanos() - job.askedNanos > ABANDONED_NANOS && jobs.remove(id, job)) {
        job.forget();
      }
    });
  }
}
