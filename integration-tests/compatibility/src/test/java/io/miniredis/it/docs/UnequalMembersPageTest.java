package io.miniredis.it.docs;

import static io.miniredis.testkit.Await.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The procedures for unequal memory of {@code docs/guides/members.md}. */
@Tag("external")
class UnequalMembersPageTest {
  private static final DocPage PAGE = DocPage.of("guides/members.md");

  @TempDir Path directory;

  @Test
  void theLimitOfTheGroupRisesWithTheHeapOfItsSmallestMember() {
    try (PageShell shell = new PageShell(directory)) {
      String start = shell.run(PAGE.block("Members with unequal memory"));
      long small = field(shell, 7002, "jvm_heap_limit");
      assertThat(start).contains("cluster_memory_limit:" + small);

      shell.run(PAGE.block("Change the heap"));

      patiently("the limit rises", () -> field(shell, 7100, "cluster_memory_limit") > 2 * small);
      assertThat(shell.run("redis-cli -p 7002 GET key")).contains("value");
    }
  }

  private static long field(PageShell shell, int port, String name) {
    String line = shell.run("redis-cli -p " + port + " INFO everything | grep ^" + name + ":");
    return Long.parseLong(line.substring(name.length() + 1).strip());
  }
}
