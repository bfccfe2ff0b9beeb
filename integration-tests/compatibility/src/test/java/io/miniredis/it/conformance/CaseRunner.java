package io.miniredis.it.conformance;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Runs cases on one server, and compares its replies with those of Redis. */
final class CaseRunner implements AutoCloseable {
  private final ComparedServer server;
  private final String version;

  CaseRunner(TestServer server) throws IOException {
    this.server = new ComparedServer(server);
    this.version = server.version();
  }

  /**
   * Runs a case in one protocol.
   *
   * @param redis the {@linkplain #replies replies} of Redis, live or recorded; empty for a case
   *     that is not {@linkplain Case#isCompared compared}
   * @return the replies that differ from those of Redis, or from the ones that the case expects
   */
  List<Difference> differences(Case test, int protocol, List<String> redis) throws IOException {
    List<Difference> out = new ArrayList<>();
    if (!test.appliesTo(version)) {
      return out;
    }
    List<Outcome> outcomes = server.run(test, protocol);
    for (int i = 0; i < outcomes.size(); i++) {
      Outcome ours = outcomes.get(i);
      String expected = ours.unmetExpectation(protocol);
      if (test.isCompared() && !ours.matches(redis.get(i))) {
        out.add(new Difference(test, protocol, ours.step().text(), ours.text(), redis.get(i)));
      } else if (expected != null) {
        out.add(new Difference(test, protocol, ours.step().text(), ours.text(), expected));
      }
    }
    return out;
  }

  /**
   * Runs a case in one protocol, and returns the {@linkplain Outcome#text text} of each step.
   *
   * @throws AssertionError if the server does not do what the case expects
   */
  List<String> replies(Case test, int protocol) throws IOException {
    List<String> out = new ArrayList<>();
    for (Outcome outcome : server.run(test, protocol)) {
      String expected = outcome.unmetExpectation(protocol);
      if (expected != null) {
        throw new AssertionError(
            "Redis does not do what the case expects (its reply is shown as ours): "
                + new Difference(test, protocol, outcome.step().text(), outcome.text(), expected));
      }
      out.add(outcome.text());
    }
    return out;
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
