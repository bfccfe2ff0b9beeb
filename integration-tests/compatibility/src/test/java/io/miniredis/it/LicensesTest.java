package io.miniredis.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the licences in the jars that bundle libraries with what those jars contain. */
@Tag("slow")
class LicensesTest {
  private static final String LICENSES = "META-INF/licenses/";
  private static final String LIST = LICENSES + "THIRD-PARTY.txt";
  private static final Pattern LIBRARY = Pattern.compile("(?m)^(\\S+):(\\S+):(\\S+) \\(.+\\)$");
  private static final Pattern LEGAL_FILE = Pattern.compile("(.*[/-])?(LICENSE|NOTICE)(\\.\\w+)?");

  private record Library(String group, String artifact, String version) {
    /** Its jars in Maven's local repository: one, or one for each platform. */
    List<Path> jars() throws IOException {
      Path directory =
          Path.of(
              System.getProperty("localRepository"), group.replace('.', '/'), artifact, version);
      try (Stream<Path> files = Files.list(directory)) {
        return files.filter(it -> it.toString().matches(".*(?<!sources|javadoc)\\.jar")).toList();
      }
    }
  }

  static Stream<Path> jars() {
    String version = System.getProperty("mini-redis.version");
    return Stream.of(
            "distribution/standalone/target/mini-redis.jar",
            "distribution/embedded/target/mini-redis-embedded-" + version + ".jar",
            "extensions/console/target/mini-redis-console-" + version + ".jar",
            "async/target/mini-redis-async-" + version + ".jar")
        .map(Path.of(System.getProperty("mini-redis.root"))::resolve);
  }

  @ParameterizedTest
  @MethodSource("jars")
  void allForeignCodeIsFromAListedLibrary(Path jar) throws IOException {
    Set<String> listed = new HashSet<>();
    for (Library library : libraries(jar)) {
      for (Path original : library.jars()) {
        for (String name : entries(original)) {
          // Relocation replaces the start of a path.
          listed.add(name);
          for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
            listed.add(name.substring(slash + 1));
          }
        }
      }
    }

    List<String> foreign =
        entries(jar).stream()
            .filter(name -> name.matches(".*\\.(class|so|js|css)"))
            .map(name -> name.replaceFirst(".*io/miniredis/(async/|console/)?shaded/", ""))
            .filter(name -> !name.startsWith("io/miniredis/") && !name.equals("module-info.class"))
            .toList();
    assertThat(foreign).isNotEmpty().filteredOn(name -> !listed.contains(name)).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("jars")
  void everyListedLibraryHasItsLicenceAndNotice(Path jar) throws IOException {
    assertThat(text(jar, "META-INF/LICENSE")).contains("Apache License");
    for (Library library : libraries(jar)) {
      List<String> own = new ArrayList<>();
      Path original = library.jars().getFirst();
      for (String name : entries(original)) {
        if (LEGAL_FILE.matcher(name).matches()) {
          own.add(name);
          String copy = LICENSES + library.artifact() + "/" + name.replaceFirst(".*/", "");
          assertThat(text(jar, copy)).isEqualTo(text(original, name));
        }
      }
      assertThat(!own.isEmpty() || text(jar, LIST).contains("==== " + library.group() + " ===="))
          .as("%s has no licence file: add distribution/licenses/%s.txt", library, library.group())
          .isTrue();
    }
  }

  private static List<Library> libraries(Path jar) throws IOException {
    return LIBRARY
        .matcher(text(jar, LIST))
        .results()
        .map(line -> new Library(line.group(1), line.group(2), line.group(3)))
        .toList();
  }

  private static List<String> entries(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream().map(ZipEntry::getName).toList();
    }
  }

  private static String text(Path jar, String name) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      ZipEntry entry = zip.getEntry(name);
      assertThat(entry).as("%s in %s", name, jar).isNotNull();
      try (InputStream in = zip.getInputStream(entry)) {
        return new String(in.readAllBytes(), UTF_8);
      }
    }
  }
}
