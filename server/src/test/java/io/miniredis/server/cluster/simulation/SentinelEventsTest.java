package io.miniredis.server.cluster.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.cluster.sentinel.SentinelSession;
import io.miniredis.server.cluster.simulation.Simulation.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests which replicas a Sentinel announces with {@code +slave}, and when. */
class SentinelEventsTest {
  private static final Shape GROUP = Shape.group(3, "sentinel-port 26379");

  @Test
  void afterAnElectionAReplicaIsAnnouncedOnlyOnceANewHeartbeatShowsItsState() {
    Scenario.play(
        GROUP,
        simulation -> {
          SimulatedNode former = simulation.leader();
          SimulatedNode observer = simulation.follower();
          List<String> announced = announcedFromNowOn(simulation, observer);

          former.pause(); // its last heartbeat says that it serves, and the next one hangs
          simulation.runUntil("a replica is announced", () -> !announced.isEmpty());
          simulation.runFor(10_000);
          assertThat(announced).doesNotContain(former.address.endpoint());

          former.resume();
          simulation.runUntil("it is back", () -> announced.contains(former.address.endpoint()));
        });
  }

  /** A client that reads from the removed member looks for another only after an event. */
  @Test
  void theRemovalOfAMemberAnnouncesTheRemainingReplicaAgain() {
    Scenario.play(
        GROUP,
        simulation -> {
          SimulatedNode leader = simulation.leader();
          List<SimulatedNode> followers = simulation.followers(leader.group);
          List<String> announced = announcedFromNowOn(simulation, leader);

          simulation.expectError("Alarm removed");
          assertThat(leader.call("CLUSTER FORGET " + followers.get(0).address.endpoint()))
              .isEqualTo("+OK");
          simulation.runFor(10_000);

          assertThat(announced).containsExactly(followers.get(1).address.endpoint());
        });
  }

  private static List<String> announcedFromNowOn(Simulation simulation, SimulatedNode node) {
    Subscriber subscriber = new Subscriber(simulation, new ArrayList<>());
    node.server()
        .cluster()
        .sentinel()
        .open(subscriber)
        .receive("SUBSCRIBE +slave\r\n".getBytes(UTF_8));
    simulation.runFor(3000);
    assertThat(subscriber.announced).isNotEmpty();
    subscriber.announced.clear();
    return subscriber.announced;
  }

  private record Subscriber(Simulation simulation, List<String> announced)
      implements SentinelSession.Transport {
    private static final Pattern REPLICA = Pattern.compile("\nslave (\\S+) ");

    @Override
    public void execute(Runnable task) {
      simulation.after(0, task);
    }

    @Override
    public boolean admit() {
      return true;
    }

    @Override
    public String remoteAddress() {
      return "127.0.0.1:50000";
    }

    @Override
    public String localAddress() {
      return "127.0.0.1:26379";
    }

    @Override
    public void send(byte[] bytes, boolean last) {
      Matcher event = REPLICA.matcher(new String(bytes, UTF_8));
      while (event.find()) {
        announced.add(event.group(1));
      }
    }
  }
}
