package io.miniredis.server.config.type;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class FileErrorsTest {
  static Stream<Arguments> failures() {
    return Stream.of(
        Arguments.of(new NoSuchFileException("f"), "f: there is no such file"),
        Arguments.of(new AccessDeniedException("f"), "f: permission denied for user "),
        Arguments.of(new FileAlreadyExistsException("f"), "f: a file of that name is in the way"),
        Arguments.of(new NotDirectoryException("f"), "f: not a directory"),
        Arguments.of(new DirectoryNotEmptyException("f"), "f: the directory is not empty"),
        Arguments.of(new FileSystemException("f", "g", "Disk quota"), "f -> g: Disk quota"),
        Arguments.of(new IOException("No space left on device"), "f: No space left on device"));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void everyFailureHasThePathAndTheCause(IOException failure, String line) {
    IOException named = FileErrors.at(Path.of("f"), failure);

    assertThat(named.getMessage()).startsWith(line);
    assertThat(FileErrors.describe(new UncheckedIOException(named))).isEqualTo(named.getMessage());
    assertThat(named instanceof NoSuchFileException)
        .isEqualTo(failure instanceof NoSuchFileException);
  }

  @Test
  void aMissingPermissionNamesTheNearestDirectoryThatCanBeSeen(@TempDir Path directory) {
    String hidden = directory.resolve("a/b").toString();

    assertThat(FileErrors.describe(new AccessDeniedException(hidden)))
        .startsWith(hidden + ": permission denied for " + FileErrors.user())
        .contains("; " + directory + " has the owner ");
  }
}
