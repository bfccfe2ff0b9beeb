package io.miniredis.server.persistence.rdb;

import io.miniredis.server.engine.Extension;
import io.miniredis.server.engine.Extensions;
import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.stream.StreamValue;
import io.miniredis.server.value.table.PackedRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a whole RDB file, versions 1 to {@value RdbOpcodes#NEWEST_VERSION} of Redis and {@value
 * RdbOpcodes#FIRST_VERSION_OF_VALKEY} to {@value RdbOpcodes#NEWEST_VERSION_OF_VALKEY} of Valkey:
 * header, keys with their attributes, and the checksum. Errors are {@link RdbException}s with the
 * offset; the visitor has received everything before.
 */
public final class RdbReader {
  private static final byte[] PRODUCERS =
      StreamProducersCodec.NAME.getBytes(StandardCharsets.US_ASCII);
  private static final int FIRST_VERSION_WITH_CHECKSUM = 5;
  private static final int MILLIS = 1000;

  private final RdbInput in;
  private final RdbVisitor visitor;
  private final ValueReader values;
  private final boolean checksChecksum;
  private final Slice text = new Slice();
  private final Slice key = new Slice();
  private byte[] heldKey = new byte[128];
  private int version;
  private boolean hasChecksum;

  // attributes of the next key
  private byte @Nullable [] producers;
  private long producersOffset;
  private long expiry = PackedRecord.NO_EXPIRY;
  private long idle = RdbVisitor.UNKNOWN;
  private int frequency = RdbVisitor.UNKNOWN;
  private boolean isProtected;

  private int database;

  /**
   * @param checksChecksum whether a wrong checksum is an error
   */
  public RdbReader(RdbInput in, ValueLimits limits, boolean checksChecksum, RdbVisitor visitor) {
    this.in = in;
    this.visitor = visitor;
    this.checksChecksum = checksChecksum;
    values = new ValueReader(limits);
  }

  /** Reads to the end of the RDB data. Later bytes stay unread. */
  public void read() throws IOException {
    version = RdbHeader.read(in);
    visitor.version(version);
    while (true) {
      long offset = in.offset();
      int code = in.readByte();
      if (code == RdbOpcodes.END) {
        hasChecksum = version >= FIRST_VERSION_WITH_CHECKSUM && readChecksum(in, checksChecksum);
        return;
      }
      if (code < RdbOpcodes.NO_EVICT) {
        readKey(code);
      } else {
        readSpecial(code, offset);
      }
    }
  }

  /** Whether the data that was read ends with a checksum. */
  public boolean hasChecksum() {
    return hasChecksum;
  }

  /**
   * Checks the version and the checksum of a whole file, without decoding its data.
   *
   * @throws RdbException if it is too new, or does not match the checksum that it ends with
   */
  public static void verify(RdbInput in) throws IOException {
    if (RdbHeader.read(in) >= FIRST_VERSION_WITH_CHECKSUM) {
      Slice piece = new Slice();
      while (in.remaining() > Long.BYTES) {
        in.readBytes((int) Math.min(Slice.LARGE / 2, in.remaining() - Long.BYTES), piece);
      }
      readChecksum(in, true);
    }
  }

  /** Returns false if the writer has disabled the checksum. */
  private static boolean readChecksum(RdbInput in, boolean checks) throws IOException {
    long sum = in.checksum();
    long offset = in.offset();
    long expected = in.readLongLe();
    if (checks && expected != 0 && expected != sum) {
      throw new RdbException(
          offset,
          "RDB CRC error: the checksum is "
              + Long.toHexString(expected)
              + " but that of the data is "
              + Long.toHexString(sum));
    }
    return expected != 0;
  }

  private void readSpecial(int code, long offset) throws IOException {
    switch (code) {
      case RdbOpcodes.EXPIRY_MILLIS -> expiry = checkedExpiry(in.readLongLe(), offset);
      case RdbOpcodes.EXPIRY_SECONDS ->
          expiry = checkedExpiry(MILLIS * (long) in.readIntLe(), offset);
      case RdbOpcodes.IDLE -> idle = checkedIdle(in.readLength(), offset);
      case RdbOpcodes.FREQUENCY -> frequency = in.readByte();
      case RdbOpcodes.SELECT -> {
        database = checkedDatabase(in.readLength(), offset);
        visitor.select(database);
      }
      case RdbOpcodes.RESIZE -> visitor.sizes(in.readLength(), in.readLength());
      case RdbOpcodes.AUX -> {
        heldKey = in.readString(key).moveTo(heldKey);
        in.readString(text);
        String name = key.toString();
        if (key.contentEquals(PRODUCERS)) {
          producers = text.toBytes();
          producersOffset = offset;
        } else if (name.startsWith(RdbWriter.PROTECTION)) {
          Slice number = Slice.of(name.substring(RdbWriter.PROTECTION.length()));
          long of = number.isLong() ? number.asLong() : -1;
          visitor.protectedKey(checkedDatabase(of, offset), text);
        } else {
          visitor.aux(key, text);
        }
      }
      case RdbOpcodes.FUNCTION -> visitor.function(in.readString(text));
      case RdbOpcodes.FUNCTION_PRE_GA ->
          throw new RdbException(offset, "a function in the format of a release candidate");
      case RdbOpcodes.MODULE_AUX -> readModuleData();
      case RdbOpcodes.SLOT_INFO -> {
        in.readLength();
        in.readLength();
        in.readLength();
      }
      default -> readNewer(code, offset);
    }
  }

  /** Reads an opcode whose meaning depends on the family of the server. */
  private void readNewer(int code, long offset) throws IOException {
    if (code == RdbOpcodes.NO_EVICT && !in.isOfValkey()) {
      isProtected = true;
      return;
    }
    String attribute = KeyAttributes.skip(code, in);
    if (attribute != null) {
      visitor.skipped(attribute);
    } else if (code == RdbOpcodes.HASH_TEMPLATE && !in.isOfValkey()) {
      values.readTemplate(in);
    } else if (code == RdbOpcodes.SLOT_IMPORT_OF_VALKEY && in.isOfValkey()) {
      throw new RdbException(
          offset, "a slot that was being imported from another node: its keys are incomplete");
    } else {
      throw new RdbException(offset, "the unknown code " + code);
    }
  }

  private void readKey(int type) throws IOException {
    heldKey = in.readString(key).moveTo(heldKey);
    Value value;
    try {
      value = values.read(type, in, text);
    } catch (UnsupportedValueException e) {
      visitor.unsupportedKey(key, withKey(e));
      forgetAttributes();
      return;
    } catch (RdbException e) {
      throw withKey(e);
    }
    attachProducers(value);
    if (value != null && value.isEmpty()) {
      visitor.emptyKey(key);
    } else {
      visitor.key(key, value, text, expiry, idle, frequency);
      if (isProtected) {
        visitor.protectedKey(database, key);
      }
    }
    forgetAttributes();
    if (in.takeHasReadLarge()) {
      key.clear();
      text.clear();
      values.dropBuffers();
    }
  }

  private RdbException withKey(RdbException e) {
    return new RdbException(
        e.offset(), e.getMessage() + " (of the key " + visitor.describe(key) + ")");
  }

  private void forgetAttributes() {
    expiry = PackedRecord.NO_EXPIRY;
    idle = RdbVisitor.UNKNOWN;
    frequency = RdbVisitor.UNKNOWN;
    isProtected = false;
  }

  private void attachProducers(@Nullable Value value) throws IOException {
    byte[] remark = producers;
    producers = null;
    if (remark != null && value instanceof StreamValue stream) {
      StreamProducersCodec.read(remark, producersOffset, stream);
    } else if (remark != null) {
      throw new RdbException(producersOffset, "producers of a key that is not a stream");
    }
  }

  private static int checkedDatabase(long number, long offset) throws RdbException {
    if (number < 0 || number > Integer.MAX_VALUE) {
      throw new RdbException(offset, "the database " + Long.toUnsignedString(number));
    }
    return (int) number;
  }

  private static long checkedExpiry(long millis, long offset) throws RdbException {
    if (millis < 0) {
      throw new RdbException(offset, "an expiry of " + millis);
    }
    return millis;
  }

  private static long checkedIdle(long seconds, long offset) throws RdbException {
    if (seconds < 0) {
      throw new RdbException(offset, "an idle time of " + Long.toUnsignedString(seconds));
    }
    return seconds;
  }

  /** Passes a module's data on as that of the extension that stands for the module. */
  private void readModuleData() throws IOException {
    ModuleDecoder data = new ModuleDecoder(in, in.readLength());
    in.readLength(); // opcode of a number
    in.readLength(); // whether the data precedes or follows the keys
    List<String> skipped = new ArrayList<>();
    for (Extension extension : Extensions.installed()) {
      byte[] converted = extension.convert(data.name(), data, skipped::add);
      if (converted != null) {
        data.end();
        for (String part : skipped) {
          visitor.skipped(part);
        }
        if (converted.length > 0) {
          visitor.aux(Slice.of(RdbWriter.EXTENSION + extension.name()), Slice.of(converted));
        }
        return;
      }
    }
    ModuleData.skip(in, data.name());
    visitor.skipped("auxiliary data of the module " + data.name());
  }
}
