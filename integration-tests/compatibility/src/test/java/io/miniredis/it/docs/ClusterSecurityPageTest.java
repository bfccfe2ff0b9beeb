package io.miniredis.it.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.testkit.Programs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The procedures of {@code docs/guides/cluster-security.md}, one after the other on one group. */
@Tag("external")
class ClusterSecurityPageTest {
  private static final DocPage PAGE = DocPage.of("guides/cluster-security.md");

  private static final String START_WRITER =
      """
      for leader in $ports; do redis-cli -p $leader ROLE | grep -qx master && break; done
      redis-cli -e -p $leader -r -1 -i 0.002 INCR n >answers 2>&1 &
      writer=$!
      """;

  private static final String OPEN_THE_BUS =
      """
      redis-cli -e -p 7000 CONFIG SET requirepass ''
      unset REDISCLI_AUTH
      for port in $ports; do wait_for $port cluster_raft_caught_up:1; done
      cp secret previous-secret; : > secret; load_secrets; revoke_previous
      """;

  @TempDir Path directory;
  private final List<String> headings = new ArrayList<>();
  private final List<String> secrets = new ArrayList<>();

  @Test
  void secretsAndCertificatesChangeWithoutAnOutage() {
    Programs.require("openssl");
    try (PageShell shell = new PageShell(directory)) {
      shell.run("touch secret");
      follow(shell, "Encrypt the bus");
      follow(shell, "Set a secret");
      assertThat(shell.logs()).contains("The Raft log has changed the user 'default'");

      shell.run(START_WRITER);
      follow(shell, "Rotate the secret");
      assertThat(shell.logs()).doesNotContain("Closed the connection");
      follow(shell, "Rotate the certificates");
      long written = Long.parseLong(shell.run("kill $writer; tail -n 1 answers").strip());

      follow(shell, "By rolling restarts");
      assertThat(Long.parseLong(shell.run("redis-cli -e -p 7001 GET n").strip()))
          .isGreaterThanOrEqualTo(written);

      shell.run(OPEN_THE_BUS);
      assertThat(shell.run("redis-cli -p 7001 ACL SETUSER app")).contains("needs cluster-secret");
      follow(shell, "Add a secret to running nodes");
      shell.await("redis-cli -p 7001 ACL SETUSER app", "OK");

      assertThat(shell.logs()).doesNotContain("Refused", "has refused this node");
      for (String secret : secrets.subList(1, secrets.size())) {
        assertThat(shell.logs()).doesNotContain(secret);
        assertThat(shell.tryRun("grep -rl " + secret + " $ports").output()).isEmpty();
      }
    }
    assertThat(headings).containsExactlyInAnyOrderElementsOf(PAGE.headingsWithCommands());
  }

  private void follow(PageShell shell, String heading) {
    headings.add(heading);
    PAGE.blocks(heading).forEach(shell::run);
    secrets.add(shell.run("cat secret"));
  }
}
