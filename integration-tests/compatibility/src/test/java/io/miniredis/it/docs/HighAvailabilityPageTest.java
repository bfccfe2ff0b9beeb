package io.miniredis.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The procedures of {@code docs/guides/high-availability.md}. */
@Tag("external")
class HighAvailabilityPageTest {
  private static final DocPage PAGE = DocPage.of("guides/high-availability.md");

  @TempDir Path directory;

  @Test
  void aServerBecomesAGroupAndAServerAgain() {
    try (PageShell shell = new PageShell(directory)) {
      assertThat(shell.tryRun("false\necho went on").output()).isEmpty();
      shell.run("mkdir a; bin/mini-redis --port 7000 --dir a &");
      shell.await("redis-cli -p 7000 SET key value", "OK");

      assertThat(shell.run(PAGE.block("Add two nodes to a server"))).endsWith("1\n");
      shell.run("redis-cli -e -p 7102 ACL SETUSER app on '>secret' '~*' +@all");

      shell.run(PAGE.block("Back to one server"));
      shell.await("redis-cli -p 7000 --user app --pass secret GET key", "value");
      assertThat(shell.run("redis-cli -p 7000 INFO cluster")).doesNotContain("raft");
      shell.kill(7000);
    }
  }
}
