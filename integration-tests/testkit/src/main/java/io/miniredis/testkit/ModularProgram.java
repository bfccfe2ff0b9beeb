package io.miniredis.testkit;

import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** A user's module {@code app}, compiled and run with a module path and no other option. */
public final class ModularProgram {
  private final Path directory;
  private final String modulePath;

  /**
   * @param jar the packaged jar under test
   * @param libraries a pattern that finds the other modules in this JVM's class path
   */
  public ModularProgram(Path directory, Path jar, String libraries) {
    this.directory = directory;
    Stream<String> others =
        Stream.of(Launcher.CLASS_PATH.split(File.pathSeparator))
            .filter(Pattern.compile(libraries).asPredicate());
    modulePath =
        Stream.concat(Stream.of(jar.toString()), others).collect(joining(File.pathSeparator));
  }

  /**
   * Compiles the module, and returns the compiler's errors; none is the empty text.
   *
   * @param directives the body of the module's declaration
   * @param main the source of the class {@code app.Main}, without its package
   */
  public String compile(String directives, String main) throws IOException {
    Path module = directory.resolve("module-info.java");
    Files.writeString(module, "open module app { " + directives + " }");
    Path source = Files.writeString(directory.resolve("Main.java"), "package app; " + main);
    String[] arguments =
        Stream.of("-nowarn", "-proc:none", "-p", modulePath, "-d", classes(), module, source)
            .map(Object::toString)
            .toArray(String[]::new);
    StringWriter errors = new StringWriter();
    PrintWriter out = new PrintWriter(errors, true);
    boolean compiles = ToolProvider.findFirst("javac").orElseThrow().run(out, out, arguments) == 0;
    return compiles ? "" : errors.toString();
  }

  /** Runs the compiled module, and returns its output. Fails unless the exit status is 0. */
  public String run(Object... arguments) {
    String path = modulePath + File.pathSeparator + classes();
    return Launcher.java(List.of("-p", path, "-m", "app/app.Main"), arguments).run();
  }

  private Path classes() {
    return directory.resolve("classes");
  }
}
