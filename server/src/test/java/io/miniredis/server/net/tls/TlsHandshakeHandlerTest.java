package io.miniredis.server.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.admission.PreAuthBudget;
import io.miniredis.server.engine.clock.BackgroundTasks;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.testing.TestCertificates;
import io.miniredis.server.testing.TestCertificates.Issued;
import io.miniredis.server.tls.TlsContext;
import io.miniredis.testkit.Await;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One TLS handshake. */
class TlsHandshakeHandlerTest {
  @TempDir private Path directory;
  private TestCertificates authority;
  private TlsContext context;
  private final PreAuthBudget budget = PreAuthBudget.of(0, Ticker.system());
  private final List<String> refused = new ArrayList<>();
  private final TlsHandshakes handshakes =
      new TlsHandshakes(
          budget, (channel, why) -> refused.add(why), 1, new BackgroundTasks(Scheduler.system()));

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
    assertThat(budget.size()).isZero();
  }

  private EmbeddedChannel connect() {
    EmbeddedChannel channel = new EmbeddedChannel();
    handshakes.begin(channel, context, session -> {});
    assertThat(budget.size()).isEqualTo(1);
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
  void theHandshakeBeginsOnlyWhenTheFirstRecordIsComplete() throws Exception {
    EmbeddedChannel channel = connect();
    CompletableFuture<Void> busy = occupyWorkers();
    ByteBuf hello = hello();
    while (hello.isReadable()) {
      assertThat(channel.pipeline().get(SslHandler.class)).isNull();
      channel.writeInbound(hello.readRetainedSlice(1));
    }
    assertThat(channel.pipeline().get(SslHandler.class)).isNotNull();
    channel.pipeline().firstContext().close();
    channel.finishAndReleaseAll();
    busy.complete(null);
  }

  /** Keeps all workers busy until the result is completed. */
  private CompletableFuture<Void> occupyWorkers() {
    CompletableFuture<Void> end = new CompletableFuture<>();
    handshakes.work(handshakes.nextTurn(), end::join);
    return end;
  }

  private static void work(EmbeddedChannel channel, Runnable task) {
    ChannelHandlerContext ctx = channel.pipeline().context(TlsHandshakeHandler.class);
    ((TlsHandshakeHandler) ctx.handler()).work(ctx, task);
  }

  /** Waits until the workers have ended, with all the tasks that they have. */
  private void awaitWorkers() {
    CountDownLatch last = new CountDownLatch(1);
    handshakes.work(handshakes.nextTurn(), last::countDown);
    Await.latch(last);
    handshakes.close();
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
  void theNextStepOfAHandshakeOvertakesYoungerHandshakes() {
    EmbeddedChannel channel = connect();
    CountDownLatch hello = new CountDownLatch(1);
    work(channel, hello::countDown);
    Await.latch(hello);
    CompletableFuture<Void> busy = occupyWorkers();
    CompletableFuture<Void> flood = occupyWorkers();
    CountDownLatch finished = new CountDownLatch(1);

    work(channel, finished::countDown);
    busy.complete(null);

    Await.latch(finished);
    flood.complete(null);
    awaitWorkers();
    channel.close();
    channel.runPendingTasks();
  }

  @Test
  void noHandshakeBeginsForAPlainClient() {
    EmbeddedChannel channel = connect();
    channel.writeInbound(Unpooled.copiedBuffer(new byte[] {'P', 'I', 'N', 'G'}));
    assertThat(channel.isOpen()).isFalse();
    assertThat(channel.<Object>readOutbound()).isNull();
    assertThat(refused).containsExactly("plaintext connection on the TLS port");
  }

  @Test
  void aDisconnectIsNoFailure() {
    EmbeddedChannel channel = connect();
    channel.close();
    channel.runPendingTasks();
    assertThat(refused).isEmpty();
  }
}
