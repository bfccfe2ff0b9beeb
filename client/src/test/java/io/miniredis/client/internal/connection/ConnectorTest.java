package io.miniredis.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.client.MiniRedisQueues;
import io.miniredis.server.MiniRedis;
import io.miniredis.testkit.Launcher;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectorTest {
  /** Loads the client anew, without the classes of transports that Netty 4.2 has added. */
  private static final class LikeNetty41 extends URLClassLoader {
    LikeNetty41(List<URL> classPath) {
      super(classPath.toArray(URL[]::new), getPlatformClassLoader());
    }

    @Override
    public URL findResource(String name) {
      return name.startsWith("io/netty/channel/Io") ? null : super.findResource(name);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (name.startsWith("io.netty.channel.Io")) {
        throw new ClassNotFoundException(name);
      }
      return super.findClass(name);
    }
  }

  @Test
  void onNetty41TheFailureNamesTheLettuceThatWorks() throws Exception {
    List<URL> classPath = new ArrayList<>();
    for (String entry : Launcher.classPathWithout().split(File.pathSeparator, -1)) {
      classPath.add(Path.of(entry).toUri().toURL());
    }
    try (MiniRedis server = MiniRedis.builder().port(0).start();
        LikeNetty41 loader = new LikeNetty41(classPath)) {
      Class<?> client = loader.loadClass(MiniRedisQueues.class.getName());

      assertThatThrownBy(() -> client.getMethod("connect", String.class).invoke(null, server.uri()))
          .cause()
          .hasMessageContainingAll("Netty 4.1", "Lettuce 6.6");
    }
  }

  @Test
  void aFailureIsDescribedWithTheMessageOfItsCause() {
    Throwable failure = new IOException("Unable to connect", new ConnectException("refused"));

    assertThat(Connector.describe(failure)).isEqualTo("Unable to connect: refused");
  }

  @Test
  void aCauseWithoutAMessageIsDescribedByItsType() {
    Throwable failure = new IOException("Unable to connect", new ClosedChannelException());

    assertThat(Connector.describe(failure))
        .isEqualTo("Unable to connect: java.nio.channels.ClosedChannelException");
  }
}
