package io.miniredis.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.it.NodePackage;
import io.miniredis.testkit.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The {@code projects} of Jest and Vitest, which run one test file with their own settings. */
@Timeout(300)
@Tag("external")
class NodeProjectsTest {
  @TempDir Path project;

  @BeforeEach
  void install() throws IOException {
    NodePackage.install(project);
    for (int megabytes : new int[] {10, 20, 30}) {
      write(
          megabytes + ".cjs",
          "module.exports = require('mini-redis-server').globalSetup({ config: { maxmemory: '"
              + megabytes
              + "m' } });");
    }
    write(
        "memory.test.js",
        """
        const Redis = require('ioredis');
        const server = require('mini-redis-server').workerServer();

        test('has the settings of its project', async () => {
          const redis = new Redis(server.url);
          const [, bytes] = await redis.config('GET', 'maxmemory').finally(() => redis.disconnect());
          expect(bytes / 1e6).toBe(Number(globalThis.MEGABYTES ?? process.env.MEGABYTES));
        }, 60_000);
        """);
  }

  private void write(String name, String text) throws IOException {
    Files.writeString(project.resolve(name), text);
  }

  private Launcher jest(String megabytes, String workers) throws IOException {
    write(
        "jest.config.js",
        "module.exports = { projects: "
            + megabytes
            + """
            .map((MEGABYTES, index) => ({
              displayName: `project-${index}`,
              cacheDirectory: '<rootDir>/node_modules/.cache',
              globalSetup: `<rootDir>/${MEGABYTES}.cjs`,
              globals: { MEGABYTES },
            })) };
            """);
    return NodePackage.node(project, "node_modules/jest/bin/jest.js", workers);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--runInBand", "--maxWorkers=2"})
  void eachProjectOfJestHasItsServers(String workers) throws IOException {
    assertThat(jest("[10, 20]", workers).run()).contains("2 passed").doesNotContain("warning");
  }

  @Test
  @Tag("nightly")
  void projectsOfJestMayShareTheOnlyGlobalSetup() throws IOException {
    assertThat(jest("[10, 10]", "--runInBand").run()).contains("2 passed");
  }

  /** Jest runs a shared file once, and tells it of only one project. */
  @Test
  @Tag("nightly")
  void aProjectWhoseSettingsAreUnknownFails() throws IOException {
    assertThat(jest("[10, 10, 20]", "--runInBand").tryRun().output())
        .contains("Give each project a globalSetup file of its own", "1 failed, 2 passed");
  }

  @Test
  void eachProjectOfVitestHasItsServersOrThoseOfTheRoot() throws IOException {
    write(
        "vitest.config.mjs",
        """
        const project = (MEGABYTES, own) => ({
          test: { name: MEGABYTES, globals: true, env: { MEGABYTES }, ...own },
        });
        export default {
          test: {
            globalSetup: './30.cjs',
            projects: [
              project('10', { globalSetup: './10.cjs' }),
              project('20', { globalSetup: './20.cjs' }),
              project('30'),
            ],
          },
        };
        """);
    assertThat(
            NodePackage.node(project, "node_modules/vitest/vitest.mjs", "run", "--no-cache").run())
        .contains("3 passed")
        .doesNotContain("Mini-Redis warning");
  }
}
