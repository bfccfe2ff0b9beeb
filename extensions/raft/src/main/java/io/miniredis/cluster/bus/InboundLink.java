package io.miniredis.cluster.bus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetAddress;
import java.security.MessageDigest;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A connection from another node, which carries its requests for one service. */
final class InboundLink extends Link {
  private final TcpBus bus;
  private final InetAddress host;
  private @Nullable BusService service;
  private String transcript = "";

  InboundLink(TcpBus bus, InetAddress host) {
    this.bus = bus;
    this.host = host;
  }

  @Override
  boolean handshake(Channel channel, byte[] payload) throws IOException {
    if (service == null) {
      challenge(channel, new String(payload, UTF_8));
      return false;
    }
    if (!MessageDigest.isEqual(payload, bus.security.proof(false, transcript))) {
      throw new IOException(WRONG_SECRET);
    }
    bus.authenticated(channel);
    send(channel, 0, bus.security.proof(true, transcript));
    return true;
  }

  private void challenge(Channel channel, String greeting) throws IOException {
    if (!bus.security.admits(host)) {
      throw new IOException("the host is unknown, and there is no cluster-secret");
    }
    service =
        Stream.of(BusService.values())
            .filter(candidate -> greeting.startsWith(PROTOCOL + " " + candidate + " "))
            .findAny()
            .orElseThrow(() -> new IOException(STRANGER));
    String challenge = UUID.randomUUID() + " " + bus.self.endpoint();
    transcript = greeting + challenge;
    send(channel, 0, challenge.getBytes(UTF_8));
  }

  @Override
  void receive(Channel channel, long id, byte[] payload) {
    bus.handle(requireNonNull(service), payload)
        .whenComplete(
            (response, error) -> {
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
    bus.warnings.warn(
        "Refused a connection to the cluster bus from " + host.getHostAddress() + ": " + reason);
  }
}
