package io.miniredis.it.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.docs.DocPage;
import io.miniredis.testkit.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a step of the release workflow, with a {@code gh} that prints its arguments. */
@Tag("external")
class ReleaseWorkflowTest {
  @ParameterizedTest
  @CsvSource({"v1.2.3, false", "v1.2.3-rc1, true"})
  void aCandidateIsDraftedAsAPrerelease(String tag, boolean isPrerelease) throws IOException {
    String workflow = Files.readString(DocPage.ROOT.resolve(".github/workflows/release.yml"));
    String step = workflow.split("- name: Draft the release", 2)[1].split("- name:", 2)[0];
    String script = step.split("run: \\|?", 2)[1];

    assertThat(
            Launcher.of("bash", "-ec", "gh() { echo \"$@\"; }\n" + script)
                .environment(Map.of("GITHUB_REF_NAME", tag))
                .run())
        .contains("release create " + tag, "--prerelease=" + isPrerelease);
  }
}
