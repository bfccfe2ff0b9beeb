package io.miniredis.cluster.bus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.miniredis.server.net.preauth.PreAuthGuard;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster bus connection that another node has opened to send requests of one kind (one {@link
 * BusService}).
 */
final class InboundLink extends Link {
  private static final Pattern SENDER = Pattern.compile(" ([\\w.:\\[\\]%-]+:\\d+)@\\d+ ");

  private final TcpBus bus;
  private final InetAddress host;
  private @Nullable BusService service;
  private String transcript = "";
  private String group = ""; // our Raft group ID, as sent in the handshake
  private String name; // the peer's name, as it claims in the handshake

  InboundLink(TcpBus bus, InetAddress host) {
    this.bus = bus;
    this.host = host;
    this.name = host.getHostAddress();
  }

  @Override
  boolean handshake(Channel channel, byte[] payload) throws IOException {
    if (service == null) {
      challenge(channel, new String(payload, UTF_8));
      return false;
    }
    PeerTrust peer = new PeerTrust(bus.security, channel, transcript, name);
    peer.receive(payload);
    trust = peer;
    bus.security.add(peer, channel);
    bus.resolver.heardFrom(name, host);
    PreAuthGuard.release(channel);
    return true;
  }

  private void challenge(Channel channel, String greeting) throws IOException {
    service =
        Stream.of(BusService.values())
            .filter(candidate -> greeting.startsWith(PROTOCOL + " " + candidate + " "))
            .findAny()
            .orElseThrow(() -> new IOException(STRANGER));
    Matcher sender = SENDER.matcher(greeting);
    if (sender.find()) {
      name = sender.group(1);
    }
    group = bus.group;
    String challenge = UUID.randomUUID() + " " + bus.self.endpoint() + " " + group;
    transcript = greeting + challenge;
    send(channel, 0, challenge.getBytes(UTF_8));
  }

  @Override
  void receive(Channel channel, long id, ByteBuffer payload) {
    bus.handle(requireNonNull(service), payload)
        .whenComplete((response, error) -> {
          if (error == null) {
            send(channel, id, response);
          } else {
            send(channel, -id, TcpBus.reason(error).getBytes(UTF_8));
          }
        });
  }

  @Override
  void handshakeFailed(String reason) {
    bus.refused.incrementAndGet();
    String address = host.getHostAddress();
    bus.warnings.warn(
        "Refused a connection to the cluster bus from "
            + (name.equals(address) ? address : address + ", which claims to be " + name)
            + ": "
            + reason);
  }

  /**
   * Whether this node's Raft group ID has changed since it was sent in the handshake. Always false
   * if this node is addressed by IP: peers remember a group ID only for nodes with a host name, to
   * check that DNS leads to the right node.
   */
  @Override
  boolean hasOldIdentity() {
    return !group.equals(bus.group) && bus.self.hasName();
  }

  @Override
  void renew(Channel channel) {
    send(channel, 0, new byte[0]);
  }

  @Override
  void distrusted(String peer, String reason) {
    bus.warnings.warn("Closed the connection to the cluster bus from " + peer + ": " + reason);
  }
}
