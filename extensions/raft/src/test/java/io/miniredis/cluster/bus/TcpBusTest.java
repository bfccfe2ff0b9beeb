package io.miniredis.cluster.bus;

import static io.miniredis.testkit.Await.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.cluster.testing.Addresses;
import io.miniredis.server.cluster.dns.NodeResolver;
import io.miniredis.server.cluster.spi.BusSecrets;
import io.miniredis.server.cluster.spi.LocalConnectException;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.admission.PreAuthBudget;
import io.miniredis.server.engine.clock.Ticker;
import io.miniredis.testkit.TcpProxy;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Tag("slow")
class TcpBusTest {
  private static final byte[] MESSAGE = {1, 2, 3};

  @TempDir Path directory;
  private final NodeAddress address = Addresses.next();
  private final List<TcpBus> buses = new ArrayList<>();
  private final AtomicInteger handled = new AtomicInteger();

  @AfterEach
  void closeBuses() {
    buses.forEach(TcpBus::close);
  }

  @Test
  void nodesWithTheSameSecretExchangeLargeMessages() throws IOException {
    echo(address, secret("same"));
    byte[] large = new byte[3 << 20];
    new Random(1).nextBytes(large);
    assertThat(ask(secret("same"), large)).isEqualTo(large);
  }

  @Test
  void aMessageThatIsEncryptedInManyPortionsArrivesIntact() throws Exception {
    X509Bundle ours = authority("ours");
    echo(address, tls(ours, ours));
    byte[] large = new byte[8 * TlsPacer.TURN_BYTES];
    new Random(1).nextBytes(large);
    assertThat(ask(tls(ours, ours), large)).isEqualTo(large);
  }

  @Test
  void aNodeConnectsOnlyFromItsSourceAddress() throws IOException {
    echo(address, new Config());
    Config config = new Config();
    config.put(Settings.BIND_SOURCE_ADDR, "192.0.2.1");
    assertThatThrownBy(() -> ask(config, MESSAGE)).hasCauseInstanceOf(IOException.class);
    config.put(Settings.BIND_SOURCE_ADDR, address.host());
    assertThat(ask(config, MESSAGE)).isEqualTo(MESSAGE);
  }

  @Test
  void tlsReplicationIsNeverIgnored() throws IOException {
    Config plain = new Config();
    echo(address, plain);
    assertThatThrownBy(() -> plain.put(Settings.TLS_REPLICATION, true))
        .hasMessageContaining("has started without TLS");

    Config config = new Config();
    config.put(Settings.TLS_REPLICATION, true);
    assertThatThrownBy(() -> new BusSecurity(config, () -> {}))
        .hasMessageContaining("TLS on the cluster bus needs");
  }

  @Test
  void anotherSecretIsRefused() throws IOException {
    assertRefused(secret("ours"), secret("theirs"));
  }

  @ParameterizedTest
  @CsvSource({
    "new old, old, true",
    "'same\n', same, true",
    "old, new old, true",
    "new old, new, true",
    "new old, newer new, true",
    "new none, '', true",
    "'', new none, true",
    "new old, older, false",
    "new old, '', false",
    "'', new, false"
  })
  void nodesTalkIfTheyHaveASecretInCommon(String acceptor, String connector, boolean talk)
      throws IOException {
    if (talk) {
      echo(address, secret(acceptor));
      assertThat(ask(secret(connector), MESSAGE)).isEqualTo(MESSAGE);
    } else {
      assertRefused(secret(acceptor), secret(connector));
    }
  }

  @ParameterizedTest
  @CsvSource({"old, old, 0", "old, old, 1", "'', none, 0", "'', none, 1"})
  void aRotationKeepsTheConnectionsOfNodesAndClosesTheOthers(String old, String previous, int first)
      throws IOException {
    TcpBus acceptor = echo(address, secret(old));
    TcpBus connector = echo(Addresses.next(), secret(old));
    TcpBus thief = echo(Addresses.next(), secret(old));
    List<TcpBus> nodes = first == 0 ? List.of(acceptor, connector) : List.of(connector, acceptor);
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    CompletableFuture<byte[]> ofNode = hold(connector, acceptor, answer);
    CompletableFuture<byte[]> ofThief = hold(thief, acceptor, answer);

    nodes.forEach(node -> node.access().accept(BusSecrets.of(secret("new " + previous))));
    until("the thief's is left", () -> needPrevious(acceptor) == 1 && needPrevious(connector) == 0);
    nodes.forEach(node -> node.access().accept(BusSecrets.of(secret("new"))));

    assertThat(needPrevious(acceptor)).isZero();
    answer.complete(MESSAGE);
    assertThat(ofNode.join()).isEqualTo(MESSAGE);
    assertThatThrownBy(ofThief::join).hasMessageContaining("closed");
    assertThatThrownBy(thief.request(address, MESSAGE)::join)
        .hasMessageContaining("compare cluster-secret");
  }

  @Test
  void aNodeWithPasswordsRefusesAPeerThatIsOpenItself() throws IOException {
    TcpBus bus = echo(address, secret("new"));
    assertThat(ask(secret("new none"), MESSAGE)).isEqualTo(MESSAGE);
    assertThat(bus.access().openPeers()).containsExactly(buses.get(1).self.endpoint());

    bus.access().refuseOpenPeersWhile(() -> true);

    until("its connection is closed", () -> bus.access().openPeers().isEmpty());
    assertThatThrownBy(() -> ask(secret("new none"), MESSAGE)).hasMessageContaining("refused");
    assertThat(ask(secret("new old"), MESSAGE)).isEqualTo(MESSAGE);
  }

  @Test
  void changingTheCaFailsNoRequestAndClosesTheConnectionsOfTheOldCa() throws Exception {
    X509Bundle old = authority("old");
    X509Bundle next = authority("next");
    List<Config> nodes = List.of(tls(old, old), tls(old, old));
    TcpBus acceptor = echo(address, nodes.get(0));
    TcpBus connector = echo(Addresses.next(), nodes.get(1));
    Config both = tls(old, old);
    String bothAuthorities = file(old.getCertificatePEM() + next.getCertificatePEM());
    both.put(Settings.TLS_CA_CERT_FILE, bothAuthorities);
    CompletableFuture<byte[]> ofThief =
        hold(echo(Addresses.next(), both), acceptor, new CompletableFuture<>());
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    CompletableFuture<byte[]> ofNode = hold(connector, acceptor, answer);
    Config renewed = tls(next, next);

    nodes.forEach(node -> node.put(Settings.TLS_CA_CERT_FILE, bothAuthorities));
    nodes.forEach(
        node -> node.restore(renewed, setting -> !setting.equals(Settings.TLS_CA_CERT_FILE)));
    answer.complete(MESSAGE);
    assertThat(ofNode.join()).isEqualTo(MESSAGE);
    until(
        "the old connection has ended",
        () -> field(connector, "cluster_bus_previous_certificate_connections") == 0);
    assertThat(ofThief).isNotDone();

    nodes.forEach(node -> node.restore(renewed, setting -> true));
    assertThatThrownBy(ofThief::join).hasMessageContaining("closed");
    assertThat(connector.request(address, MESSAGE).join()).isEqualTo(MESSAGE);
  }

  @Test
  void aConnectionThatIsNeverIdleIsRenewedToo() throws Exception {
    X509Bundle authority = authority("ours");
    Config config = tls(authority, authority);
    TcpBus acceptor = echo(address, tls(authority, authority));
    TcpBus connector = echo(Addresses.next(), config);
    AtomicReference<CompletableFuture<byte[]>> open =
        new AtomicReference<>(new CompletableFuture<>());
    var unused = hold(connector, acceptor, open.get());

    config.restore(tls(authority, authority), setting -> true);
    assertThat(field(connector, "cluster_bus_previous_certificate_connections")).isOne();

    until(
        "no connection has the old certificate",
        () -> {
          CompletableFuture<byte[]> next = new CompletableFuture<>();
          var unusedResponse = hold(connector, acceptor, next);
          open.getAndSet(next).complete(MESSAGE);
          return field(connector, "cluster_bus_previous_certificate_connections") == 0;
        });
  }

  @Test
  void aConnectionStaysIfThePeerRefusesTheNewCertificate() throws Exception {
    X509Bundle ours = authority("ours");
    Config config = tls(ours, ours);
    TcpBus acceptor = echo(address, tls(ours, ours));
    TcpBus connector = echo(Addresses.next(), config);
    connector.request(address, MESSAGE).join();

    config.restore(tls(authority("unknown"), ours), setting -> true);
    until("the new connection is refused", () -> acceptor.refusedConnections() > 0);

    assertThat(connector.request(address, MESSAGE).join()).isEqualTo(MESSAGE);
    assertThat(field(connector, "cluster_bus_previous_certificate_connections")).isPositive();
  }

  @Test
  void withoutASecretOnlyKnownHostsAreAdmitted() throws IOException {
    BusSecurity security = new BusSecurity(new Config(), () -> {});
    security.addKnownHost(InetAddress.getByName("192.0.2.1"));
    assertThat(security.admitsWithoutSecret(InetAddress.getByName("192.0.2.1"))).isTrue();
    assertThat(security.admitsWithoutSecret(InetAddress.getByName("192.0.2.2"))).isFalse();
  }

  @Test
  void idleUnauthenticatedConnectionsAreLimitedAndLockNoNodeOut() throws IOException {
    PreAuthBudget budget = PreAuthBudget.of(0, Ticker.system());
    budget.limitConnections(() -> 8);
    echo(address, secret("same")).share(budget);
    List<Socket> strangers = new ArrayList<>();
    try {
      for (int i = 0; i < 8; i++) {
        strangers.add(new Socket(address.host(), address.busPort()));
      }
      assertThat(ask(secret("same"), MESSAGE)).isEqualTo(MESSAGE);
      strangers.get(0).setSoTimeout(30_000);
      assertThat(strangers.get(0).getInputStream().read()).isEqualTo(-1);
      assertThat(budget.size()).isEqualTo(7);
    } finally {
      for (Socket stranger : strangers) {
        stranger.close();
      }
    }
  }

  @Test
  void aClientOfAnotherProtocolIsDisconnectedWithoutAReply() throws IOException {
    TcpBus bus = echo(address, new Config());
    try (Socket stranger = new Socket(address.host(), address.busPort())) {
      stranger.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8));
      assertThat(stranger.getInputStream().read()).isEqualTo(-1);
    }
    assertThat(bus.refusedConnections()).isEqualTo(1);
  }

  /** The alerts are close_notify and user_canceled. */
  @ParameterizedTest
  @ValueSource(bytes = {0, 90})
  void aPeerThatLeavesDuringTheTlsHandshakeWasNotRefused(byte alert) throws Exception {
    X509Bundle ours = authority("ours");
    TcpBus bus = echo(address, tls(ours, ours));
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), hello);

    try (Socket peer = new Socket(address.host(), address.busPort())) {
      peer.getOutputStream().write(hello.array(), 0, hello.position());
      assertThat(peer.getInputStream().read()).isPositive();
      peer.getOutputStream().write(new byte[] {21, 3, 3, 0, 2, 1, alert});
      peer.shutdownOutput();
      peer.getInputStream().readAllBytes();
    }

    assertThat(ask(tls(ours, ours), MESSAGE)).isEqualTo(MESSAGE);
    assertThat(bus.refusedConnections()).isZero();
  }

  @Test
  void tlsDemandsATrustedCertificateEvenIfClientsNeedNone() throws Exception {
    X509Bundle ours = authority("ours");
    assertRefused(tls(ours, ours), tls(authority("theirs"), ours));
    assertThatThrownBy(() -> ask(new Config(), MESSAGE)).hasCauseInstanceOf(IOException.class);
    assertThatThrownBy(() -> ask(tls(ours, authority("theirs")), MESSAGE))
        .hasCauseInstanceOf(IOException.class);
    assertThat(ask(tls(ours, ours), MESSAGE)).isEqualTo(MESSAGE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nodesTalkThroughAForwarderUnlessItTerminatesTls(boolean terminatesTls) throws Exception {
    X509Bundle authority = authority("ours");
    List<Config> nodes = List.of(tls(authority, authority), tls(authority, authority));
    nodes.forEach(node -> node.put(Settings.CLUSTER_SECRET, "same"));
    TcpBus acceptor = echo(address, nodes.get(0));
    TcpBus connector = echo(Addresses.next(), nodes.get(1));

    try (TcpProxy proxy =
        terminatesTls
            ? new TcpProxy(0, address.busPort(), terminatingTls(authority))
            : new TcpProxy(address.busPort())) {
      NodeAddress proxied = new NodeAddress(address.host(), address.port(), proxy.port());
      CompletableFuture<byte[]> response = connector.requestByAnyName(proxied, MESSAGE);
      if (terminatesTls) {
        assertThatThrownBy(response::join).hasMessageContaining("compare cluster-secret");
        assertThat(handled).hasValue(0);
        until("the refusal is counted", () -> acceptor.refusedConnections() == 1);
      } else {
        assertThat(response.join()).isEqualTo(MESSAGE);
      }
    }
  }

  /** Decrypts both directions, with an application's certificate from the nodes' authority. */
  private static TcpProxy.Relay terminatingTls(X509Bundle authority) throws Exception {
    X509Bundle own = new CertificateBuilder().ecp256().subject("CN=app").buildIssuedBy(authority);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        own.toKeyManagerFactory().getKeyManagers(),
        authority.toTrustManagerFactory().getTrustManagers(),
        null);
    return (client, server) -> {
      SSLSocket front = (SSLSocket) context.getSocketFactory().createSocket(client, null, true);
      front.setNeedClientAuth(true);
      Socket back = context.getSocketFactory().createSocket(server, "node", 0, true);
      return new TcpProxy.Directions(
          () -> front.getInputStream().transferTo(back.getOutputStream()),
          () -> back.getInputStream().transferTo(front.getOutputStream()));
    };
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void eitherSideRefusesAPeerWithAnUnexpectedName(int side) throws Exception {
    X509Bundle authority = authority("ours");
    List<Config> nodes = List.of(tls(authority, authority), tls(authority, authority));
    nodes.forEach(node -> node.put(Settings.TLS_EXPECTED_PEER_NAME, "other node"));
    TcpBus acceptor = echo(address, nodes.get(0));
    TcpBus connector = echo(Addresses.next(), nodes.get(1));
    CompletableFuture<byte[]> open = hold(connector, acceptor, new CompletableFuture<>());

    nodes.get(side).put(Settings.TLS_EXPECTED_PEER_NAME, "other");

    assertThatThrownBy(open::join).hasCauseInstanceOf(IOException.class);
    assertThatThrownBy(() -> ask(nodes.get(1), MESSAGE)).hasCauseInstanceOf(IOException.class);
    assertThat(handled).hasValue(0);
  }

  @Test
  void aRequestFailsWithItsHandlerOrItsTimeout() throws IOException {
    TcpBus bus = echo(address, new Config());
    bus.serve(
        BusService.NODE,
        message -> {
          throw new IllegalStateException("out of order");
        });
    assertThatThrownBy(() -> ask(new Config(), MESSAGE)).hasMessageContaining("out of order");

    bus.serve(BusService.RAFT, message -> new CompletableFuture<>());
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    bus.send(address, BusService.RAFT, MESSAGE, 1, response);
    assertThatThrownBy(response::join).hasMessageContaining("the request timed out");
  }

  @Test
  void anAddressThatLeadsToAnotherNodeGetsOnlyRequestsForSeedsAndNoLastingConnection()
      throws IOException {
    echo(address, new Config()).serve(BusService.RAFT, CompletableFuture::completedFuture);
    TcpBus sender = echo(Addresses.next(), new Config());
    NodeAddress moved = new NodeAddress(address.host(), 1, address.busPort());

    CompletableFuture<byte[]> vote = new CompletableFuture<>();
    sender.send(moved, BusService.RAFT, MESSAGE, 60_000, vote);
    assertThatThrownBy(vote::join).hasCauseInstanceOf(IOException.class);

    assertThatThrownBy(sender.request(moved, MESSAGE)::join).hasMessageContaining("resolves to");
    assertThatThrownBy(sender.locate(moved)::join).hasCauseInstanceOf(IOException.class);
    assertThat(handled).hasValue(0);

    until(
        "a request for a seed has passed",
        () -> sender.requestByAnyName(moved, MESSAGE).handle((r, e) -> e == null).join());
    until("the connection has ended", () -> sender.channels.size() == 1); // its listener
  }

  @ParameterizedTest
  @CsvSource({"ours, true", "theirs, false", "'', false"})
  void onlyAMemberOfTheSameGroupIsLocated(String group, boolean isLocated) throws IOException {
    echo(address, secret("same")).joined(group);
    TcpBus follower = echo(Addresses.next(), secret("same"));
    follower.joined("ours");

    assertThat(follower.locate(address).exceptionally(error -> null).join())
        .isEqualTo(isLocated ? InetAddress.getByName(address.host()) : null);
  }

  @ParameterizedTest
  @CsvSource({"ours, true", "theirs, false"})
  void aSavedAddressIsUsedWithoutDnsOnlyIfThePeerIsInTheSameGroup(String group, boolean isReached)
      throws IOException {
    NodeAddress named =
        new NodeAddress("a..b", address.port(), address.busPort()); // invalid in DNS
    Config config = new Config();
    config.put(Settings.DIR, directory);
    config.put(Settings.BIND, List.of("127.0.0.1"));
    Path file = NodeResolver.fileIn(directory);
    Files.createDirectories(file.getParent());
    Files.writeString(file, named.endpoint() + " 127.0.0.1 myself\n");
    echo(named, config).joined(group);
    Files.writeString(file, named.endpoint() + " 127.0.0.1 ours\n");
    TcpBus sender = echo(Addresses.next(), config);

    assertThat(sender.request(named, MESSAGE).exceptionally(error -> null).join())
        .isEqualTo(isReached ? MESSAGE : null);
  }

  @Test
  void aTakenPortIsReported() throws IOException {
    echo(address, new Config());
    assertThatThrownBy(() -> echo(address, new Config()))
        .hasMessageStartingWith("The cluster bus cannot listen on 127.0.0.1:" + address.busPort());
  }

  @Test
  void overTlsARequestOutlastsASlowPeerButNotASilentOne() throws Exception {
    X509Bundle authority = authority("ours");
    TcpBus connector = echo(address, tls(authority, authority));
    TcpBus slow = echo(Addresses.next(), tls(authority, authority));
    TcpBus silent = echo(Addresses.next(), tls(authority, authority));
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    CompletableFuture<byte[]> ofSlow = hold(connector, slow, answer);
    CompletableFuture<byte[]> ofSilent = hold(connector, silent, answer);

    silent.executor().execute(answer::join);
    connector.send(
        silent.self, BusService.RAFT, new byte[16 << 20], 600_000, new CompletableFuture<>());
    try {
      until("the request has failed", ofSilent::isDone);
    } finally {
      answer.complete(MESSAGE);
    }

    assertThatThrownBy(ofSilent::join).hasMessageContaining("silent for 15 seconds");
    assertThat(ofSlow.join()).isEqualTo(MESSAGE);
  }

  @Test
  void anAddressIsThatOfAPeerWhileAnAuthenticatedNodeIsConnected() throws IOException {
    InetAddress host = InetAddress.getByName(address.host());
    TcpBus bus = echo(address, secret("ours"));
    assertThatThrownBy(() -> ask(secret("theirs"), MESSAGE)).hasCauseInstanceOf(IOException.class);
    assertThat(bus.hasPeerAt(host)).isFalse();

    ask(secret("ours"), MESSAGE);
    assertThat(bus.hasPeerAt(host)).isTrue();

    buses.get(2).close();
    until("the address is forgotten", () -> !bus.hasPeerAt(host));
  }

  @Test
  void aProbeTellsAClosedPortFromAFailureOfItsOwnMachine() throws IOException {
    echo(address, new Config());
    Config config = new Config();
    TcpBus prober = echo(Addresses.next(), config);
    assertThat(prober.probeClientPort(address).join()).isFalse();
    assertThat(prober.probeClientPort(Addresses.next()).join()).isFalse();

    config.put(Settings.BIND_SOURCE_ADDR, "192.0.2.1");
    for (NodeAddress target : List.of(address, Addresses.next())) { // with and without a bus link
      assertThatThrownBy(prober.probeClientPort(target)::join)
          .hasCauseInstanceOf(LocalConnectException.class);
    }
  }

  private void assertRefused(Config acceptor, Config stranger) throws IOException {
    TcpBus bus = echo(address, acceptor);
    assertThatThrownBy(() -> ask(stranger, MESSAGE)).hasCauseInstanceOf(IOException.class);
    assertThat(handled).hasValue(0);
    until("the refusal is counted", () -> bus.refusedConnections() == 1);
  }

  private byte[] ask(Config config, byte[] message) throws IOException {
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    echo(Addresses.next(), config).send(address, BusService.NODE, message, 60_000, response);
    return response.join();
  }

  private TcpBus echo(NodeAddress self, Config config) throws IOException {
    TcpBus bus = new TcpBus(config, self);
    buses.add(bus);
    bus.endQuarantine();
    bus.start(message -> {
      handled.incrementAndGet();
      return CompletableFuture.completedFuture(message);
    });
    return bus;
  }

  /** Sends a request that stays open until its answer is complete. */
  private CompletableFuture<byte[]> hold(TcpBus from, TcpBus to, CompletableFuture<byte[]> answer) {
    CompletableFuture<byte[]> arrived = new CompletableFuture<>();
    to.serve(
        BusService.RAFT,
        message -> {
          arrived.complete(message);
          return answer;
        });
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    from.send(to.self, BusService.RAFT, MESSAGE, 600_000, response);
    arrived.join();
    return response;
  }

  private static long needPrevious(TcpBus bus) {
    return field(bus, "cluster_bus_previous_secret_connections");
  }

  private static long field(TcpBus bus, String name) {
    Map<String, Long> fields = new HashMap<>();
    bus.addStatistics(fields);
    return fields.getOrDefault(name, -1L);
  }

  /**
   * Builds a configuration from a secret, optionally followed by a space and the previous secret.
   */
  private static Config secret(String secrets) {
    String[] words = (secrets + " ").split(" ", -1);
    Config config = new Config();
    config.put(Settings.CLUSTER_SECRET, words[0]);
    config.put(Settings.CLUSTER_PREVIOUS_SECRET, words[1]);
    return config;
  }

  private static X509Bundle authority(String name) throws Exception {
    return new CertificateBuilder()
        .ecp256()
        .subject("CN=" + name)
        .setIsCertificateAuthority(true)
        .buildSelfSigned();
  }

  private Config tls(X509Bundle issuer, X509Bundle trusted) throws Exception {
    X509Bundle node = new CertificateBuilder().ecp256().subject("CN=node").buildIssuedBy(issuer);
    Config config = new Config();
    config.put(Settings.TLS_CLUSTER, true);
    config.put(Settings.TLS_AUTH_CLIENTS, "no");
    config.put(Settings.TLS_CERT_FILE, file(node.getCertificatePEM()));
    config.put(Settings.TLS_KEY_FILE, file(node.getPrivateKeyPEM()));
    config.put(Settings.TLS_CA_CERT_FILE, file(trusted.getCertificatePEM()));
    return config;
  }

  private String file(String pem) throws IOException {
    return Files.writeString(Files.createTempFile(directory, "", ".pem"), pem).toString();
  }
}
