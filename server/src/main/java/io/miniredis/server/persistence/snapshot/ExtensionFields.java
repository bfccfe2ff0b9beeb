package io.miniredis.server.persistence.snapshot;

import io.miniredis.server.engine.Extension;
import io.miniredis.server.engine.Extensions;
import io.miniredis.server.persistence.rdb.RdbWriter;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Collects the auxiliary fields of a snapshot that belong to extensions. */
final class ExtensionFields {
  private final Map<Extension, byte[]> data = new HashMap<>();
  private final Map<Extension, List<byte[]>> derived = new HashMap<>();

  /**
   * Takes a field if it belongs to an extension.
   *
   * @param missing gets the name of an extension that has data, and is not on the class path
   */
  void offer(String name, Slice text, Consumer<String> missing) {
    if (name.startsWith(RdbWriter.DERIVED)) {
      Extension extension = Extensions.named(name.substring(RdbWriter.DERIVED.length()));
      if (extension != null) {
        derived.computeIfAbsent(extension, first -> new ArrayList<>()).add(text.toBytes());
      }
    } else if (name.startsWith(RdbWriter.EXTENSION)) {
      String owner = name.substring(RdbWriter.EXTENSION.length());
      Extension extension = Extensions.named(owner);
      if (extension == null) {
        missing.accept(owner);
      } else {
        data.merge(extension, text.toBytes(), ExtensionFields::join);
      }
    }
  }

  /** A snapshot of Redis has the data of one extension in several parts. */
  private static byte[] join(byte[] first, byte[] second) {
    return ByteBuffer.allocate(first.length + second.length).put(first).put(second).array();
  }

  /**
   * Ends the load.
   *
   * @throws IOException if the data is invalid
   */
  void passTo(Extensions extensions) throws IOException {
    extensions.loaded(data, derived);
  }
}
