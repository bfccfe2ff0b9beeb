package io.miniredis.client.internal.connection;

import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisURI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The addresses that a client was given. The first URI has the settings for all other nodes. */
public final class Seeds {
  private static final Pattern HOSTS = Pattern.compile("(rediss?://(?:[^/?]*@)?)([^/?@]+)([^@]*)");
  private static final Pattern NAMED_HOST =
      Pattern.compile(
          "(redis(?:s|\\+ssl|\\+tls)?://(?:[^/?#@]*@)?)([\\w.-]+)((?::\\d{1,5})?(?:[/?#].*)?)");
  private static final Pattern HOST =
      Pattern.compile("[^:@]+|\\[[^@]+]|\\p{XDigit}*:\\p{XDigit}*:[\\p{XDigit}:.]*(%.+)?");

  /**
   * Detects an unencoded /, ? or # in a password. Part of the password would be parsed as the host,
   * and appear in error messages.
   */
  private static final Pattern MISPLACED_AT_SIGN =
      Pattern.compile(
          "redis(?![-+]socket)[^:]*://[^/?#]*[/?#](?![^@]*\\b(?:clientName|libraryName|sentinelMasterId)=)[^@]*@");

  private final RedisURI first;
  private final Map<Node, RedisURI> uris = new LinkedHashMap<>();
  private final @Nullable Supplier<RedisURI> login;

  public Seeds(List<RedisURI> given) {
    this(given, null);
  }

  /**
   * Collects the addresses of the given URIs, of which there must be at least one. A Sentinel URI
   * must be the only one.
   *
   * @param login supplies the current credentials for servers other than Sentinels, as a URI
   */
  public Seeds(List<RedisURI> given, @Nullable Supplier<RedisURI> login) {
    this.login = login;
    if (given.isEmpty()) {
      throw new IllegalArgumentException("at least one address is needed");
    }
    first = given.get(0);
    if (given.size() > 1 && given.stream().anyMatch(uri -> !uri.getSentinels().isEmpty())) {
      throw new IllegalArgumentException(
          "a Sentinel URI must be the only URI, but there are " + given.size());
    }
    for (RedisURI uri : first.getSentinels().isEmpty() ? given : first.getSentinels()) {
      uris.put(Node.of(uri), uri);
    }
    Stream.concat(Stream.of(first), uris.values().stream()).forEach(Seeds::normalizeTimeout);
  }

  /** Zero means no limit, but Lettuce would end a handshake at once. A huge value overflows. */
  private static void normalizeTimeout(RedisURI uri) {
    Duration given = uri.getTimeout();
    uri.setTimeout(Duration.ofNanos(given.isZero() ? Request.FOREVER : Request.nanos(given)));
  }

  /**
   * Returns one URI for each host of {@code redis://a:6379,b:6379}.
   *
   * @throws IllegalArgumentException that shows no part of the text, since any may be a password
   */
  public static List<RedisURI> parse(String uri) {
    if (MISPLACED_AT_SIGN.matcher(uri).lookingAt()) {
      throw invalid("it has an @ after the host");
    }
    List<RedisURI> nodes;
    try {
      nodes = split(uri).map(Seeds::create).toList();
    } catch (RuntimeException e) { // its message and its cause quote the text
      throw invalid(
          e.getCause() instanceof URISyntaxException syntax
              ? syntax.getReason()
              : "its scheme, host, port, database or a parameter is wrong");
    }
    // Lettuce takes what it cannot parse, such as user:password without a host, as the host.
    if (nodes.stream()
        .flatMap(node -> Stream.concat(Stream.of(node), node.getSentinels().stream()))
        .map(RedisURI::getHost)
        .anyMatch(host -> host != null && !HOST.matcher(host).matches())) {
      throw invalid("its host or port is wrong");
    }
    return nodes;
  }

  /**
   * Sets the host apart from the rest. {@link java.net.URI} rejects a name such as {@code
   * my_redis}, and Lettuce then misreads the port and the password.
   */
  private static RedisURI create(String uri) {
    Matcher parts = NAMED_HOST.matcher(uri);
    if (!parts.matches()) {
      return RedisURI.create(uri);
    }
    RedisURI node = RedisURI.create(parts.group(1) + "localhost" + parts.group(3));
    node.setHost(parts.group(2));
    return node;
  }

  private static Stream<String> split(String uri) {
    Matcher parts = HOSTS.matcher(uri);
    return parts.matches()
        ? Stream.of(parts.group(2).split(","))
            .map(host -> parts.group(1) + host.strip() + parts.group(3))
        : Stream.of(uri);
  }

  private static IllegalArgumentException invalid(String reason) {
    return new IllegalArgumentException(
        "invalid Redis URI: "
            + reason
            + ". The form is redis://user:password@host:port/database, with special characters in"
            + " the password percent-encoded, such as %2F for /");
  }

  Set<Node> nodes() {
    return uris.keySet();
  }

  /** The name of the master if the seeds are Sentinels, else null. */
  @Nullable String masterName() {
    return first.getSentinels().isEmpty() ? null : first.getSentinelMasterId();
  }

  Duration timeout() {
    return first.getTimeout();
  }

  /** Returns the URI of a seed as it was given. */
  RedisURI seedUri(Node seed) {
    return uris.getOrDefault(seed, first);
  }

  /** Returns the URI for sending commands to a server, as opposed to a Sentinel. */
  RedisURI dataUri(Node node) {
    if (masterName() == null && uris.containsKey(node)) {
      return seedUri(node);
    }
    RedisURI.Builder uri =
        RedisURI.Builder.redis(node.host(), node.port())
            .withSsl(first)
            .withAuthentication(first)
            .withDatabase(first.getDatabase())
            .withTimeout(first.getTimeout());
    if (first.getClientName() != null) {
      uri.withClientName(first.getClientName());
    }
    return uri.build();
  }

  /** Returns a URI with the current credentials for connecting to {@code uri}. May block. */
  RedisURI loginFor(RedisURI uri) {
    if (login == null || (masterName() != null && uris.containsKey(Node.of(uri)))) {
      return uri;
    }
    try {
      return login.get();
    } catch (RuntimeException e) {
      throw new RedisConnectionException("cannot get the credentials", e);
    }
  }
}
