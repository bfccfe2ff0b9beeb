package io.miniredis.testkit;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/**
 * Checks what a test needs from the machine. If that is missing, the test is skipped; with {@code
 * CI=true} it fails. Such a test has the tag {@code external}, which keeps it out of {@code mvn
 * verify}.
 */
public final class TestRequirements {
  /** The build's console. {@code System.err} goes to a file, and Surefire shows no reasons. */
  private static final PrintStream CONSOLE =
      new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);

  private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

  private TestRequirements() {}

  /**
   * Skips or fails the test unless {@code present}.
   *
   * @param message names what is missing, and how to get it
   */
  public static void that(boolean present, String message) {
    if (present) {
      return;
    }
    if ("true".equals(System.getenv("CI"))) {
      throw new AssertionError(message);
    }
    skip(message);
  }

  /** Requires 127.0.0.2 and 127.0.0.3, which Linux has by default and macOS has not. */
  public static void loopbackAliases() {
    for (String host : List.of("127.0.0.2", "127.0.0.3")) {
      try (Socket probe = new Socket()) {
        probe.bind(new InetSocketAddress(host, 0));
      } catch (IOException e) {
        that(false, "cannot bind " + host + ". On macOS: sudo ifconfig lo0 alias " + host);
      }
    }
  }

  /**
   * Skips a test on a machine without IPv6, also with {@code CI=true}: containers often have none.
   */
  public static void ipv6() {
    try (Socket probe = new Socket()) {
      probe.bind(new InetSocketAddress("::1", 0));
    } catch (IOException e) {
      skip("this machine has no IPv6");
    }
  }

  /** Skips a test where the system forbids network namespaces, also with {@code CI=true}. */
  public static void networkNamespaces() {
    boolean permitted =
        Stream.of("unshare", "nsenter", "ip").allMatch(name -> Programs.find(name).isPresent())
            && Launcher.of("unshare", "-rn", "ip", "link", "add", "type", "veth").tryRun().status()
                == 0;
    if (!permitted) {
      skip("cannot create network namespaces with unshare, nsenter and ip");
    }
  }

  /**
   * Skips a test of Netty's native transport where that is not in use. Nobody can install it, so
   * such a test needs no tag and is skipped with {@code CI=true} too.
   */
  public static void epoll(boolean available) {
    if (!available) {
      skip("the epoll transport is not available on this system");
    }
  }

  private static void skip(String message) {
    if (REPORTED.add(message)) {
      CONSOLE.println("Skipping tests: " + message);
    }
    throw new TestAbortedException(message);
  }
}
