package io.miniredis.testkit;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A tmpfs of a fixed size. Mounting it takes root, or sudo without a password. */
public final class SmallDisk implements AutoCloseable {
  private final Path directory;
  private final Path filler;

  public SmallDisk(Path directory, int megabytes) throws IOException {
    this.directory = Files.createDirectories(directory);
    filler = directory.resolve("filler");
    asRoot("mount", "-t", "tmpfs", "-o", "size=" + megabytes + "m", "tmpfs", directory).run();
  }

  private static Launcher asRoot(Object... command) {
    boolean isRoot = System.getProperty("user.name").equals("root");
    return Launcher.of("env", isRoot ? List.of() : List.of("sudo", "-n")).arguments(command);
  }

  /** Whether this process can mount one in a directory. */
  public static boolean isSupported(Path directory) {
    try {
      new SmallDisk(directory, 1).close();
      return true;
    } catch (IOException | AssertionError | RuntimeException e) {
      return false;
    }
  }

  /** Takes all free space, to the last byte, as another program would. */
  public void fill() {
    byte[] block = new byte[64 << 10];
    try (OutputStream out = Files.newOutputStream(filler, CREATE, APPEND)) {
      while (true) {
        out.write(block);
      }
    } catch (IOException e) {
      if (!Files.exists(filler)) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Returns what {@link #fill} has taken. */
  public void free() throws IOException {
    Files.deleteIfExists(filler);
  }

  /** Also runs in a shutdown hook, where a {@link Launcher} cannot start a process. */
  @Override
  public void close() {
    try {
      new ProcessBuilder(asRoot("umount", "--lazy", directory).command()).start().waitFor();
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(directory + " is still mounted", e);
    }
  }
}
