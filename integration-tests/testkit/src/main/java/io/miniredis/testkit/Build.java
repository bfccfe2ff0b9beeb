package io.miniredis.testkit;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A build of the server, as the class path for {@code io.miniredis.standalone.Main}.
 *
 * <p>Later builds are made as a developer would make them: the source of {@code FeatureVersion}
 * gets a higher number, and a new type with a new command needs that version. Their classes precede
 * the current ones on the class path, so the server has no switch for these tests.
 */
public record Build(String classPath) {
  /** {@code TALLY key} counts in a value of a new type. The current build can replay neither. */
  public static final String NEW_COMMAND = "TALLY";

  private static final Pattern NEWEST = Pattern.compile("int NEWEST = (\\d+)");
  private static final String VERSION_SOURCE =
      "server/src/main/java/io/miniredis/server/engine/spec/FeatureVersion.java";

  private static final String FEATURE =
      """
      package io.miniredis.next;

      import io.miniredis.server.engine.*;
      import io.miniredis.server.engine.spec.*;
      import io.miniredis.server.value.*;
      import io.miniredis.server.value.module.*;
      import java.util.List;

      public final class Tallies implements Extension {
        static final CommandSpec TALLY =
            CommandSpec.generic("TALLY", 2, "key")
                .featureVersion(VERSION)
                .denyOom()
                .updates(1)
                .docs("8.8.0", "O(1)", "Counts.");

        public String name() { return "tallies"; }

        public List<CommandDefinition> commands(Engine engine) {
          return List.of(CommandDefinition.command(TALLY, Tallies::tally));
        }

        public List<ModuleType> types() {
          return List.of(new ModuleType("TallyType", in -> new Tally(in.readUnsigned())));
        }

        static void tally(Call call) {
          Tally last = call.find(1, Tally.TYPE);
          Tally next = new Tally(last == null ? 1 : last.count + 1);
          call.put(1, next);
          call.changed(1, KeyspaceEvent.generic("tally"));
          call.reply().integer(next.count);
        }

        static final class Tally extends ModuleValue {
          static final ValueType<Tally> TYPE = typeOf("TallyType", Tally.class);
          final long count;

          Tally(long count) { this.count = count; }
          public int featureVersion() { return VERSION; }
          public int encodingVersion() { return 0; }
          public void write(ModuleOutput out) { out.writeUnsigned(count); }
          public ValueType<?> type() { return TYPE; }
          public long bytes() { return 24; }
          public Value copy() { return new Tally(count); }
        }
      }
      """;

  /** The build on the class path of this JVM. */
  public static Build current() {
    return new Build(Launcher.CLASS_PATH);
  }

  /** Compiles the next release into a directory. It supports one more feature version. */
  public Build next(Path directory) throws IOException {
    return compile(directory, /* keepsOldVersions= */ true);
  }

  /** As {@link #next}, for a later release that supports only that new feature version. */
  public Build afterNext(Path directory) throws IOException {
    return compile(directory, /* keepsOldVersions= */ false);
  }

  private Build compile(Path directory, boolean keepsOldVersions) throws IOException {
    Path sources = Files.createDirectories(directory.resolve("sources"));
    Path classes = directory.resolve("classes").toAbsolutePath();
    Path services = Files.createDirectories(classes.resolve("META-INF/services"));
    Files.writeString(
        services.resolve("io.miniredis.server.engine.Extension"), "io.miniredis.next.Tallies\n");
    String versions = Files.readString(versionSource());
    MatchResult current = NEWEST.matcher(versions).results().findFirst().orElseThrow();
    int newest = Integer.parseInt(current.group(1)) + 1;
    versions = versions.replace(current.group(), "int NEWEST = " + newest);
    if (!keepsOldVersions) {
      versions = versions.replaceFirst("int OLDEST = \\d+", "int OLDEST = " + newest);
    }
    String feature = FEATURE.replace("VERSION", "" + newest);
    Launcher.of(Launcher.JDK.resolve("bin/javac"), "-J-XX:TieredStopAtLevel=1", "-proc:none")
        .arguments("-cp", classPath, "-d", classes)
        .arguments(Files.writeString(sources.resolve("FeatureVersion.java"), versions))
        .arguments(Files.writeString(sources.resolve("Tallies.java"), feature))
        .run();
    return new Build(classes + File.pathSeparator + classPath);
  }

  private static Path versionSource() throws IOException {
    for (Path root = Path.of("").toAbsolutePath(); root != null; root = root.getParent()) {
      if (Files.exists(root.resolve(VERSION_SOURCE))) {
        return root.resolve(VERSION_SOURCE);
      }
    }
    throw new IOException("the working directory must be within the repository");
  }
}
