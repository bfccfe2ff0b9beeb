package io.miniredis.console.api;

import io.miniredis.console.api.UserClient.Credentials;
import io.miniredis.console.http.Refusal;
import io.miniredis.server.engine.clock.Ticker;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The users who have signed in, by their tokens. A token stands for the credentials, which the
 * server checks again at every request.
 */
final class SignIns {
  static final int MAX_TOKENS = 1000;
  private static final long MAX_IDLE_NANOS = TimeUnit.HOURS.toNanos(8);

  private record SignIn(Credentials credentials, long lastUse) {}

  private final SecureRandom random = new SecureRandom();
  private final Map<String, SignIn> byToken = new LinkedHashMap<>(16, 0.75f, true);
  private final Ticker ticker;

  SignIns(Ticker ticker) {
    this.ticker = ticker;
  }

  /** Returns a new token. An old one may end for it. */
  synchronized String add(Credentials credentials) {
    if (byToken.size() == MAX_TOKENS) {
      endOneToken();
    }
    byte[] bytes = new byte[32];
    random.nextBytes(bytes);
    String token = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    byToken.put(token, new SignIn(credentials, ticker.nanos()));
    return token;
  }

  /**
   * The credentials of a token.
   *
   * @throws Refusal if the token is unknown
   */
  synchronized Credentials use(String token) {
    long now = ticker.nanos();
    byToken.values().removeIf(signIn -> now - signIn.lastUse > MAX_IDLE_NANOS);
    SignIn signIn = byToken.get(token);
    if (signIn == null) {
      throw new Refusal(401, "Sign in first.");
    }
    byToken.put(token, new SignIn(signIn.credentials, now));
    return signIn.credentials;
  }

  synchronized void remove(String token) {
    byToken.remove(token);
  }

  /** Ends the idlest token of the user who has the most, so that nobody can sign out the others. */
  private void endOneToken() {
    Map<String, List<String>> byUser = new HashMap<>();
    byToken.forEach((token, signIn) ->
        byUser.computeIfAbsent(signIn.credentials.user(), user -> new ArrayList<>()).add(token));
    byToken.remove(Collections.max(byUser.values(), Comparator.comparingInt(List::size)).get(0));
  }
}
