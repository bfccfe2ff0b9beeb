package io.miniredis.console.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.console.http.Refusal;
import java.net.InetAddress;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Slows the guessing of passwords. An address has five attempts for a user at once, and then one in
 * every five seconds. An attempt is counted before it is made, so parallel ones gain nothing.
 *
 * <p>Strangers may share the address of a user, behind a proxy or NAT. So a browser that has signed
 * in gets a device token, as in OWASP's "device cookies". Attempts with it are counted separately.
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
  private record Guesser(String source, int bucket) {
    static Guesser of(InetAddress address, String user) {
      byte[] network =
          Arrays.copyOf(address.getAddress(), Math.min(address.getAddress().length, Long.BYTES));
      return new Guesser(Arrays.toString(network), Math.floorMod(user.hashCode(), BUCKETS));
    }
  }

  private final LongSupplier nanos;
  private final Map<String, String> deviceTokens = new HashMap<>(); // by user
  private final Map<Guesser, Long> forgivenAt = new HashMap<>();

  SignInThrottle(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /**
   * Counts an attempt.
   *
   * @param deviceToken empty if the browser has none
   * @throws Refusal if there were too many
   */
  synchronized void attempt(InetAddress address, String user, String deviceToken) {
    long now = nanos.getAsLong();
    forgivenAt.values().removeIf(time -> time - now <= 0);
    Guesser guesser = guesser(address, user, deviceToken);
    long time = forgivenAt.getOrDefault(guesser, now) + INTERVAL_NANOS;
    boolean isFull = forgivenAt.size() >= MAX_ENTRIES && !isKnown(user, deviceToken);
    if (time - now > BURST * INTERVAL_NANOS || isFull) {
      throw new Refusal(429, "Too many failed sign-in attempts. Try again in five seconds.");
    }
    forgivenAt.put(guesser, time);
  }

  /** Takes back one attempt, whose password was right. Returns the user's device token. */
  synchronized String succeeded(InetAddress address, String user, String deviceToken) {
    forgivenAt.computeIfPresent(
        guesser(address, user, deviceToken), (guesser, time) -> time - INTERVAL_NANOS);
    return deviceTokens.computeIfAbsent(user, name -> UUID.randomUUID().toString());
  }

  private Guesser guesser(InetAddress address, String user, String deviceToken) {
    return isKnown(user, deviceToken) ? new Guesser(deviceToken, 0) : Guesser.of(address, user);
  }

  private boolean isKnown(String user, String deviceToken) {
    String known = deviceTokens.get(user);
    return known != null
        && MessageDigest.isEqual(known.getBytes(UTF_8), deviceToken.getBytes(UTF_8));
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
