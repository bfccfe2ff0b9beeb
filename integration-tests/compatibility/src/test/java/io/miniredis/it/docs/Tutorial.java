package io.miniredis.it.docs;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Await;
import io.miniredis.testkit.Launcher.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A reader who follows a page of {@code docs/getting-started} from top to bottom. Each fenced block
 * is one of these, or the test fails:
 *
 * <ul>
 *   <li>{@code sh}: commands, for the terminal that the prose has named last. They must succeed,
 *       unless the prose after them begins with "The test fails". A server keeps its terminal busy.
 *   <li>{@code text}: consecutive lines of the output of these commands. {@code ...} stands for any
 *       part of a line, or alone for any lines.
 *   <li>a file, after "Create `PATH`:", or a method, after "Replace the method `NAME` in `PATH`:".
 * </ul>
 */
final class Tutorial {
  private static final Pattern BLOCK = Pattern.compile("(?ms)(.*?)^```(\\w*)\\n(.*?)^```\\n");
  private static final Pattern TERMINAL = Pattern.compile("In the (first|second) terminal");
  private static final Pattern CREATE = Pattern.compile("Create `(\\S+)`:\\s*\\z");
  private static final Pattern REPLACE =
      Pattern.compile("Replace the method `(\\w+)` in `(\\S+)`:\\s*\\z");
  private static final Pattern SERVER = Pattern.compile("(?m)^mini-redis (?!restore).*(?=\\n\\z)");

  private final PageShell shell;
  private final List<MatchResult> blocks;
  private String output = "";

  /**
   * Takes the Markdown of a page.
   *
   * @param version the version of Mini-Redis for the page's POM
   */
  Tutorial(String page, String version, PageShell shell) {
    this.shell = shell;
    String text =
        page.replaceAll("(mini-redis-\\w+</artifactId>\\s*<version>)[^<]+", "$1" + version);
    blocks = BLOCK.matcher(text).results().toList();
    assertThat(text.split("```", -1)).as("the fences of the page").hasSize(2 * blocks.size() + 1);
    shell.run(
        """
        [ -n "${terminal-}" ] || terminal=first first=$PWD second=$PWD # a page may continue another
        export MINI_REDIS_PORT=6379 # the shell replaces the default port only where it is named
        redis-cli() { command redis-cli -p 6379 --no-raw "$@"; } # replies as on a terminal
        """);
  }

  /** Does all steps. A server that the last one has left running keeps running. */
  void follow() throws IOException {
    for (int i = 0; i < blocks.size(); i++) {
      String prose = blocks.get(i).group(1);
      String content = blocks.get(i).group(3);
      TERMINAL.matcher(prose).results().forEach(match -> switchTo(match.group(1)));
      switch (blocks.get(i).group(2)) {
        case "sh" -> run(content, isAnnouncedToFail(i));
        case "text" -> assertThat(output).containsPattern(pattern(content));
        default -> edit(prose, content);
      }
    }
  }

  private boolean isAnnouncedToFail(int block) {
    return block + 1 < blocks.size()
        && blocks.get(block + 1).group(1).strip().startsWith("The test fails");
  }

  private void switchTo(String next) {
    shell.run("eval \"$terminal=\\$PWD\"; terminal=" + next + "; cd \"$" + next + "\"");
  }

  private void run(String commands, boolean fails) {
    Matcher server = SERVER.matcher(commands);
    if (server.find()) {
      startServer(server.replaceFirst("$0 & server=\\$!"));
    } else {
      Result result = shell.tryRun(commands);
      output = result.output();
      assertThat(result.status() != 0).as("%s failed:%n%s", commands, output).isEqualTo(fails);
    }
  }

  /** The reader gets a prompt only when the last server has exited, and waits for the new one. */
  private void startServer(String commands) {
    shell.run("[ -z \"$server\" ] || wait $server || true");
    int known = shell.logs().length();
    shell.run(commands);
    Await.patiently(
        "the server is ready or has exited",
        () ->
            shell.logs().substring(known).contains("Ready to accept")
                || shell.tryRun("kill -0 $server").status() != 0);
    output = shell.logs().substring(known);
    assertThat(output).contains("Ready to accept");
  }

  private void edit(String prose, String content) throws IOException {
    Matcher create = CREATE.matcher(prose);
    Matcher replace = REPLACE.matcher(prose);
    if (create.find()) {
      shell.run("cat >" + create.group(1) + " <<'END_OF_FILE'\n" + content + "END_OF_FILE");
    } else if (replace.find()) {
      Path file = Path.of(shell.run("pwd").strip()).resolve(replace.group(2));
      Matcher method =
          Pattern.compile("(?m)^  \\S.* " + replace.group(1) + "\\(.*\\n(?s:.*?)^  }\\n")
              .matcher(Files.readString(file));
      assertThat(method.find()).as(replace.group()).isTrue();
      Files.writeString(file, method.replaceFirst(Matcher.quoteReplacement(content)));
    } else {
      throw new AssertionError("the page does not say what to do with:\n" + content);
    }
  }

  private static Pattern pattern(String expected) {
    return Pattern.compile(
        expected
            .lines()
            .map(line -> line.equals("...") ? "(?s:.*?)^" : linePattern(line))
            .collect(joining("", "(?m)^", "")));
  }

  private static String linePattern(String line) {
    return Stream.of(line.split("\\.\\.\\.", -1)).map(Pattern::quote).collect(joining(".*")) + "\n";
  }
}
