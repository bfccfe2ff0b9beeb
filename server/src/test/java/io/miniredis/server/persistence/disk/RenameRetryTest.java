package io.miniredis.server.persistence.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class RenameRetryTest {
  private final List<Long> pauses = new ArrayList<>();
  private final RenameRetry onWindows = new RenameRetry(true, pauses::add);

  private static void assertFails(RenameRetry retry, IOException error) {
    Disk.Change rename =
        () -> {
          throw error;
        };
    assertThatThrownBy(() -> retry.run(rename)).isSameAs(error);
  }

  @Test
  void aRenameSucceedsOnceAScannerHasClosedTheFiles() throws IOException {
    Queue<IOException> errors = new ArrayDeque<>();
    errors.add(new FileSystemException("temp", "dump.rdb", "in use"));
    errors.add(new AccessDeniedException("temp"));

    onWindows.run(() -> {
      if (!errors.isEmpty()) {
        throw errors.remove();
      }
    });

    assertThat(pauses).containsExactly(1L, 2L);
  }

  @Test
  void aFileThatStaysOpenFailsTheRenameAfterASecond() {
    assertFails(onWindows, new AccessDeniedException("temp"));
    assertThat(pauses.stream().mapToLong(Long::longValue).sum()).isEqualTo(1023);
  }

  @Test
  void permanentErrorsAreNotRetried() {
    assertFails(onWindows, new NoSuchFileException("temp"));
    assertFails(new RenameRetry(false, pauses::add), new AccessDeniedException("temp"));
    assertThat(pauses).isEmpty();
  }
}
