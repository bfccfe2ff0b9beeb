package io.miniredis.it.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/**
 * Runs the cases with all keyspace notifications enabled, and compares the events, their keys and
 * their order with the recorded ones of Redis.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class NotificationsTest {
  private final Recordings recordings = new Recordings();
  private TestServer ours;
  private NotificationListener listener;

  @BeforeAll
  void start() throws IOException {
    ours = ServerPair.startOurs();
    listener = new NotificationListener(ours);
  }

  @AfterAll
  void stop() throws IOException {
    listener.close();
    ours.close();
  }

  @TestFactory
  Stream<DynamicTest> bothServersPublishTheSameEvents() {
    return CaseFiles.all().entrySet().stream()
        .filter(file -> file.getValue().stream().anyMatch(NotificationListener::covers))
        .map(file -> dynamicTest(file.getKey(), () -> check(file.getValue())));
  }

  private void check(List<Case> cases) throws IOException {
    List<String> wrong = new ArrayList<>();
    for (Case test : cases.stream().filter(NotificationListener::covers).toList()) {
      List<String> received = Recording.abbreviated(listener.received(test));
      for (String line : differences(received, recordings.of(test).events())) {
        wrong.add(test.place() + ": " + line);
      }
    }
    assertThat(wrong).withFailMessage(() -> String.join("\n", wrong)).isEmpty();
  }

  /** Returns the lines of both lists in their order, without their longest common subsequence. */
  private static List<String> differences(List<String> mine, List<String> theirs) {
    int[][] common = new int[mine.size() + 1][theirs.size() + 1];
    for (int i = mine.size() - 1; i >= 0; i--) {
      for (int j = theirs.size() - 1; j >= 0; j--) {
        common[i][j] =
            mine.get(i).equals(theirs.get(j))
                ? common[i + 1][j + 1] + 1
                : Math.max(common[i + 1][j], common[i][j + 1]);
      }
    }
    List<String> out = new ArrayList<>();
    int i = 0;
    int j = 0;
    while (i < mine.size() || j < theirs.size()) {
      if (i < mine.size() && j < theirs.size() && mine.get(i).equals(theirs.get(j))) {
        i++;
        j++;
      } else if (j == theirs.size() || (i < mine.size() && common[i + 1][j] >= common[i][j + 1])) {
        out.add("ours : " + mine.get(i++));
      } else {
        out.add("redis: " + theirs.get(j++));
      }
    }
    return out;
  }
}
