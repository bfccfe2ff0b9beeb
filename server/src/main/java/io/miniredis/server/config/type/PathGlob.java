package io.miniredis.server.config.type;

import io.miniredis.server.value.bytes.GlobPattern;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Expands glob patterns in paths, as a shell does. */
public final class PathGlob {
  private PathGlob() {}

  /**
   * Returns the matching files and directories in alphabetical order. A path without a pattern is
   * returned even if it does not exist.
   *
   * @param start the directory from which a relative path starts; its own name is no pattern
   */
  public static List<Path> expand(Path start, String path) throws IOException {
    if (!isPattern(path)) {
      return List.of(start.resolve(path));
    }
    List<Path> found = List.of(path.startsWith("/") ? Path.of("/") : start);
    for (String name : path.split("/+")) {
      if (!name.isEmpty()) {
        List<Path> next = new ArrayList<>();
        for (Path directory : found) {
          next.addAll(isPattern(name) ? matching(directory, name) : existing(directory, name));
        }
        found = next;
      }
    }
    return found;
  }

  private static boolean isPattern(String text) {
    return text.indexOf('*') >= 0 || text.indexOf('?') >= 0 || text.indexOf('[') >= 0;
  }

  private static List<Path> existing(Path directory, String name) {
    Path file = directory.resolve(name);
    return Files.exists(file) ? List.of(file) : List.of();
  }

  private static List<Path> matching(Path directory, String pattern) throws IOException {
    List<Path> found = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> entries =
          Files.newDirectoryStream(directory, entry -> matches(pattern, entry))) {
        entries.forEach(found::add);
      }
    }
    found.sort(null);
    return found;
  }

  private static boolean matches(String pattern, Path entry) {
    String name = String.valueOf(entry.getFileName());
    byte[] p = SurrogateEscape.encode(pattern);
    byte[] n = SurrogateEscape.encode(name);
    return GlobPattern.matches(p, 0, p.length, n, 0, n.length, false)
        && (!name.startsWith(".") || pattern.startsWith("."));
  }
}
