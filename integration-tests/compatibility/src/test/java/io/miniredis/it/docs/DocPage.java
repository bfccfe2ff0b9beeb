package io.miniredis.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** A page of {@code docs/}, from which a test takes the commands that it runs. */
public final class DocPage {
  /** The root of the repository. */
  public static final Path ROOT =
      Path.of(System.getProperty("mini-redis.root", ".")).toAbsolutePath().normalize();

  private static final Pattern HEADING = Pattern.compile("#+ (.*)");
  private static final Pattern FENCED =
      Pattern.compile("^( *)```(\\w*)\\n(.*?)^ *```", Pattern.DOTALL | Pattern.MULTILINE);
  private static final Pattern INLINE = Pattern.compile("`([^`\\n]+)`");

  private final String name;
  private final Map<String, String> sections = new LinkedHashMap<>();

  private DocPage(String name, List<String> lines) {
    this.name = name;
    String heading = "";
    boolean isFenced = false;
    for (String line : lines) {
      isFenced ^= line.stripLeading().startsWith("```");
      var match = HEADING.matcher(line);
      if (!isFenced && match.matches()) {
        heading = match.group(1);
      }
      sections.merge(heading, line + "\n", String::concat);
    }
  }

  /** Reads a page, such as {@code guides/members.md}, or the one with an absolute path. */
  public static DocPage of(String name) {
    try {
      return new DocPage(name, Files.readAllLines(ROOT.resolve("docs").resolve(name)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The text from a heading up to the next one, of any level. */
  public String section(String heading) {
    assertThat(sections).as("the sections of " + name).containsKey(heading);
    return sections.getOrDefault(heading, "");
  }

  /** The {@code sh} blocks of a section, in order. */
  public List<String> blocks(String heading) {
    return blocks(heading, "sh");
  }

  /** The fenced blocks of a section that have this language, in order. */
  public List<String> blocks(String heading, String language) {
    return FENCED
        .matcher(section(heading))
        .results()
        .filter(block -> block.group(2).equals(language))
        .map(block -> block.group(3).replaceAll("(?m)^" + block.group(1), ""))
        .toList();
  }

  /** The {@code sh} block of a section that has exactly one. */
  public String block(String heading) {
    List<String> blocks = blocks(heading);
    assertThat(blocks).as("the commands under '%s' in %s", heading, name).hasSize(1);
    return blocks.get(0);
  }

  /** The first code span in the prose of a section that begins with {@code prefix}. */
  public String inline(String heading, String prefix) {
    return INLINE
        .matcher(FENCED.matcher(section(heading)).replaceAll(""))
        .results()
        .map(span -> span.group(1))
        .filter(span -> span.startsWith(prefix))
        .findFirst()
        .orElseThrow(
            () -> new AssertionError("no `" + prefix + "` under '" + heading + "' in " + name));
  }

  /** The headings of the sections with {@code sh} blocks: a test checks that it runs them all. */
  public List<String> headingsWithCommands() {
    return sections.keySet().stream().filter(heading -> !blocks(heading).isEmpty()).toList();
  }
}
