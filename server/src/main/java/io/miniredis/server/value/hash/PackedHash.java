package io.miniredis.server.value.hash;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.table.ElementExpiries;
import io.miniredis.server.value.table.ExpiringPackedArray;
import io.miniredis.server.value.table.PackedArray;
import io.miniredis.server.value.table.PackedElements;

/** Fields and values in one packed array. */
sealed class PackedHash extends PackedElements implements HashEncoding permits PackedHashtable {

  PackedHash() {
    this(new PackedArray());
  }

  PackedHash(PackedArray packed) {
    super(packed);
  }

  @Override
  protected int width() {
    return 2;
  }

  @Override
  public PackedHash copy() {
    return new PackedHash(packed.copy());
  }

  @Override
  public int next(int position) {
    if (position == NONE) {
      return packed.size() == 0 ? NONE : packed.first();
    }
    int p = packed.next(packed.next(position));
    if (expiries() != null) {
      p = packed.next(p);
    }
    return p == packed.end() ? NONE : p;
  }

  @Override
  public Slice value(int position, Slice into) {
    return packed.at(packed.next(position), into);
  }

  @Override
  public int put(Slice field, Slice value) {
    int p = find(field);
    if (p == NONE) {
      p = packed.end();
      add(field, value);
    } else {
      replace(p, value);
    }
    return p;
  }

  @Override
  public void add(Slice field, Slice value) {
    packed.append(field.array(), field.offset(), field.length());
    packed.append(value.array(), value.offset(), value.length());
    if (packed instanceof ExpiringPackedArray expiring) {
      expiring.endElement();
    }
  }

  @Override
  public void replace(int position, Slice value) {
    packed.replace(packed.next(position), value.array(), value.offset(), value.length());
  }

  @Override
  public long scan(long cursor, long now, HashValue.Visitor visitor) {
    ElementExpiries expiries = expiries();
    Slice field = new Slice();
    Slice value = new Slice();
    for (int p = next(NONE); p != NONE; p = next(p)) {
      if (expiries == null || !expiries.isExpired(p, now)) {
        visitor.visit(name(p, field), value(p, value));
      }
    }
    return 0;
  }
}
