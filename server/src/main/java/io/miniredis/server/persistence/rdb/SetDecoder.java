package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.ValueLimits;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.set.SetValue;
import java.io.IOException;

/**
 * Decodes sets: member by member, or packed as strings or integers; since Redis 8.12 with expiry
 * times of members.
 */
final class SetDecoder {
  private static final int FEW = 1024; // a larger set has a hash table anyway

  private final ValueLimits limits;
  private final Slice packed = new Slice();
  private final Slice member = new Slice();
  private final Slice expiry = new Slice();
  private final DuplicateFilter duplicateFilter = new DuplicateFilter();

  SetDecoder(ValueLimits limits) {
    this.limits = limits;
  }

  SetValue read(int type, RdbInput in) throws IOException {
    return switch (type) {
      case RdbType.SET -> readMembers(in, false);
      case RdbType.SET_WITH_TTL -> readMembers(in, true);
      case RdbType.SET_INTSET -> readIntset(in);
      case RdbType.SET_LISTPACK_WITH_TTL -> readListpack(in, true);
      default -> readListpack(in, false);
    };
  }

  private SetValue readMembers(RdbInput in, boolean timed) throws IOException {
    SetValue set = new SetValue(limits);
    long earliest = timed ? ElementExpiryReader.readEarliest(in, "set") : 0;
    int count = in.readCount(1);
    boolean few = count <= FEW;
    duplicateFilter.clear();
    for (int i = 0; i < count; i++) {
      long offset = in.offset();
      long ttl = timed ? in.readLength() : 0;
      in.readString(member);
      if (i == 0) {
        set.announce(member, CappedCapacity.of(count));
      }
      if (few && duplicateFilter.isNew(member)) {
        set.addNew(member);
      } else {
        add(set, offset);
      }
      if (ttl != 0) {
        ElementExpiryReader.expire(set, member, ttl + earliest - 1, offset);
      }
    }
    return set;
  }

  private SetValue readIntset(RdbInput in) throws IOException {
    SetValue set = new SetValue(limits);
    long offset = in.offset();
    IntsetReader numbers = new IntsetReader(in.readPacked(packed), offset);
    for (boolean first = true; numbers.next(member); first = false) {
      if (first) {
        set.announce(member, CappedCapacity.of(numbers.count()));
      }
      add(set, offset);
    }
    return set;
  }

  private SetValue readListpack(RdbInput in, boolean timed) throws IOException {
    SetValue set = SetValue.packed(limits);
    if (timed) {
      ElementExpiryReader.readEarliest(in, "set");
    }
    long offset = in.offset();
    ListpackReader members = new ListpackReader(in.readPacked(packed), offset);
    set.expectListpack(packed.length());
    duplicateFilter.clear();
    while (members.next(member)) {
      long at = timed ? ElementExpiryReader.read(members, expiry) : 0;
      if (duplicateFilter.isNew(member)) {
        set.addNew(member);
      } else {
        add(set, offset);
      }
      if (at != 0) {
        ElementExpiryReader.expire(set, member, at, offset);
      }
    }
    return set;
  }

  private void add(SetValue set, long offset) throws RdbException {
    if (!set.add(member)) {
      throw new RdbException(offset, "a set with a duplicate member");
    }
  }
}
