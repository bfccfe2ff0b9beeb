package io.miniredis.server.persistence.snapshot;

import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.util.List;

/** The function libraries, as snapshots store them: by their source code. */
public interface FunctionStore {
  /** A store without functions. Loading a file with functions fails. */
  FunctionStore NONE =
      new FunctionStore() {
        @Override
        public List<byte[]> sources() {
          return List.of();
        }

        @Override
        public void load(Slice source, boolean replace) throws IOException {
          throw new IOException("functions cannot be loaded here");
        }

        @Override
        public void clear() {}
      };

  /** The source code of all libraries. */
  List<byte[]> sources();

  /**
   * Loads a library.
   *
   * @param replace whether to replace a library with the same name
   * @throws IOException if the source code is invalid, or the name is in use
   */
  void load(Slice source, boolean replace) throws IOException;

  /** Removes all libraries. */
  void clear();
}
