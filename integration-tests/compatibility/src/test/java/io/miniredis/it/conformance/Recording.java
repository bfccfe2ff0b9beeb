package io.miniredis.it.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What Redis replied and published in one case. It repeats the commands, so a case that has changed
 * since is noticed without a Redis.
 *
 * <pre>
 * case: GET asks for a string
 *   conf: list-max-listpack-size 4
 *   RPUSH k a
 *     => :1                       in both protocols
 *   GET nope
 *     =>2 nil
 *     =>3 null
 *   event: "__keyspace@0__:k" "rpush"
 * </pre>
 *
 * @param script the settings and steps, as {@link Case#script} gives them
 * @param replies for each protocol, the {@linkplain Outcome#text text} of each step
 * @param events the keyspace notifications, in order
 */
record Recording(
    String name, List<String> script, Map<Integer, List<String>> replies, List<String> events) {
  private static final String CASE = "case: ";
  private static final String REPLY = "    =>";
  private static final String EVENT = "  event: ";
  private static final String SETTING = "conf: ";
  private static final String PROTOCOL = "  resp: ";
  private static final int LONGEST_REPLY = 4000;
  private static final int MOST_EVENTS = 60;
  private static final int KEPT_CHARACTERS = 200;

  /** Shortens a long reply to its beginning, its length and its digest. */
  static String abbreviated(String reply) {
    return reply.length() <= LONGEST_REPLY
        ? reply
        : reply.substring(0, KEPT_CHARACTERS) + rest(reply.length() + " characters", reply);
  }

  /** Shortens a long list of events to its beginning, its length and its digest. */
  static List<String> abbreviated(List<String> events) {
    if (events.size() <= MOST_EVENTS) {
      return events;
    }
    List<String> out = new ArrayList<>(events.subList(0, MOST_EVENTS / 2));
    out.add(rest(events.size() + " events", String.join("\n", events)));
    return out;
  }

  private static String rest(String size, String whole) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(whole.getBytes(UTF_8));
      return "... (" + size + ", SHA-256 " + HexFormat.of().formatHex(digest, 0, 12) + ")";
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Whether this was recorded from the case as it is now. */
  boolean isOf(Case test) {
    return script.equals(test.script()) && replies.keySet().equals(test.protocols());
  }

  /** Describes the first difference from a live run of the same case. */
  Optional<String> difference(Case test, Recording live) {
    for (int protocol : test.protocols()) {
      for (int i = 0; i < test.steps().size(); i++) {
        Step step = test.steps().get(i);
        String recorded = replies.get(protocol).get(i);
        String now = live.replies.get(protocol).get(i);
        if (!Outcome.matches(step, now, recorded)) {
          return Optional.of(describe(step.text() + " in RESP" + protocol, recorded, now));
        }
      }
    }
    return abbreviated(events).equals(abbreviated(live.events))
        ? Optional.empty()
        : Optional.of(describe("the events", "" + events, "" + live.events));
  }

  private static String describe(String subject, String recorded, String live) {
    return "  %s%n    recorded: %s%n    live    : %s"
        .formatted(subject, abbreviated(recorded), abbreviated(live));
  }

  /** Returns the lines of this recording in its file. */
  List<String> lines() {
    List<String> out = new ArrayList<>(List.of(CASE + name));
    if (replies.size() == 1) {
      out.add(PROTOCOL + replies.keySet().iterator().next());
    }
    int step = 0;
    for (String line : script) {
      out.add("  " + line);
      if (!line.startsWith(SETTING)) {
        addReplies(step++, out);
      }
    }
    abbreviated(events).forEach(event -> out.add(EVENT + event));
    return out;
  }

  private void addReplies(int step, List<String> out) {
    Map<String, String> texts = new TreeMap<>();
    replies.forEach((protocol, all) -> texts.put("" + protocol, abbreviated(all.get(step))));
    if (texts.values().stream().distinct().count() == 1) {
      String common = texts.values().iterator().next();
      texts.clear();
      texts.put("", common);
    }
    texts.values().removeIf(String::isEmpty);
    texts.forEach((protocol, text) -> out.add(REPLY + protocol + " " + text));
  }

  /** Parses the lines of a file. */
  static List<Recording> parse(List<String> lines) {
    List<Recording> out = new ArrayList<>();
    for (String line : lines) {
      if (line.startsWith(CASE)) {
        out.add(empty(line.substring(CASE.length())));
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        out.getLast().add(line);
      }
    }
    return out;
  }

  private static Recording empty(String name) {
    Map<Integer, List<String>> replies = new TreeMap<>();
    replies.put(2, new ArrayList<>());
    replies.put(3, new ArrayList<>());
    return new Recording(name, new ArrayList<>(), replies, new ArrayList<>());
  }

  private void add(String line) {
    if (line.startsWith(EVENT)) {
      events.add(line.substring(EVENT.length()));
    } else if (line.startsWith(PROTOCOL)) {
      replies.keySet().retainAll(List.of(Integer.parseInt(line.substring(PROTOCOL.length()))));
    } else if (line.startsWith(REPLY)) {
      String[] protocolAndText = line.substring(REPLY.length()).split(" ", 2);
      replies.forEach((protocol, texts) -> {
        if (protocolAndText[0].isEmpty() || protocolAndText[0].equals("" + protocol)) {
          texts.set(texts.size() - 1, protocolAndText[1]);
        }
      });
    } else {
      script.add(line.strip());
      if (!line.strip().startsWith(SETTING)) {
        replies.values().forEach(texts -> texts.add(""));
      }
    }
  }
}
