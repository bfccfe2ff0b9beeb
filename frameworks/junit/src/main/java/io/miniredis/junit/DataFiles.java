package io.miniredis.junit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The data files of a server. Resources in a jar are copied to temporary files for the lifetime of
 * the server.
 */
final class DataFiles implements AutoCloseable {
  private static final String CLASSPATH = "classpath:";

  private final List<Path> copies = new ArrayList<>();

  /**
   * Returns the path of a data file.
   *
   * @param name a path, or a resource with the prefix {@code classpath:}
   * @throws IllegalArgumentException if the resource does not exist
   */
  Path find(String name) {
    if (!name.startsWith(CLASSPATH)) {
      return Path.of(name);
    }
    String resource = name.substring(CLASSPATH.length());
    URL url = resource(resource.startsWith("/") ? resource.substring(1) : resource);
    if (url == null) {
      throw new IllegalArgumentException(name + " is not on the class path");
    }
    try {
      return "file".equals(url.getProtocol()) ? Path.of(new URI(url.toString())) : copy(url);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + name, e);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("cannot read " + name, e);
    }
  }

  static @Nullable URL resource(String name) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return (loader == null ? DataFiles.class.getClassLoader() : loader).getResource(name);
  }

  private Path copy(URL url) throws IOException {
    Path copy = Files.createTempFile("mini-redis-seed", null);
    copies.add(copy);
    copy.toFile().deleteOnExit(); // some servers run until the JVM exits
    try (InputStream in = url.openStream();
        var out = Files.newOutputStream(copy)) {
      in.transferTo(out);
    }
    return copy;
  }

  /** Deletes the temporary files. */
  @Override
  public void close() {
    for (Path copy : copies) {
      try {
        Files.deleteIfExists(copy);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
