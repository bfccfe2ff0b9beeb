package io.miniredis.server.engine.keyspace;

import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.List;

/** The hash fields or set members that one event concerns, for subkey notifications. */
public final class Subkeys {
  /** Collects nothing: for the usual case that subkey notifications are off. */
  public static final Subkeys IGNORED = new Subkeys();

  private final List<byte[]> names = new ArrayList<>();

  /** Adds a copy of a name, and returns this. */
  public Subkeys add(Slice name) {
    if (this != IGNORED) {
      names.add(name.toBytes());
    }
    return this;
  }

  /** The names, in the order in which they were added. */
  public List<byte[]> names() {
    return names;
  }
}
