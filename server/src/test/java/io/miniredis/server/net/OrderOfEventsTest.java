package io.miniredis.server.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.MiniRedis;
import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.config.Config;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.clock.Environment;
import io.miniredis.server.engine.clock.ManualClock;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.persistence.disk.Disk;
import io.miniredis.server.wiring.AllCommands;
import io.miniredis.testkit.TestClient;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The order of writes and closes across connections, on which tests for Redis rely. The test runs
 * two event loops step by step.
 */
class OrderOfEventsTest {
  private final Engine engine =
      new Engine(
          new Config(),
          Environment.system().withClock(new ManualClock(1)),
          2,
          16,
          HeapLimits.ofWholeHeap(),
          new PushMessagesTest.NoLifecycle());
  private final List<String> events = new ArrayList<>();
  private final List<Peer> peers = new ArrayList<>();
  private final Loop first = new Loop(0);
  private final Loop second = new Loop(1);

  OrderOfEventsTest() {
    AllCommands.define(ServerParts.around(engine, Disk.real()));
  }

  private final class Loop {
    final Deque<Runnable> tasks = new ArrayDeque<>();
    final EventLoopContext context;

    Loop(int index) {
      context = new EventLoopContext(engine.dispatchers().get(index), tasks::add, () -> {});
      engine.pubsub().mailbox(index).bind(tasks::add);
    }

    /** Connects a client that has sent these commands, and has read their replies. */
    Peer peer(String name, String... commands) {
      engine.sessionRegistry().admit(1_000);
      Peer peer = new Peer(name);
      Connection.begin(peer, engine, context);
      peers.add(peer);
      for (String command : commands) {
        peer.send(command);
      }
      endTurn();
      events.clear();
      return peer;
    }

    void endTurn() {
      for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
        task.run();
      }
    }
  }

  /** Records each write to the socket, and its close. */
  private final class Peer extends EmbeddedChannel {
    private final String name;

    Peer(String name) {
      this.name = name;
    }

    /** Reads a command, and leaves the tasks of all channels for later. */
    void send(String command) {
      pipeline().fireChannelRead(Unpooled.copiedBuffer(command + "\r\n", ISO_8859_1));
      pipeline().fireChannelReadComplete();
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer out) {
      StringBuilder text = new StringBuilder();
      for (; out.current() instanceof ByteBuf bytes; out.remove()) {
        text.append(bytes.toString(ISO_8859_1));
      }
      events.add(
          name + " " + text.toString().replaceAll("[*$]\\d+\r\n", "").replace("\r\n", " ").trim());
    }

    @Override
    protected void doClose() throws Exception {
      events.add(name + " closed");
      super.doClose();
    }
  }

  @AfterEach
  void close() {
    first.endTurn();
    second.endTurn();
    peers.forEach(Peer::finishAndReleaseAll);
  }

  @ParameterizedTest
  @ValueSource(strings = {"CLIENT KILL USER victim", "ACL DELUSER victim"})
  void aKilledClientIsClosedBeforeTheReply(String kill) {
    first.peer("victim", "ACL SETUSER victim on >pw +@all", "AUTH victim pw");
    first.peer("killer").send(kill);
    first.endTurn();
    assertThat(events).containsExactly("victim closed", "killer :1");
  }

  @Test
  void aWokenClientHasItsReplyBeforeTheClientThatWokeIt() {
    first.peer("consumer", "BLPOP jobs 0");
    first.peer("producer").send("RPUSH jobs a");
    first.endTurn();
    assertThat(events).containsExactly("consumer jobs a", "producer :1");
  }

  @Test
  void aSubscriberHasItsMessageBeforeThePublisherHasItsReply() {
    first.peer("subscriber", "SUBSCRIBE news");
    first.peer("publisher").send("PUBLISH news m");
    first.endTurn();
    assertThat(events).containsExactly("subscriber message news m", "publisher :1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PUBLISH news m", "SET k v EX 10"})
  void theMessagesOfOneCommandAreOneWriteOnAnotherLoop(String command) {
    Peer publisher = first.peer("publisher", "CONFIG SET notify-keyspace-events KEA");
    second.peer("subscriber", "SUBSCRIBE news", "PSUBSCRIBE *");
    engine
        .pubsub()
        .mailbox(1)
        .bind(wakeup -> { // the fastest loop that there can be
          wakeup.run();
          second.endTurn();
        });
    publisher.send(command);
    assertThat(events).singleElement().asString().matches("subscriber p?message .* pmessage .*");
  }

  @Test
  void aMessageFromAnotherLoopPrecedesTheReplyToALaterCommand() {
    Peer subscriber = second.peer("subscriber", "SUBSCRIBE news");
    first.peer("publisher").send("PUBLISH news m");
    first.endTurn();
    subscriber.send("PING");
    second.endTurn();
    assertThat(events).containsExactly("publisher :1", "subscriber message news m pong");
  }

  @Test
  void anEmbeddedServerHasOneEventLoopUnlessItIsToldOtherwise(@TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("redis.conf"), "save \"\"\n");
    assertThat(eventLoops(MiniRedis.builder())).isEqualTo("1");
    assertThat(eventLoops(MiniRedis.builder().configFile(file).port(0))).isEqualTo("1");
    assertThat(eventLoops(MiniRedis.builder().config("io-threads", "3"))).isEqualTo("3");
  }

  private static String eventLoops(MiniRedis.Builder builder) {
    try (MiniRedis server = builder.start();
        TestClient client = new TestClient(server.port())) {
      return client.send("INFO", "server").replaceAll("(?s).*event_loops:(\\d+).*", "$1");
    }
  }
}
