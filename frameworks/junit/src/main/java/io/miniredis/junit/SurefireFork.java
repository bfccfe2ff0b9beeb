package io.miniredis.junit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds out whether this JVM runs all tests of a Maven module. JUnit cannot tell, since a build
 * tool selects the classes beforehand. Surefire and Failsafe describe the run in a file that they
 * name on the fork's command line. That is no API, so anything unexpected means "not known".
 */
final class SurefireFork {
  private static final Pattern COMMAND =
      Pattern.compile(".*?(?:ForkedBooter|surefirebooter\\S*\\.jar) (.+) \\S+-jvmRun\\d+ (\\S+).*");
  private static final Pattern SELECTION =
      Pattern.compile(
          "requestedTest|forkTestSet|(exclude)?groups|(in|ex)cludejunit5engines"
              + "|excludes\\d+|junit\\.excludes\\.scan\\.list");
  private static final String DEFAULT_EXCLUDE = "**/*$*";

  private SurefireFork() {}

  static boolean hasAllTests() {
    Matcher command = COMMAND.matcher(System.getProperty("sun.java.command", ""));
    if (!command.matches()
        || Stream.of(
                "surefire.includes",
                "surefire.includesFile",
                "failsafe.includes",
                "failsafe.includesFile")
            .anyMatch(name -> System.getProperty(name) != null)) {
      return false;
    }
    try (InputStream file = Files.newInputStream(Path.of(command.group(1), command.group(2)))) {
      Properties run = new Properties();
      run.load(file);
      return hasAllTests(run);
    } catch (IOException | InvalidPathException e) {
      return false;
    }
  }

  static boolean hasAllTests(Properties run) {
    return "false".equals(run.getProperty("preferTestsFromInStream")) // true for several forks
        && run.stringPropertyNames().stream()
            .filter(SELECTION.asMatchPredicate())
            .map(name -> run.getProperty(name, ""))
            .allMatch(value -> value.isBlank() || value.equals(DEFAULT_EXCLUDE));
  }
}
