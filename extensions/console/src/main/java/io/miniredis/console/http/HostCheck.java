package io.miniredis.console.http;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the requests of other sites' pages. DNS rebinding needs a name that the attacker owns, so
 * {@code Host} must be localhost, an IP address or an allowed name, with any port. {@code Origin}
 * must be that same host and port, or an allowed name, since a proxy may rewrite {@code Host}.
 */
public final class HostCheck {
  private static final Pattern LOCAL_OR_NUMERIC =
      Pattern.compile("(localhost|\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+])(:\\d+)?");
  private static final Pattern ORIGIN = Pattern.compile("https?://(.+)");

  private final List<String> allowed;

  /** Creates a check that also accepts these names, each with or without a port. */
  public HostCheck(List<String> allowed) {
    this.allowed = allowed.stream().map(HostCheck::lower).toList();
  }

  /**
   * Checks the headers of a request.
   *
   * @throws Refusal if one of them is foreign
   */
  public void check(@Nullable String hostHeader, @Nullable String originHeader) {
    String host = hostHeader == null ? "" : lower(hostHeader);
    if (!LOCAL_OR_NUMERIC.matcher(host).matches()
        && allowed.stream().noneMatch(name -> withoutPort(name).equals(withoutPort(host)))) {
      throw new Refusal(403, "This host name is not allowed. Add it to the setting console-hosts.");
    }
    if (originHeader != null) {
      Matcher origin = ORIGIN.matcher(lower(originHeader));
      if (!origin.matches()
          || !(origin.group(1).equals(host) || allowed.contains(origin.group(1)))) {
        throw new Refusal(
            403,
            "Cross-origin requests are refused. Behind a proxy, add the host and port of the"
                + " browser's address bar to the setting console-hosts.");
      }
    }
  }

  private static String withoutPort(String host) {
    return host.replaceFirst(":\\d+$", "");
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
