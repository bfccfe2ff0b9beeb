package io.miniredis.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.acl.AbsentCommands;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.RedisModule;
import io.miniredis.server.testing.TestServer;
import io.miniredis.server.wiring.AllCommands;
import org.junit.jupiter.api.Test;

/** A server without an extension still knows the names of its commands. */
class ExtensionCommandsTest {
  @Test
  void everyCommandOfAnExtensionIsListedWithItsArtifact() {
    for (CommandTable.Row row : AllCommands.table().allRows()) {
      CommandSpec spec = row.spec();
      RedisModule module = spec.group().module();
      String artifact =
          "io.miniredis:mini-redis-" + (module == RedisModule.SEARCH ? "search" : "stack");
      assertThat(AbsentCommands.artifactOf(spec.fullName()))
          .as(spec.fullName())
          .isEqualTo(module == null ? null : artifact);
    }
  }

  @Test
  void aCommandThatWasRenamedAwayNamesNoArtifact() {
    try (TestServer server = new TestServer("rename-command JSON.SET other").start()) {
      assertThat(server.client().send("JSON.SET")).isEqualTo("-ERR unknown command 'JSON.SET'");
    }
  }

  @Test
  void everyCommandOfAnExtensionIsFoundByItsPrefix() {
    for (CommandTable.Row row : AllCommands.table().rows()) {
      if (row.spec().group().module() != null) {
        assertThat(AllCommands.table().find(row.spec().fullName()))
            .as(row.spec().name())
            .isNotNull();
      }
    }
  }
}
