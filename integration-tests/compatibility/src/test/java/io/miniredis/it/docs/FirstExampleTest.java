package io.miniredis.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisClient;
import io.miniredis.testkit.Launcher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The README's example is a test of the JUnit module, which has an old Lettuce. That module's
 * {@code GuideTest} checks that each copy of the example has the same text.
 */
@Tag("slow")
class FirstExampleTest {
  private static final Path JUNIT = Path.of("../../frameworks/junit");

  @Test
  void itCompilesWithoutAWarningOnTheLettuceOfTheTutorial(@TempDir Path classes)
      throws IOException {
    String version = RedisClient.class.getPackage().getImplementationVersion();
    assertThat(Files.readString(Path.of("../../docs/getting-started/first-test.md")))
        .contains("<version>" + version.replaceFirst("/.*", "") + "</version>");

    String classPath = Launcher.CLASS_PATH + File.pathSeparator + JUNIT.resolve("target/classes");
    Launcher.of(Launcher.JDK.resolve("bin/javac"), "-proc:none", "-Xlint:deprecation", "-Werror")
        .arguments("-cp", classPath, "-d", classes)
        .arguments(JUNIT.resolve("src/test/java/io/miniredis/junit/guide/SessionTest.java"))
        .run();
  }
}
