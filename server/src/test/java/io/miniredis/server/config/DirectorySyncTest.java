package io.miniredis.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class DirectorySyncTest {
  @Test
  @Tag("external")
  @EnabledOnOs(OS.LINUX)
  void aFileSystemWithoutTheCallIsNoErrorButAMissingDirectoryIs() {
    assertThatCode(() -> DirectorySync.force(Path.of("/proc"))).doesNotThrowAnyException();
    assertThatThrownBy(() -> DirectorySync.force(Path.of("/proc/none")))
        .hasMessageContaining("/proc/none");
  }

  @Test
  void aFailingDiskIsNotMistakenForSuchAFileSystem() {
    assertThat(DirectorySync.isUnsupported(new IOException("Invalid argument"))).isTrue();
    assertThat(DirectorySync.isUnsupported(new IOException("Input/output error"))).isFalse();
    assertThat(DirectorySync.isUnsupported(new IOException("No space left on device"))).isFalse();
    assertThat(DirectorySync.isUnsupported(new IOException())).isFalse();
  }
}
