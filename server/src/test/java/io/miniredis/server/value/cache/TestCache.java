package io.miniredis.server.value.cache;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A cache in a directory, with the smallest index. */
final class TestCache implements DiskCache.Host {
  final DiskCache cache = new DiskCache(this);
  final List<String> damages = new ArrayList<>();
  Path directory;

  TestCache(Path directory) {
    this.directory = directory;
  }

  @Override
  public Path directory() {
    return directory;
  }

  @Override
  public long indexBytes() {
    return 0;
  }

  @Override
  public void damaged(String problem) {
    damages.add(problem);
  }
}
