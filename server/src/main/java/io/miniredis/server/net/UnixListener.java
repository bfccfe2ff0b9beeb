package io.miniredis.server.net;

import io.miniredis.server.config.type.FileErrors;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The listening Unix socket of a server. Its file is created at the start and deleted at the end;
 * the file of a crashed server is replaced.
 */
final class UnixListener {
  private static final int MAX_BYTES = 107; // of a path, on Linux

  private final ServerBootstrap bootstrap;
  private final Function<String, SocketAddress> address;
  private @Nullable Channel socket;

  /**
   * Creates a listener without a socket.
   *
   * @param address creates the transport's address from a path
   */
  UnixListener(ServerBootstrap bootstrap, Function<String, SocketAddress> address) {
    this.bootstrap = bootstrap;
    this.address = address;
  }

  /**
   * Listens on a path.
   *
   * @param permissions the mode as for {@code chmod}; 0 for the system's default
   * @param group the name or number of the file's group; empty for the system's default
   * @throws IOException if it fails, with the reason
   */
  void listen(String name, int permissions, String group) throws IOException {
    String refusal = "cannot listen on unixsocket " + name + ": ";
    try {
      Path path = Path.of(name);
      makeRoom(path);
      ChannelFuture bound = bootstrap.bind(address.apply(name)).awaitUninterruptibly();
      Throwable cause = bound.cause();
      if (cause != null) {
        throw new IOException(String.valueOf(cause.getMessage()), cause);
      }
      socket = bound.channel();
      if (!group.isEmpty()) { // first, so that the mode never applies to another group
        setGroup(path, group);
      }
      if (permissions != 0) {
        Files.setPosixFilePermissions(path, permissions(permissions));
      }
    } catch (IOException | InvalidPathException | UnsupportedOperationException e) {
      close();
      throw new IOException(
          refusal + (e instanceof IOException ? FileErrors.reason(e) : e.getMessage()), e);
    }
  }

  private static void setGroup(Path path, String group) throws IOException {
    try {
      var principal =
          path.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByGroupName(group);
      Files.setAttribute(path, "posix:group", principal);
    } catch (UserPrincipalNotFoundException e) {
      throw new IOException("the unixsocketgroup " + group + " does not exist: create it first", e);
    } catch (FileSystemException e) {
      throw new IOException(
          "cannot give it the unixsocketgroup "
              + group
              + " ("
              + e.getReason()
              + "): add the server's user to that group",
          e);
    }
  }

  private static void makeRoom(Path path) throws IOException {
    int length = path.toString().getBytes(java.nio.charset.StandardCharsets.UTF_8).length;
    if (length > MAX_BYTES) {
      throw new IOException(
          String.format(
              Locale.ROOT,
              "the path has %d bytes, the system's limit is %d: choose a shorter one",
              length,
              MAX_BYTES));
    }
    Path directory = path.toAbsolutePath().getParent();
    if (directory != null && !Files.isDirectory(directory)) {
      throw new IOException("the directory " + directory + " does not exist: create it first");
    }
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    if (!Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
        .isOther()) {
      throw new IOException("the file exists and is not a socket: choose another path");
    }
    if (answers(path)) {
      throw new IOException(
          "another server is listening on it: stop that server, or choose another path");
    }
    Files.delete(path);
  }

  private static boolean answers(Path path) {
    try (SocketChannel probe = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      return probe.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  private static Set<PosixFilePermission> permissions(int bits) {
    Set<PosixFilePermission> set = EnumSet.noneOf(PosixFilePermission.class);
    PosixFilePermission[] all = PosixFilePermission.values(); // from the highest bit to the lowest
    for (int i = 0; i < all.length; i++) {
      if ((bits >> all.length - 1 - i & 1) != 0) {
        set.add(all[i]);
      }
    }
    return set;
  }

  /** Closes the socket, which deletes its file. */
  void close() {
    Channel s = socket;
    if (s != null) {
      s.close().awaitUninterruptibly();
      socket = null;
    }
  }
}
