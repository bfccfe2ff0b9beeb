package io.miniredis.server.persistence.digest;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.keyspace.Snapshot;
import io.miniredis.server.engine.memory.SnapshotLimiter;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.module.Hasher;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * A snapshot that is hashed instead of written. Commands go on meanwhile, under the same rules as
 * during any other snapshot; a small key that changes is hashed early, and needs no copy.
 */
public final class DigestSnapshot implements AutoCloseable {
  private final SnapshotLimiter limiter;
  private final Snapshot<KeySums> snapshot;
  private final Runnable onClose;
  private final Map<String, Long> parts = new HashMap<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private List<byte[]> functions = List.of();
  private List<List<String>> definitions = List.of();

  /**
   * Begins the digest of this moment. No other snapshot may be running.
   *
   * @param functionSources gives the source code of all function libraries
   */
  public DigestSnapshot(Engine engine, Supplier<List<byte[]>> functionSources, Runnable onClose) {
    this.onClose = onClose;
    limiter = engine.snapshotLimiter();
    snapshot =
        engine.snapshot(
            SnapshotLimiter.Kind.DIGEST,
            KeySums::new,
            () -> {
              functions = functionSources.get();
              definitions = List.copyOf(engine.extensions().definitions().keySet());
            });
  }

  /**
   * Reads all data, which takes long.
   *
   * @throws IOException if the snapshot was cancelled, or aborted for lack of memory
   */
  public DataDigest compute() throws IOException {
    snapshot.write(new Summation());
    limiter.completed();
    Hasher hasher = new Hasher(false);
    functions.forEach(source -> hasher.begin(0).add(Slice.of(source)).end());
    add("functions", hasher.takeSum());
    for (List<String> definition : definitions) {
      hasher.begin(0);
      definition.forEach(word -> hasher.add(Slice.of(word)));
      hasher.end();
    }
    add("indexes", hasher.takeSum());
    return new DataDigest(parts);
  }

  private void add(String part, long sum) {
    if (sum != 0) {
      parts.merge(part, sum, Long::sum);
    }
  }

  private final class Summation implements Snapshot.Sink<KeySums> {
    /** An odd factor distinguishes the databases, and keeps the result a sum over the keys. */
    @Override
    public void write(int database, KeySums sums) {
      long factor = Hasher.mix(0, database) | 1;
      sums.drain((type, sum) -> add(type, factor * sum));
      limiter.progressed();
    }

    @Override
    public void write(int database, Snapshot.Large shared) {
      KeySums sums = new KeySums();
      ((KeySums.Shared) shared).addTo(sums);
      write(database, sums);
    }
  }

  /** Lets {@link #compute} fail soon. Any thread may call this. */
  public void cancel() {
    snapshot.cancel();
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      snapshot.close();
      onClose.run();
    }
  }
}
