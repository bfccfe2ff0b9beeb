package io.miniredis.cluster.chaos;

import static io.miniredis.cluster.chaos.ClientThreads.PATIENT_MILLIS;
import static io.miniredis.cluster.chaos.ClientThreads.isError;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.miniredis.cluster.testing.RespClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Changes and deletes users, on one node after another. After a read, each node must have the last
 * acknowledged change. A change without a reply may count at any later time, so its user is then
 * left alone.
 */
final class UserWorkload implements FeatureWorkload {
  private static final String DELETED = "deleted";
  private static final String NEXT_NODE = "-TRYAGAIN on the next node";
  private static final int PAUSE_MILLIS = 50;

  // for each user, the key patterns that it may have
  private final List<Set<String>> allowed = new ArrayList<>(List.of(Set.of(DELETED)));
  private final Set<String> lost = new HashSet<>();
  private long changes;
  private long acknowledged;
  private String lastRefusal = "none";

  @Override
  public void start(ClientThreads clients, List<NodeProcess> nodes) {
    clients.start(nodes, PATIENT_MILLIS, "PING", this::change);
  }

  private String change(RespClient client) throws IOException {
    LockSupport.parkNanos(MILLISECONDS.toNanos(PAUSE_MILLIS));
    String read = client.call("DBSIZE");
    if (isError(read)) {
      return read;
    }
    compare(client.call("ACL LIST"));

    int user = allowed.size() - 1;
    String next = ++changes % 4 == 0 ? DELETED : "~v" + changes;
    try {
      String reply =
          client.call(
              next.equals(DELETED)
                  ? "ACL DELUSER u" + user
                  : "ACL SETUSER u" + user + " reset " + next);
      if (reply.contains("the outcome is unknown")) {
        throw new IOException(reply);
      }
      if (isError(reply)) {
        lastRefusal = next + " got " + reply;
        return reply;
      }
      allowed.set(user, Set.of(next));
      acknowledged++;
      return NEXT_NODE;
    } catch (IOException e) {
      allowed.set(user, Set.copyOf(List.of(allowed.get(user).iterator().next(), next)));
      allowed.add(Set.of(DELETED));
      throw e;
    }
  }

  private void compare(String users) {
    for (int user = 0; user < allowed.size(); user++) {
      Matcher line = Pattern.compile("user u" + user + " [^~]*(~v\\d+)").matcher(users);
      String found = line.find() ? line.group(1) : DELETED;
      if (!allowed.get(user).contains(found)) {
        String difference = "the user u" + user + " is " + found + ", not " + allowed.get(user);
        lost.add(difference + "; the last refused change: " + lastRefusal);
      }
    }
  }

  @Override
  public void check(Query group, KeyHistory.Verdict verdict) {
    compare(group.reply(0, "ACL LIST"));
    verdict.lost().addAll(lost);
    if (acknowledged == 0) {
      verdict.violations().add("no user was changed");
    }
  }

  @Override
  public String summary() {
    return "changes of users " + acknowledged;
  }
}
