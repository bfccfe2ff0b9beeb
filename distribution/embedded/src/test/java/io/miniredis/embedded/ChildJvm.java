package io.miniredis.embedded;

import io.miniredis.testkit.Launcher;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Runs a program of these tests with only the published jar and SLF4J on its class path. */
final class ChildJvm {
  static final Path JAR = Path.of(System.getProperty("mini-redis.embedded.jar"));

  private ChildJvm() {}

  /** Returns the lines of the output, the log included, as one text with commas between them. */
  static String run(List<String> flags, Class<?> program, String... args) {
    return runWith("slf4j-", flags, program, args);
  }

  /** As {@link #run}, with those entries of this JVM's class path in which a pattern is found. */
  static String runWith(String pattern, List<String> flags, Class<?> program, String... args) {
    String libraries =
        Arrays.stream(Launcher.CLASS_PATH.split(File.pathSeparator))
            .filter(Pattern.compile(pattern).asPredicate())
            .collect(Collectors.joining(File.pathSeparator));
    String tests = Path.of("target", "test-classes").toString();
    String classPath = String.join(File.pathSeparator, JAR.toString(), libraries, tests);
    String output = Launcher.java(flags, "-cp", classPath, program.getName(), args).run();
    return output.lines().toList().toString();
  }
}
