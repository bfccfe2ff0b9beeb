package io.miniredis.async;

import io.miniredis.testkit.Launcher;
import io.netty.buffer.ByteBuf;
import io.netty.channel.IoEventLoop;
import org.slf4j.Logger;

/**
 * A program in a JVM of its own: for tests of processors, signals and missing loggers. There is no
 * SLF4J provider on its class path.
 */
final class ChildJvm {
  private ChildJvm() {}

  /** The main method of {@code program}; errors go to the output. */
  static Launcher of(Class<?> program, String... flags) {
    String classPath =
        Launcher.classPathOf(
            program,
            Async.class,
            Logger.class,
            IoEventLoop.class,
            ByteBuf.class,
            io.netty.util.concurrent.Future.class);
    return Launcher.java("-Xmx64m", flags, "-cp", classPath, program.getName());
  }
}
