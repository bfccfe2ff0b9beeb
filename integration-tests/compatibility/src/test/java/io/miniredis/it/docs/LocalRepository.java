package io.miniredis.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A Maven repository with the libraries of this build, as {@code mvn install} would leave them. For
 * all other artifacts, it has links to the user's repository.
 */
final class LocalRepository {
  /** For the JVMs of a project's build, which spend most of their short lives loading classes. */
  static final String JVM_FLAGS =
      "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=512m -XX:ReservedCodeCacheSize=240m"
          + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote "
          + Launcher.usersSystemProperties();

  private static final List<String> MODULES =
      List.of(
          "distribution/embedded",
          "frameworks/spring",
          "frameworks/junit",
          "frameworks/quarkus",
          "frameworks/micronaut",
          "client");

  private LocalRepository() {}

  /** The version of this build. */
  static String version() throws IOException {
    return version(DocPage.ROOT);
  }

  static String version(Path checkout) throws IOException {
    return Pattern.compile("<version>(.+?)</version>")
        .matcher(Files.readString(checkout.resolve("pom.xml")))
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  static void create(Path repository) throws IOException {
    create(repository, DocPage.ROOT, MODULES);
  }

  /** Creates one with some modules of another checkout. */
  static void create(Path repository, Path checkout, List<String> modules) throws IOException {
    String version = version(checkout);
    Path user =
        Path.of(
            System.getProperty(
                "localRepository", System.getProperty("user.home") + "/.m2/repository"));
    link(user, repository, "io");
    link(user.resolve("io"), repository.resolve("io"), "miniredis");
    install(checkout.resolve("pom.xml"), "mini-redis-parent", version, ".pom", repository);
    for (String name : modules) {
      Path module = checkout.resolve(name);
      String artifact = "mini-redis-" + module.getFileName();
      String pom = name.endsWith("embedded") ? "dependency-reduced-pom.xml" : "pom.xml";
      install(module.resolve(pom), artifact, version, ".pom", repository);
      Path jar = module.resolve("target/" + artifact + "-" + version + ".jar");
      install(jar, artifact, version, ".jar", repository);
    }
  }

  private static void link(Path from, Path to, String except) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> entries = Files.list(from)) {
      for (Path entry : entries.filter(each -> !each.endsWith(except)).toList()) {
        Files.createSymbolicLink(to.resolve(entry.getFileName()), entry.toAbsolutePath());
      }
    }
  }

  private static void install(
      Path file, String artifact, String version, String extension, Path repository)
      throws IOException {
    assertThat(file).as("a result of `mvn verify`").exists();
    Path directory = repository.resolve("io/miniredis").resolve(artifact).resolve(version);
    Files.createDirectories(directory);
    Files.copy(file, directory.resolve(artifact + "-" + version + extension));
  }
}
