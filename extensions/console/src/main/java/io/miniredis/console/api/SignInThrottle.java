package io.miniredis.console.api;

import io.miniredis.console.http.Refusal;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Slows the guessing of passwords. An address has five attempts for a user at once, and then one in
 * every five seconds. An attempt is counted before it is made, so parallel ones gain nothing.
 */
final class SignInThrottle {
  private static final int BURST = 5;
  private static final int BUCKETS = 61;
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int MAX_ENTRIES = 10_000;

  /**
   * The source and the target of attempts. One guesser must not fill the table, nor try any number
   * of users. So names share a few buckets, and an IPv6 network of 64 bits is one source.
   */
  private record Guesser(String network, int bucket) {
    static Guesser of(InetAddress address, String user) {
      byte[] network =
          Arrays.copyOf(address.getAddress(), Math.min(address.getAddress().length, Long.BYTES));
      return new Guesser(Arrays.toString(network), Math.floorMod(user.hashCode(), BUCKETS));
    }
  }

  private final LongSupplier nanos;
  private final Map<Guesser, Long> forgivenAt = new HashMap<>();

  SignInThrottle(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /**
   * Counts an attempt.
   *
   * @throws Refusal if there were too many
   */
  synchronized void attempt(InetAddress address, String user) {
    long now = nanos.getAsLong();
    forgivenAt.values().removeIf(time -> time - now <= 0);
    Guesser guesser = Guesser.of(address, user);
    long time = forgivenAt.getOrDefault(guesser, now) + INTERVAL_NANOS;
    if (time - now > BURST * INTERVAL_NANOS || forgivenAt.size() >= MAX_ENTRIES) {
      throw new Refusal(429, "Too many failed sign-in attempts. Try again in five seconds.");
    }
    forgivenAt.put(guesser, time);
  }

  /** Takes back one attempt, whose password was right. */
  synchronized void succeeded(InetAddress address, String user) {
    forgivenAt.computeIfPresent(
        Guesser.of(address, user), (guesser, time) -> time - INTERVAL_NANOS);
  }

  /** The user whose password a command tries; null if it tries none. */
  static @Nullable String userTriedBy(List<String> command) {
    if (command.get(0).equalsIgnoreCase("AUTH")) {
      return command.size() > 2 ? command.get(1) : "default";
    }
    String user = null;
    for (int i = 2; command.get(0).equalsIgnoreCase("HELLO") && i + 1 < command.size(); i += 2) {
      if (command.get(i).equalsIgnoreCase("AUTH")) {
        user = command.get(++i);
      }
    }
    return user;
  }
}
