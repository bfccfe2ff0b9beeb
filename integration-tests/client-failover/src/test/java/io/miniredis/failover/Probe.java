package io.miniredis.failover;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * What one application has achieved. Each value starts with the phase in which it was sent, {@code
 * before} or {@code after} the failure.
 */
final class Probe {
  enum Activity {
    WRITE,
    POP,
    MESSAGE,
    PUT,
    JOB
  }

  static final List<Activity> COMMANDS = List.of(Activity.WRITE, Activity.POP, Activity.MESSAGE);
  static final List<Activity> JOBS = List.of(Activity.PUT, Activity.JOB);

  final String name;
  final List<Activity> activities;

  /** Whether the page says that this application continues. */
  final boolean promised;

  final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Set<Activity> begun = ConcurrentHashMap.newKeySet();
  private final Map<Activity, Long> resumed = new ConcurrentHashMap<>();
  private volatile String lastError = "";

  Probe(String name, List<Activity> activities, boolean promised) {
    this.name = name;
    this.activities = activities;
    this.promised = promised;
  }

  void succeeded(Activity activity, String value) {
    if (activity == Activity.WRITE) {
      acknowledged.add(value);
    }
    begun.add(activity);
    if (value.startsWith("after")) {
      resumed.putIfAbsent(activity, System.nanoTime());
    }
  }

  void failed(Object error) {
    lastError = error.toString();
  }

  /** Forgets the successes and errors so far. */
  void reset() {
    begun.clear();
    lastError = "";
  }

  boolean hasFailed() {
    return !lastError.isEmpty();
  }

  boolean hasBegun() {
    return begun.containsAll(activities);
  }

  boolean hasResumed() {
    return resumed.keySet().containsAll(activities);
  }

  boolean hasWrittenBy(long nanos) {
    Long time = resumed.getOrDefault(Activity.WRITE, resumed.get(Activity.PUT));
    return time != null && time - nanos <= 0;
  }

  /** The seconds from the failure until each activity resumed. */
  String pauses(long failureNanos) {
    return activities.stream()
        .map(activity -> activity + " " + pause(activity, failureNanos))
        .collect(Collectors.joining("  "))
        .toLowerCase(Locale.ROOT);
  }

  private String pause(Activity activity, long failureNanos) {
    Long time = resumed.get(activity);
    return time == null
        ? "never"
        : String.format(
            Locale.ROOT, "%5.1f", Duration.ofNanos(time - failureNanos).toMillis() / 1000.0);
  }

  @Override
  public String toString() {
    return name + " (began " + begun + ", resumed " + resumed.keySet() + ") " + lastError;
  }
}
