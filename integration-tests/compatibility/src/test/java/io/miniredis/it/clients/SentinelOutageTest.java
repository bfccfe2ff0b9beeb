package io.miniredis.it.clients;

import static io.miniredis.it.ReplicationGroupProcesses.MASTER_NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Delay;
import io.lettuce.core.resource.SocketAddressResolver;
import io.miniredis.it.ReplicationGroupProcesses;
import io.miniredis.it.ReplicationGroupProcesses.Node;
import io.miniredis.testkit.Await;
import io.miniredis.testkit.FreePorts;
import io.miniredis.testkit.TestClient;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Lettuce's {@code MasterReplica} looks for the master only after a Sentinel event. Here it
 * subscribes again only once the group has settled, as it does after a long reconnect delay.
 */
@Tag("slow")
@Timeout(600)
class SentinelOutageTest {
  private final ReplicationGroupProcesses group = ReplicationGroupProcesses.start();
  private final int closedPort = FreePorts.next();
  private volatile boolean mayReconnect = true;
  private final ClientResources resources =
      ClientResources.builder()
          .reconnectDelay(Delay.constant(Duration.ofMillis(200)))
          .socketAddressResolver(
              new SocketAddressResolver() {
                @Override
                public SocketAddress resolve(RedisURI uri) {
                  return new InetSocketAddress(
                      uri.getHost(), mayReconnect ? uri.getPort() : closedPort);
                }
              })
          .build();
  private final RedisClient client = RedisClient.create(resources);

  @AfterEach
  void close() {
    try (group) {
      client.shutdown();
      resources.shutdown().syncUninterruptibly();
    }
  }

  @Test
  void lettuceFindsTheNewLeaderAfterALostQuorumAndAfterARestartOfAllMembers() {
    RedisURI uri =
        RedisURI.create(
            "redis-sentinel://%s?timeout=3s#%s"
                .formatted(String.join(",", group.sentinels()), MASTER_NAME));
    var connection = MasterReplica.connect(client, StringCodec.UTF8, uri);
    connection.setReadFrom(ReadFrom.REPLICA);
    awaitWriteAndRead(connection.sync(), "at first");
    Node first = group.leader();
    List<Node> others = new ArrayList<>(group.nodes());
    others.remove(first);

    mayReconnect = false;
    group.kill(others.get(0));
    group.kill(first);
    Await.patiently(
        "the quorum is lost", () -> ask(others.get(1), "PING").startsWith("-MASTERDOWN"));
    group.restart(others.get(0));
    awaitSettled(others);
    mayReconnect = true;
    awaitWriteAndRead(connection.sync(), "after the lost quorum");

    mayReconnect = false;
    others.removeIf(each -> each.send("ROLE").contains("master"));
    assertThat(others).hasSize(1);
    others.add(first);
    group.nodes().forEach(group::kill);
    others.forEach(group::restart);
    awaitSettled(others);
    mayReconnect = true;
    awaitWriteAndRead(connection.sync(), "after the restart");
  }

  /** Waits until these members offer a replica, after which nothing changes. */
  private static void awaitSettled(List<Node> running) {
    for (Node node : running) {
      Await.patiently(
          "the group serves",
          () -> ask(node, "SENTINEL", "REPLICAS", MASTER_NAME).contains(" flags slave "));
    }
  }

  private static String ask(Node node, String... words) {
    try (TestClient sentinel = new TestClient(node.sentinelPort()).timeout(Duration.ofMinutes(1))) {
      return sentinel.send(words);
    }
  }

  private static void awaitWriteAndRead(RedisCommands<String, String> redis, String phase) {
    Await.patiently(
        "Lettuce writes and reads " + phase,
        () -> {
          try {
            redis.set("phase", phase);
            return phase.equals(redis.get("phase"));
          } catch (RedisException | CancellationException notYet) {
            return false;
          }
        });
  }
}
