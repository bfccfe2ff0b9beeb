package io.miniredis.server.value.cache;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Has the operating system cache scattered records before a command needs them, by reading them in
 * the background. Consecutive ones it reads ahead by itself. What is read here is thrown away, so a
 * record may be freed meanwhile, and a failure is left to the real read.
 */
final class ReadAhead {
  private static final int RECORDS_PER_TASK = 32;
  private static final int MAX_RECORD_BYTES = 256 << 10;

  static final long HEAP_BYTES = 64 + 32L * RECORDS_PER_TASK;

  private record Place(Path file, int offset) {}

  private final DiskCache cache;
  private List<Place> pending = new ArrayList<>();

  ReadAhead(DiskCache cache) {
    this.cache = cache;
  }

  void request(Path file, int offset) {
    pending.add(new Place(file, offset));
    if (pending.size() == RECORDS_PER_TASK) {
      List<Place> places = pending;
      pending = new ArrayList<>();
      cache.readAhead(() -> read(places));
    }
  }

  private static void read(List<Place> places) {
    byte[] buffer = new byte[ReadBuffer.FEW_BYTES];
    for (int i = 0; i < places.size(); ) {
      Path path = places.get(i).file;
      try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
        for (; i < places.size() && places.get(i).file.equals(path); i++) {
          file.seek(places.get(i).offset);
          int read = file.read(buffer);
          long left = Math.min(RecordFile.uncheckedSize(buffer), MAX_RECORD_BYTES);
          while (read > 0 && (left -= read) > 0) {
            read = file.read(buffer);
          }
        }
      } catch (IOException e) {
        i++; // the file has been deleted, or the real read will report it
      }
    }
  }
}
