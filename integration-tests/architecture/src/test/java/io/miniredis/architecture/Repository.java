package io.miniredis.architecture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The source tree of the project. */
final class Repository {
  static final Path ROOT = Path.of("../..");

  private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");

  private Repository() {}

  /** The Java files of all modules that the root POM lists, without tests. */
  static Stream<Path> mainSources() {
    List<Path> sources = new ArrayList<>();
    for (var module : MODULE.matcher(read(ROOT.resolve("pom.xml"))).results().toList()) {
      Path directory = ROOT.resolve(module.group(1)).resolve("src/main/java");
      if (Files.isDirectory(directory)) {
        try (Stream<Path> files = Files.walk(directory)) {
          files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }
    return sources.stream().distinct(); // several profiles may list a module
  }

  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
