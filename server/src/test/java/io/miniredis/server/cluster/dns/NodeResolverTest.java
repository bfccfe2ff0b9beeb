package io.miniredis.server.cluster.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.type.IpNetwork;
import io.miniredis.server.engine.clock.Scheduler;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeResolverTest {
  private static final NodeAddress SELF = new NodeAddress("self.test", 7000);
  private static final NodeAddress PEER = new NodeAddress("peer.test", 7000);
  private static final InetAddress OLD = IpNetwork.address("192.0.2.1");
  private static final InetAddress NEW = IpNetwork.address("2001:db8::2");

  @TempDir Path directory;
  private final Map<String, InetAddress> dns = new HashMap<>(Map.of(PEER.host(), OLD));
  private final Queue<Runnable> jobs = new ArrayDeque<>();
  private final List<String> lookups = new ArrayList<>();
  private boolean isSilent;
  private long nanos;
  private NodeResolver resolver;

  @BeforeEach
  void reachThePeer() {
    restart();
    assertThat(resolver.address(PEER)).isNull();
    pass(100);
    resolver.reached(PEER, OLD, "ours");
    resolver.listensOn(SELF, IpNetwork.address("0.0.0.0"));
    pass(200);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLastGoodAddressOutlastsAnOutageAndARestart(boolean silence) {
    dns.clear();
    isSilent = silence;
    for (int run = 0; run < 2; run++) {
      assertThat(resolver.address(PEER)).isEqualTo(OLD);
      pass(60_000);
      resolver.missed(PEER, OLD);
      assertThat(resolver.address(PEER)).isEqualTo(OLD);
      assertThat(resolver.failingNames()).isOne();
      assertThat(jobs).hasSizeLessThan(2);
      restart();
    }
  }

  @Test
  void aReachableNodeIsLookedUpRarelyAndAnIpAddressNever() {
    assertThat(resolver.address(new NodeAddress("192.0.2.1", 7000))).isEqualTo(OLD);
    lookups.clear();
    pass(60_000);
    assertThat(lookups).containsOnly(PEER.host()).hasSize(12);
  }

  @Test
  void aNewAddressIsUsedAtOnceIfTheOldOneFailsAndOtherwiseAfterTheNextLookup() {
    dns.put(PEER.host(), NEW);
    resolver.missed(PEER, OLD);
    pass(400);
    assertThat(resolver.address(PEER)).isEqualTo(NEW);
    resolver.reached(PEER, NEW, "ours");
    pass(200);
    restart();
    assertThat(resolver.address(PEER)).isEqualTo(NEW);

    pass(100);
    dns.put(PEER.host(), OLD);
    pass(5100);
    assertThat(resolver.address(PEER)).isEqualTo(OLD);
  }

  @Test
  void aFailingDnsAnswerReplacesASavedAddressButNotOneThatHasWorked() {
    dns.put(PEER.host(), NEW);
    pass(5100);
    resolver.missed(PEER, NEW);
    pass(5100);
    assertThat(resolver.address(PEER)).isEqualTo(OLD);

    restart();
    pass(100);
    resolver.missed(PEER, NEW);
    assertThat(resolver.address(PEER)).isEqualTo(NEW);
  }

  @Test
  void aNodeThatMovesDuringAnOutageIsFoundWhereItConnectsFrom() {
    resolver.heardFrom(PEER.endpoint(), NEW);
    resolver.missed(PEER, OLD);
    assertThat(resolver.address(PEER)).isEqualTo(OLD);

    dns.clear();
    pass(400);
    resolver.missed(PEER, OLD);
    assertThat(resolver.address(PEER)).isEqualTo(NEW);
  }

  @Test
  void aPeerOfAnotherGroupNeedsDnsConfirmationAndOneWithAnotherNameIsRefused() {
    assertThat(resolver.mayBe(PEER, OLD, "restored")).isTrue();
    assertThat(resolver.mayBeAlias(PEER, OLD)).isFalse();

    dns.clear();
    pass(5100);
    assertThat(resolver.mayBe(PEER, OLD, "ours")).isTrue();
    assertThat(resolver.mayBe(PEER, OLD, "theirs")).isFalse();
  }

  @Test
  void aNodeRecognizesItselfByItsSavedAddressUnlessDnsReturnsAnother() {
    List<NodeAddress> nodes = List.of(PEER, SELF);
    isSilent = true;
    restart();
    assertThat(resolver.localNodes(nodes)).isEmpty();
    pass(1000);
    assertThat(resolver.localNodes(nodes)).containsExactly(SELF);

    isSilent = false;
    dns.put(SELF.host(), NEW);
    pass(100);
    assertThat(resolver.localNodes(nodes)).isEmpty();
  }

  @Test
  void aDamagedAddressFileIsIgnored() throws IOException {
    for (byte[] damage : List.of(new byte[] {-1, -1}, new byte[] {'x', ' ', ' ', '\n', 0})) {
      Files.write(directory.resolve("addresses"), damage);
      restart();
      pass(100);
      assertThat(resolver.address(PEER)).isEqualTo(OLD);
    }
  }

  /** Lets time pass, while the bus asks for the peer ten times per second. */
  private void pass(long millis) {
    for (long passed = 0; passed < millis; passed += 100) {
      resolver.address(PEER);
      while (!isSilent && !jobs.isEmpty()) {
        jobs.remove().run();
      }
      nanos += TimeUnit.MILLISECONDS.toNanos(100);
    }
  }

  private void restart() {
    jobs.clear();
    resolver = new NodeResolver(new ManualScheduler(), this::lookUp, () -> {});
    resolver.load(directory.resolve("addresses"));
    resolver.saveTo(Disk.real(), directory.resolve("addresses"), jobs::add);
  }

  private InetAddress[] lookUp(String host) throws UnknownHostException {
    lookups.add(host);
    if (!dns.containsKey(host)) {
      throw new UnknownHostException(host + ": Temporary failure in name resolution");
    }
    return new InetAddress[] {dns.get(host)};
  }

  private final class ManualScheduler implements Scheduler {
    @Override
    public Ticker ticker() {
      return () -> nanos;
    }

    @Override
    public OwnedLoop newLoop(String threadName) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Executor background(String threadName) {
      return jobs::add;
    }
  }
}
