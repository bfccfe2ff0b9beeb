package io.miniredis.server.value.cache;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A cache in a directory, with the smallest index. */
final class TestCache implements DiskCache.Host {
  final DiskCache cache = new DiskCache(() -> 0);
  final List<String> damages = new ArrayList<>();
  final List<Runnable> background = new ArrayList<>();
  Path directory;

  TestCache(Path directory) {
    this.directory = directory;
    cache.use(this);
  }

  @Override
  public Path directory() {
    return directory;
  }

  @Override
  public void inBackground(Runnable task) {
    background.add(task);
  }

  @Override
  public void damaged(String problem) {
    damages.add(problem);
  }
}
