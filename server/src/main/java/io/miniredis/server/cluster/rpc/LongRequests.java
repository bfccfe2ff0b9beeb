package io.miniredis.server.cluster.rpc;

import io.miniredis.backport.Timeouts;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.engine.memory.HeapLease;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.spec.CommandError;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Requests that may take longer, and whose responses may be larger, than the bus allows. The sender
 * asks again and again, and gets nothing yet or the next piece. So a node that works is never taken
 * for a silent one, and a silent one fails the request within seconds.
 */
public final class LongRequests {
  private static final int PIECE_BYTES = 512 << 10;
  private static final long POLL_MILLIS = 1000;
  private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final NodeAddress self;
  private final ClusterRpc rpc;
  private final ClusterThreads threads;
  private final MemoryBudget memory;
  private final Map<String, Function<WireReader, byte[]>> handlers = new ConcurrentHashMap<>();
  private final Map<String, Job> jobs = new ConcurrentHashMap<>();

  private static final class Job {
    final CompletableFuture<byte[]> response;
    volatile long askedNanos = System.nanoTime();

    private final HeapLease lease;

    Job(CompletableFuture<byte[]> work, MemoryBudget memory) {
      HeapLease own = new HeapLease(memory);
      lease = own;
      response =
          work.thenApply(
              bytes -> {
                own.add(bytes.length);
                return bytes;
              });
    }

    /** Frees the memory of the response, also of one that is still to come. */
    void forget() {
      var unused = response.whenComplete((bytes, failure) -> lease.close());
    }
  }

  public LongRequests(
      NodeAddress self, ClusterRpc rpc, ClusterThreads threads, MemoryBudget memory) {
    this.self = self;
    this.memory = memory;
    this.rpc = rpc;
    this.threads = threads;
    rpc.handleBlocking(
        ClusterRpc.Request.LONG_BEGIN,
        (in, out) -> {
          String id = in.text();
          jobs.put(id, new Job(begin(in.text(), in), memory));
          respond(id, 0, out);
        });
    rpc.handleBlocking(
        ClusterRpc.Request.LONG_NEXT, (in, out) -> respond(in.text(), (int) in.number(), out));
  }

  /** Registers a handler, which runs on a worker. Its {@link CommandError} reaches the sender. */
  public void handle(ClusterRpc.Request request, Function<WireReader, byte[]> handler) {
    handlers.put(request.name(), handler);
  }

  /** Sends a request to any node, also to this one, without blocking. */
  public CompletableFuture<byte[]> send(
      NodeAddress node, ClusterRpc.Request request, Consumer<WireWriter> arguments) {
    if (node.equals(self)) {
      return begin(request.name(), new WireReader(new WireWriter().value(arguments).toBytes()));
    }
    String id = UUID.randomUUID().toString();
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    HeapLease lease = new HeapLease(memory);
    receive(
        rpc.send(
            node,
            ClusterRpc.Request.LONG_BEGIN,
            out -> out.text(id).text(request).value(arguments)),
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
      String id,
      ByteArrayOutputStream received,
      HeapLease lease,
      CompletableFuture<byte[]> response) {
    var unused =
        piece
            .thenAccept(
                in -> {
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
                            out -> out.text(id).number(received.size())),
                        node,
                        id,
                        received,
                        lease,
                        response);
                  }
                })
            .exceptionally(
                failure -> {
                  response.completeExceptionally(failure);
                  return null;
                });
  }

  /** A response of one piece is never refused, since it may be that of a change. */
  private void reserve(int bytes, boolean refusable, HeapLease lease) {
    long withCopies = 3L * bytes; // the stream doubles its array, and copies it at the end
    if (refusable && !memory.hasRoom(withCopies)) {
      throw CommandError.of(memory.outOfHeapError());
    }
    lease.add(withCopies);
  }

  private CompletableFuture<byte[]> begin(String name, WireReader in) {
    Function<WireReader, byte[]> handler = handlers.get(name);
    if (handler == null) {
      throw CommandError.of("ERR This version does not know the request " + name);
    }
    return threads.compute(() -> handler.apply(in));
  }

  /**
   * Writes the piece from an offset on, which is empty while the job runs, and whether it is last.
   */
  private void respond(String id, int offset, WireWriter out) {
    Job job = jobs.get(id);
    if (job == null) {
      throw CommandError.of("TRYAGAIN Another node has aborted the request");
    }
    job.askedNanos = System.nanoTime();
    if (!ClusterThreads.await(
        Timeouts.completeOnTimeout(
            job.response.handle((bytes, failure) -> true),
            false,
            POLL_MILLIS,
            TimeUnit.MILLISECONDS))) {
      out.bytes(new byte[0]).flag(false);
      return;
    }
    jobs.remove(id);
    byte[] response = ClusterThreads.await(job.response);
    int end = Math.min(response.length - offset, PIECE_BYTES) + offset;
    if (end < response.length) {
      jobs.put(id, job);
    } else {
      job.forget();
    }
    out.bytes(Arrays.copyOfRange(response, offset, end)).flag(end == response.length);
  }

  /** Forgets the responses whose senders have stopped asking. For the timer. */
  public void tick() {
    jobs.forEach(
        (id, job) -> {
          if (System.nanoTime() - job.askedNanos > ABANDONED_NANOS && jobs.remove(id, job)) {
            job.forget();
          }
        });
  }
}
