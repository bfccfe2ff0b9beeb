package io.miniredis.server.cluster.sentinel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.Case;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * What CLIENT sets and reports for one connection to the Sentinel port. Libraries send the same
 * handshake here as to the data port. Its options hold without further work: there is no key to
 * invalidate, and no client of this port is evicted.
 */
final class SentinelClient {
  /** Limits the text that a client may store, since no memory budget covers it. */
  private static final int MAX_TEXT_LENGTH = 256;

  private static final List<String> TRACKING_FLAGS = List.of("bcast", "optin", "optout", "noloop");

  private final ReplyWriter out;
  private String name = "";
  private String library = "";
  private String libraryVersion = "";
  private boolean noEvict;
  private List<String> tracking = List.of(); // the flags of CLIENT TRACKINGINFO; empty while off
  private List<String> prefixes = List.of();
  private long redirect = -1;

  SentinelClient(ReplyWriter out) {
    this.out = out;
  }

  void setName(String next) {
    name = checked("Client names", next);
  }

  void getName() {
    if (name.isEmpty()) {
      out.nil();
    } else {
      out.bulk(name);
    }
  }

  void setInfo(String attribute, String value) {
    switch (Case.upper(attribute)) {
      case "LIB-NAME" -> library = checked("lib-name", value);
      case "LIB-VER" -> libraryVersion = checked("lib-ver", value);
      default ->
          throw CommandError.of(
              "ERR Unrecognized option '" + SentinelCommand.echo(attribute) + "'");
    }
  }

  private static String checked(String what, String text) {
    if (!text.matches("[!-~]*")) {
      throw CommandError.of(
          "ERR " + what + " cannot contain spaces, newlines or special characters.");
    }
    requireShort(what, text.length());
    return text;
  }

  private static void requireShort(String what, int length) {
    if (length > MAX_TEXT_LENGTH) {
      throw CommandError.of(
          "ERR " + what + " cannot exceed " + MAX_TEXT_LENGTH + " characters on the Sentinel port");
    }
  }

  void noEvict(String word) {
    noEvict = choose(word, "ON", "OFF");
  }

  private static boolean choose(String word, String yes, String no) {
    if (!word.equalsIgnoreCase(yes) && !word.equalsIgnoreCase(no)) {
      throw CommandError.SYNTAX;
    }
    return word.equalsIgnoreCase(yes);
  }

  /** Runs CLIENT TRACKING with the words after its name. */
  void track(List<String> words) {
    boolean isOn = choose(words.get(0), "ON", "OFF");
    List<String> flags = new ArrayList<>(List.of("on"));
    List<String> nextPrefixes = new ArrayList<>();
    long target = 0;
    for (int i = 1; i < words.size(); i++) {
      String option = words.get(i).toLowerCase(Locale.ROOT);
      boolean hasValue = i + 1 < words.size();
      if (TRACKING_FLAGS.contains(option)) {
        flags.add(option);
      } else if (option.equals("prefix") && hasValue) {
        nextPrefixes.add(words.get(++i));
      } else if (option.equals("redirect") && hasValue && words.get(i + 1).matches("\\d{1,18}")) {
        target = Long.parseLong(words.get(++i));
      } else {
        throw CommandError.SYNTAX;
      }
    }
    requireShort("Prefixes", String.join(" ", nextPrefixes).length());
    tracking = isOn ? flags.stream().distinct().toList() : List.of();
    prefixes = isOn ? nextPrefixes : List.of();
    redirect = isOn ? target : -1;
  }

  void caching(String word) {
    String mode = choose(word, "YES", "NO") ? "optin" : "optout";
    if (!tracking.contains(mode)) {
      throw CommandError.of(
          "ERR CLIENT CACHING "
              + Case.upper(word)
              + " needs CLIENT TRACKING ON "
              + Case.upper(mode));
    }
  }

  void getRedirect() {
    out.integer(redirect);
  }

  void trackingInfo() {
    List<String> flags = tracking.isEmpty() ? List.of("off") : tracking;
    out.map(3);
    out.bulk("flags");
    out.set(flags.size());
    flags.forEach(out::bulk);
    out.bulk("redirect");
    out.integer(redirect);
    out.bulk("prefixes");
    out.array(prefixes.size());
    prefixes.forEach(out::bulk);
  }

  /** Replies to CLIENT INFO, with the fields that a connection to this port has. */
  void info(
      long id,
      SentinelSession.Transport connection,
      long ageSeconds,
      SentinelSubscriptions subscriptions) {
    String flags =
        (subscriptions.count() > 0 ? "P" : "")
            + (tracking.isEmpty() ? "" : "t")
            + (tracking.contains("bcast") ? "B" : "")
            + (noEvict ? "e" : "");
    byte[] line =
        String.format(
                Locale.ROOT,
                "id=%d addr=%s laddr=%s name=%s age=%d idle=0 flags=%s db=0 sub=%d psub=%d ssub=0"
                    + " multi=-1 cmd=client|info user=default redir=%d resp=%d lib-name=%s"
                    + " lib-ver=%s\n",
                id,
                connection.remoteAddress(),
                connection.localAddress(),
                name,
                ageSeconds,
                flags.isEmpty() ? "N" : flags,
                subscriptions.count() - subscriptions.patterns(),
                subscriptions.patterns(),
                redirect,
                out.protocol(),
                library,
                libraryVersion)
            .getBytes(UTF_8);
    out.verbatim("txt", line, 0, line.length);
  }
}
