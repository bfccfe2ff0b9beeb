package io.miniredis.server.persistence.snapshot;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.clock.MonotonicMillis;
import io.miniredis.server.engine.keyspace.DatabaseStats;
import io.miniredis.server.engine.keyspace.Databases;
import io.miniredis.server.engine.keyspace.Dataset;
import io.miniredis.server.persistence.rdb.RdbInput;
import io.miniredis.server.persistence.rdb.RdbOpcodes;
import io.miniredis.server.persistence.rdb.RdbOutput;
import io.miniredis.server.persistence.rdb.RdbReader;
import io.miniredis.server.persistence.rdb.RdbVisitor;
import io.miniredis.server.persistence.rdb.RdbWriter;
import io.miniredis.server.value.TimeShift;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.PackedRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * The keys, functions and extension data of one moment, in memory and in the RDB format. A load
 * shifts all times, so that each is as far away as it was at that moment. Immutable. The caller
 * holds the locks of all shards.
 */
public final class DatasetImage {
  private final byte[] rdb;
  private final long millis;
  private final long tick;
  private final long heapBytes;

  /** Captures the data of a server. */
  public DatasetImage(Engine engine, FunctionStore functions) {
    millis = engine.clock().millis();
    tick = engine.monotonicMillis().now();
    heapBytes = engine.databases().entryBytes();
    RdbOutput out = new RdbOutput(false);
    RdbWriter writer = new RdbWriter(out);
    writer.writeHead(RdbOpcodes.NEWEST_VERSION);
    engine.extensions().save().forEach(writer::writeExtensionData);
    engine
        .extensions()
        .saveDerived()
        .forEach((name, data) -> writer.writeDerivedData(name, data::writeTo));
    functions.sources().forEach(source -> writer.writeFunction(Slice.of(source)));
    engine
        .keyCounts()
        .forEach(
            counts -> writeDatabase(engine.monotonicMillis(), engine.databases(), counts, writer));
    writer.writeEnd();
    out.writeLongLe(0); // no checksum
    rdb = out.toBytes();
  }

  private void writeDatabase(
      MonotonicMillis monotonicMillis,
      Databases databases,
      DatabaseStats counts,
      RdbWriter writer) {
    int database = counts.database();
    writer.writeDatabase(database, counts.keys(), counts.expiring());
    databases.forEachValue(
        database,
        millis,
        (key, expiry, value, text) -> {
          if (value != null && value.lastTick() > 0) {
            monotonicMillis.stamp(tick); // so that a load changes its deliveries
          }
          writer.writeKey(key, value, text, expiry, RdbVisitor.UNKNOWN, RdbVisitor.UNKNOWN);
        });
    for (byte[] key : databases.protectedKeys(database, millis)) {
      writer.writeProtection(database, Slice.of(key));
    }
  }

  /** The heap that the keys and values took. */
  public long heapBytes() {
    return heapBytes;
  }

  /** The RDB file, which must not be changed. */
  public byte[] rdb() {
    return rdb;
  }

  /** Loads the data into a server that has none. */
  public void load(Engine engine, FunctionStore functions) {
    long now = engine.clock().millis();
    TimeShift shift = new TimeShift(now - millis, engine.monotonicMillis().now() - tick, now);
    Loader loader = new Loader(engine, functions, shift);
    try {
      new RdbReader(new RdbInput(rdb, 0, rdb.length), engine.limits(), false, loader).read();
      loader.extensionFields.passTo(engine.extensions());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static final class Loader implements RdbVisitor {
    private final Dataset.KeyLoader keys;
    private final FunctionStore functions;
    private final TimeShift shift;
    private final ExtensionFields extensionFields = new ExtensionFields();
    private int database;

    Loader(Engine engine, FunctionStore functions, TimeShift shift) {
      this.keys = engine.dataset().loader();
      this.functions = functions;
      this.shift = shift;
    }

    @Override
    public void aux(Slice name, Slice text) {
      extensionFields.offer(name.toString(), text, missing -> {});
    }

    @Override
    public void function(Slice source) throws IOException {
      functions.load(source, false);
    }

    @Override
    public void select(int number) {
      database = number;
    }

    @Override
    public void key(
        Slice key,
        @Nullable Value value,
        Slice text,
        long expiry,
        long idleSeconds,
        int frequency) {
      keys.add(
          database,
          key,
          value == null ? null : value.shifted(shift),
          text,
          expiry == PackedRecord.NO_EXPIRY ? expiry : shift.apply(expiry),
          idleSeconds,
          frequency);
    }

    @Override
    public void protectedKey(int number, Slice key) {
      keys.protect(number, key);
    }
  }
}
