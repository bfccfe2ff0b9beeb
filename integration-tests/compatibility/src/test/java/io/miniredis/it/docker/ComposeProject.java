package io.miniredis.it.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

/** A compose file of the repository, with the test's image and free ports instead of its own. */
final class ComposeProject implements AutoCloseable {
  private static final Path FILES =
      Path.of(System.getProperty("mini-redis.root", "."), "distribution/standalone");
  private static final Pattern PUBLISHED_PORT = Pattern.compile("\\b7\\d{3}\\b");

  final String name = "mini-redis-test-" + UUID.randomUUID();
  private final Map<Integer, Integer> ports = new HashMap<>();
  private final List<String> program = new ArrayList<>();

  ComposeProject(String file, String image, Path directory) throws IOException {
    String text =
        PUBLISHED_PORT
            .matcher(Files.readString(FILES.resolve(file)))
            .replaceAll(found -> "" + port(Integer.parseInt(found.group())))
            .replace("image: mini-redis", "image: " + image);
    Path copy = Files.writeString(directory.resolve(file), text);
    boolean hasPlugin =
        start(List.of("docker", "compose", "version")).onExit().join().exitValue() == 0;
    program.addAll(
        hasPlugin
            ? List.of("docker", "compose")
            : List.of(Programs.require("docker-compose").toString()));
    program.addAll(List.of("-p", name, "-f", "" + copy, "--project-directory", "" + FILES));
  }

  /** The port that replaces one of the file. */
  int port(int original) {
    return ports.computeIfAbsent(original, unused -> FreePorts.next());
  }

  /** Runs a command of Compose, whose words are separated by blanks. Returns its output. */
  String compose(String command) {
    List<String> words = new ArrayList<>(program);
    words.addAll(List.of(command.split(" ")));
    return run(words);
  }

  /** The IP address of the running container of a service. */
  String address(String service) {
    String format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
    return run(List.of("docker", "inspect", "-f", format, name + "-" + service + "-1"));
  }

  private static String run(List<String> words) {
    try {
      Process process = start(words);
      String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
      assertThat(process.onExit().join().exitValue()).as("%s: %s", words, output).isZero();
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Process start(List<String> words) throws IOException {
    return new ProcessBuilder(words).redirectErrorStream(true).start();
  }

  @Override
  public void close() {
    compose("down --volumes --remove-orphans --timeout 0");
  }
}
