package io.miniredis.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bin/java-home} on a system like macOS, whose {@code java} belongs to no JDK. */
@Tag("external")
class JavaHomeScriptTest {
  private static final Path ROOT = Path.of(System.getProperty("mini-redis.root", "."));

  @TempDir Path home;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Library/Java/JavaVirtualMachines/temurin 99/Contents/Home",
        "brew/opt/openjdk@99/libexec/openjdk.jdk/Contents/Home",
        ".asdf/installs/java/temurin-99",
        ".local/share/mise/installs/java/99",
        ".sdkman/candidates/java/99-tem"
      })
  void findsTheNewestJdkInTheUsualFolders(String folder) throws IOException {
    script("bin/java", "exit 1");
    Path jdk = jdk(folder);
    assertThat(found()).isEqualTo(jdk);
  }

  @Test
  void followsLinksWithoutGnuReadlink() throws IOException {
    Path jdk = jdk("elsewhere");
    script("bin/readlink", "[ $# = 1 ] && PATH=/usr/bin:/bin readlink \"$1\"");
    Files.createSymbolicLink(home.resolve("alternative"), jdk.resolve("bin/java"));
    Files.createSymbolicLink(home.resolve("bin/java"), Path.of("../alternative"));
    assertThat(found()).isEqualTo(jdk.toRealPath());
  }

  private Path jdk(String folder) throws IOException {
    script(folder + "/bin/java", "exit 1");
    Files.writeString(home.resolve(folder + "/release"), "JAVA_VERSION=\"99.0.1\"\n");
    return home.resolve(folder);
  }

  private void script(String name, String body) throws IOException {
    Path file = home.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + body + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  private Path found() {
    Map<String, String> variables =
        Map.of("HOME", home.toString(), "PATH", home + "/bin", "HOMEBREW_PREFIX", home + "/brew");
    Launcher script = Launcher.of(ROOT.resolve("bin/java-home"));
    return Path.of(script.clearEnvironment().environment(variables).run().strip());
  }
}
