package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.hash.HashValue;
import java.io.IOException;

/** Decodes hashes: field by field, or packed; since Redis 7.4 with expiry times of fields. */
final class HashDecoder {
  private static final long LONG_AGO = Long.MIN_VALUE; // so that no field expires while decoding
  private static final long NO_EXPIRY_OF_VALKEY = -1;

  private final ValueLimits limits;
  private final boolean isStrict;
  private final Slice packed = new Slice();
  private final Slice field = new Slice();
  private final Slice value = new Slice();
  private final Slice expiry = new Slice();
  private final DuplicateFilter duplicateFilter = new DuplicateFilter();
  private byte[] held = {};

  HashDecoder(ValueLimits limits, boolean isStrict) {
    this.isStrict = isStrict;
    this.limits = limits;
  }

  HashValue read(int type, RdbInput in) throws IOException {
    HashValue hash = new HashValue(limits);
    if (type == RdbType.HASH) {
      int count = in.readCount(2);
      hash.announce(CappedCapacity.of(count));
      for (int i = 0; i < count; i++) {
        readPair(in, hash);
      }
      return hash;
    }
    long offset = in.offset();
    hash.expectListpack(in.readPacked(packed).length());
    PackedArrayReader pairs =
        switch (type) {
          case RdbType.HASH_ZIPMAP -> new ZipmapReader(packed, offset);
          case RdbType.HASH_ZIPLIST -> new ZiplistReader(packed, offset);
          default -> new ListpackReader(packed, offset);
        };
    while (pairs.next(field)) {
      pairs.need(value);
      set(hash, offset);
    }
    return hash;
  }

  HashValue readTimed(int type, RdbInput in) throws IOException {
    boolean ofCandidate =
        type == RdbType.HASH_WITH_TTL_PRE_GA || type == RdbType.HASH_LISTPACK_WITH_TTL_PRE_GA;
    long earliest = ofCandidate ? 1 : ElementExpiryReader.readEarliest(in, "hash");
    HashValue hash = new HashValue(limits);
    if (type == RdbType.HASH_WITH_TTL || type == RdbType.HASH_WITH_TTL_PRE_GA) {
      int count = in.readCount(3);
      hash.announce(CappedCapacity.of(count));
      for (int i = 0; i < count; i++) {
        long offset = in.offset();
        long ttl = in.readLength();
        readPair(in, hash);
        if (ttl != 0) {
          ElementExpiryReader.expire(hash, field, ttl + earliest - 1, offset);
        }
      }
      return hash;
    }
    long offset = in.offset();
    PackedArrayReader triples = new ListpackReader(in.readPacked(packed), offset);
    hash.announceExpiries();
    long previous = 0;
    while (triples.next(field)) {
      triples.need(value);
      long at = ElementExpiryReader.read(triples, expiry);
      long rank = at == 0 ? Long.MAX_VALUE : at;
      if (isStrict && rank < previous) {
        throw triples.corrupt("is not sorted by expiry");
      }
      previous = rank;
      set(hash, offset);
      if (at != 0) {
        ElementExpiryReader.expire(hash, field, at, offset);
      }
    }
    return hash;
  }

  /** Decodes a hash with expiring fields of Valkey 9: the expiry follows each pair. */
  HashValue readTimedOfValkey(RdbInput in) throws IOException {
    int count = in.readCount(2 + Long.BYTES);
    HashValue hash = new HashValue(limits);
    hash.announce(CappedCapacity.of(count));
    for (int i = 0; i < count; i++) {
      readPair(in, hash);
      long offset = in.offset();
      long at = in.readLongLe();
      if (at != NO_EXPIRY_OF_VALKEY) {
        ElementExpiryReader.expire(hash, field, ElementExpiryReader.clamp(at), offset);
      }
    }
    return hash;
  }

  private void readPair(RdbInput in, HashValue hash) throws IOException {
    long offset = in.offset();
    in.readString(field);
    held = field.moveTo(held);
    in.readString(value);
    set(hash, offset);
  }

  private void set(HashValue hash, long offset) throws RdbException {
    if (hash.size() == 0) {
      duplicateFilter.clear();
    }
    if (hash.elementTable() == null && duplicateFilter.isNew(field)) {
      hash.add(field, value);
    } else if (!hash.set(field, value, LONG_AGO)) {
      throw new RdbException(offset, "a hash with a duplicate field");
    }
  }
}
