package io.miniredis.server.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.testing.TestCertificates;
import io.miniredis.server.testing.TestCertificates.Issued;
import io.miniredis.server.tls.TlsContext;
import io.miniredis.testkit.Await;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One TLS handshake, with a manual clock. */
class TlsHandshakeHandlerTest {
  @TempDir private Path directory;
  private TestCertificates authority;
  private TlsContext context;
  private final Door door = new Door();
  private final TlsHandshakes handshakes = new TlsHandshakes(door);

  /** Records the results of handshakes. */
  private static final class Door implements TlsHandshakes.Admission {
    private int admitted;
    private int left;
    private final List<String> refused = new ArrayList<>();

    @Override
    public void admit(Channel channel, SSLSession session) {
      admitted++;
    }

    @Override
    public void leave() {
      left++;
    }

    @Override
    public void refused(Channel channel, String why) {
      refused.add(why);
    }
  }

  @BeforeEach
  void prepare() throws Exception {
    authority = new TestCertificates(directory);
    Issued own = authority.issue("server");
    Config config = new Config();
    config.put(Settings.TLS_CERT_FILE, own.cert().toString());
    config.put(Settings.TLS_KEY_FILE, own.key().toString());
    config.put(Settings.TLS_AUTH_CLIENTS, "no");
    context = TlsContext.of(config);
  }

  @AfterEach
  void end() {
    handshakes.close();
    assertThat(handshakes.size()).isZero();
  }

  private EmbeddedChannel connect() {
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.freezeTime();
    channel.pipeline().addLast(handshakes.begin(context));
    assertThat(handshakes.size()).isEqualTo(1);
    return channel;
  }

  private ByteBuf hello() throws Exception {
    SSLEngine engine = authority.clientContext().createSSLEngine();
    engine.setUseClientMode(true);
    ByteBuffer out = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), out);
    return Unpooled.wrappedBuffer(out.flip());
  }

  @Test
  void aSilentPeerIsDisconnectedAfterTenSeconds() {
    EmbeddedChannel channel = connect();
    channel.advanceTimeBy(9_999, TimeUnit.MILLISECONDS);
    channel.runScheduledPendingTasks();
    assertThat(channel.isOpen()).isTrue();
    channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
    channel.runScheduledPendingTasks();
    assertThat(channel.isOpen()).isFalse();
    assertThat(door.refused).containsExactly("the handshake timed out");
    assertThat(door.left).isEqualTo(1);
  }

  @Test
  void aPeerThatStopsDuringTheHandshakeIsDisconnectedToo() throws Exception {
    EmbeddedChannel channel = connect();
    ByteBuf hello = hello();
    channel.writeInbound(hello.readRetainedSlice(1));
    channel.advanceTimeBy(5, TimeUnit.SECONDS);
    channel.runScheduledPendingTasks();
    channel.writeInbound(hello.readRetainedSlice(40));
    hello.release();
    assertThat(channel.isOpen()).isTrue();
    channel.advanceTimeBy(5, TimeUnit.SECONDS);
    channel.runScheduledPendingTasks();
    channel.runPendingTasks();
    assertThat(channel.isOpen()).isFalse();
    assertThat(door.refused).containsExactly("the handshake timed out");
    assertThat(door.left).isEqualTo(1);
    channel.finishAndReleaseAll();
  }

  /** Keeps all workers busy until the result is completed. */
  private CompletableFuture<Void> occupyWorkers() {
    CompletableFuture<Void> end = new CompletableFuture<>();
    for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
      handshakes.work(end::join);
    }
    return end;
  }

  private static void work(EmbeddedChannel channel, Runnable task) {
    ChannelHandlerContext ctx = channel.pipeline().context(TlsHandshakeHandler.class);
    ((TlsHandshakeHandler) ctx.handler()).work(ctx, task);
  }

  /** Waits until the workers have ended, with all the tasks that they have. */
  private void awaitWorkers() {
    CountDownLatch last = new CountDownLatch(1);
    handshakes.work(last::countDown);
    Await.latch(last);
    handshakes.close();
  }

  @Test
  void theWaitForAWorkerDoesNotCountForTheTimeLimit() {
    EmbeddedChannel channel = connect();
    CompletableFuture<Void> busy = occupyWorkers();
    channel.advanceTimeBy(4, TimeUnit.SECONDS);
    work(channel, () -> {});
    channel.advanceTimeBy(1, TimeUnit.MINUTES);
    channel.runPendingTasks();
    busy.complete(null);
    awaitWorkers();
    channel.runPendingTasks();

    channel.advanceTimeBy(5_999, TimeUnit.MILLISECONDS);
    channel.runPendingTasks();
    assertThat(channel.isOpen()).isTrue();
    channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
    channel.runPendingTasks();
    assertThat(door.refused).containsExactly("the handshake timed out");
  }

  @Test
  void theWorkOfAClosedHandshakeIsDropped() {
    EmbeddedChannel channel = connect();
    CompletableFuture<Void> busy = occupyWorkers();
    AtomicBoolean ran = new AtomicBoolean();
    work(channel, () -> ran.set(true));
    channel.close();
    channel.runPendingTasks();
    busy.complete(null);
    awaitWorkers();
    assertThat(ran).isFalse();
  }

  @Test
  void noHandshakeBeginsForAPlainClient() {
    EmbeddedChannel channel = connect();
    channel.writeInbound(Unpooled.copiedBuffer(new byte[] {'P', 'I', 'N', 'G'}));
    assertThat(channel.isOpen()).isFalse();
    assertThat(channel.<Object>readOutbound()).isNull();
    assertThat(door.refused).containsExactly("plaintext connection on the TLS port");
    assertThat(door.left).isEqualTo(1);
  }

  @Test
  void aDisconnectReleasesTheSlotOnce() {
    EmbeddedChannel channel = connect();
    channel.close();
    channel.runPendingTasks();
    assertThat(door.left).isEqualTo(1);
    assertThat(door.refused).isEmpty();
    assertThat(door.admitted).isZero();
    assertThat(handshakes.evictStalled()).isFalse();
  }

  @Test
  void newHandshakesAreNotEvicted() {
    EmbeddedChannel channel = connect();
    assertThat(handshakes.evictStalled()).isFalse();
    channel.close();
    channel.runPendingTasks();
  }
}
