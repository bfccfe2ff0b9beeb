package io.miniredis.server.cluster.sentinel;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.spec.CommandError;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands of the Sentinel port, from which the check of arity, HELP and COMMAND are derived.
 * The name of a subcommand is that of its container and its own, as in {@code CLIENT_NO_EVICT}.
 */
enum SentinelCommand {
  ACL(-2),
  ACL_WHOAMI(ACL, 2, ""),
  ACL_HELP(ACL, 2, ""),
  AUTH(-2),
  CLIENT(-2),
  CLIENT_CACHING(CLIENT, 3, "(YES|NO)"),
  CLIENT_GETNAME(CLIENT, 2, ""),
  CLIENT_GETREDIR(CLIENT, 2, ""),
  CLIENT_ID(CLIENT, 2, ""),
  CLIENT_INFO(CLIENT, 2, ""),
  CLIENT_NO_EVICT(CLIENT, 3, "(ON|OFF)"),
  CLIENT_SETINFO(CLIENT, 4, "(LIB-NAME|LIB-VER) <value>"),
  CLIENT_SETNAME(CLIENT, 3, "<name>"),
  CLIENT_TRACKING(CLIENT, -3, "(ON|OFF) [<option> ...]"),
  CLIENT_TRACKINGINFO(CLIENT, 2, ""),
  CLIENT_HELP(CLIENT, 2, ""),
  COMMAND(-1),
  COMMAND_COUNT(COMMAND, 2, ""),
  COMMAND_INFO(COMMAND, -2, "[<command-name> ...]"),
  COMMAND_LIST(COMMAND, 2, ""),
  COMMAND_HELP(COMMAND, 2, ""),
  HELLO(-1),
  INFO(-1),
  PING(-1),
  PSUBSCRIBE(-2),
  PUNSUBSCRIBE(-1),
  QUIT(-1),
  ROLE(1),
  SENTINEL(-2),
  SENTINEL_CKQUORUM(SENTINEL, 3, "<master-name>"),
  SENTINEL_FAILOVER(SENTINEL, 3, "<master-name>"),
  SENTINEL_GET_MASTER_ADDR_BY_NAME(SENTINEL, 3, "<master-name>"),
  SENTINEL_MASTER(SENTINEL, 3, "<master-name>"),
  SENTINEL_MASTERS(SENTINEL, 2, ""),
  SENTINEL_MYID(SENTINEL, 2, ""),
  SENTINEL_PENDING_SCRIPTS(SENTINEL, 2, ""),
  SENTINEL_REPLICAS(SENTINEL, 3, "<master-name>"),
  SENTINEL_SENTINELS(SENTINEL, 3, "<master-name>"),
  SENTINEL_SLAVES(SENTINEL, 3, "<master-name>"),
  SENTINEL_HELP(SENTINEL, 2, ""),
  SUBSCRIBE(-2),
  UNSUBSCRIBE(-1);

  private static final int MAX_ECHO_LENGTH = 64;

  private final @Nullable SentinelCommand container;
  private final int arity;
  private final String usage;
  private final String word;

  SentinelCommand(int arity) {
    this(null, arity, "");
  }

  /**
   * @param arity the number of words, including the names; negative for a minimum
   */
  SentinelCommand(@Nullable SentinelCommand container, int arity, String usage) {
    this.container = container;
    this.arity = arity;
    this.usage = usage;
    word = name().substring(container == null ? 0 : container.word.length() + 1).replace('_', '-');
  }

  /**
   * Returns the command or subcommand that a client's words name.
   *
   * @throws CommandError if there is none, or the number of words is wrong
   */
  static SentinelCommand of(List<String> words) {
    SentinelCommand command = find(null, words.get(0));
    if (command == null) {
      throw CommandError.of(
          "ERR unknown command '"
              + echo(words.get(0))
              + "': this is the Sentinel port of a replication group, which has no data");
    }
    if (words.size() > 1 && !within(command).isEmpty()) {
      command = command.subcommand(words.get(1));
    }
    if (command.arity < 0 ? words.size() < -command.arity : words.size() != command.arity) {
      throw command.wrongArity();
    }
    return command;
  }

  private SentinelCommand subcommand(String name) {
    SentinelCommand found = find(this, name);
    if (found == null) {
      String reason = this == SENTINEL ? ": a replication group elects its own master" : "";
      throw CommandError.of(
          "ERR unknown subcommand '" + echo(name) + "'" + reason + ". Try " + word + " HELP.");
    }
    return found;
  }

  private static @Nullable SentinelCommand find(@Nullable SentinelCommand container, String name) {
    return within(container).stream()
        .filter(each -> each.word.equalsIgnoreCase(name))
        .findFirst()
        .orElse(null);
  }

  /** Returns the subcommands of a container, or for null the commands that are no subcommands. */
  private static List<SentinelCommand> within(@Nullable SentinelCommand container) {
    return Stream.of(values()).filter(each -> each.container == container).toList();
  }

  /** Shortens and sanitizes a client's word for an error message. */
  static String echo(String word) {
    return word.substring(0, Math.min(word.length(), MAX_ECHO_LENGTH)).replaceAll("[^ -~]", "?");
  }

  /** Returns the name as replies have it, such as {@code client|no-evict}. */
  String fullName() {
    return (container == null ? word : container.word + "|" + word).toLowerCase(Locale.ROOT);
  }

  CommandError wrongArity() {
    return CommandError.of("ERR wrong number of arguments for '" + fullName() + "' command");
  }

  boolean needsAuthentication() {
    return this != AUTH && this != HELLO && this != QUIT;
  }

  /** Whether a RESP2 client may send this command while it has subscriptions. */
  boolean isAllowedToSubscribers() {
    return this == PING || this == QUIT || word.endsWith("SUBSCRIBE");
  }

  /** Replies to this HELP subcommand with the subcommands of its container. */
  void help(ReplyWriter out) {
    List<SentinelCommand> all = within(container);
    out.array(all.size() + 1L);
    out.simple("On the Sentinel port of a replication group, the subcommands are:");
    all.forEach(each -> out.simple((each.word + " " + each.usage).trim()));
  }

  /** Replies to COMMAND COUNT. */
  static void count(ReplyWriter out) {
    out.integer(within(null).size());
  }

  /** Replies to COMMAND LIST. */
  static void list(ReplyWriter out) {
    out.array(values().length);
    Stream.of(values()).map(SentinelCommand::fullName).forEach(out::bulk);
  }

  /** Replies to COMMAND INFO with the named commands, or with all if there are no names. */
  static void info(ReplyWriter out, List<String> names) {
    if (names.isEmpty()) {
      describeAll(out, within(null));
      return;
    }
    List<String> distinct = names.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
    if (distinct.stream().distinct().count() < distinct.size()) {
      // This bounds the reply, which no memory budget covers.
      throw CommandError.of("ERR A command is named twice");
    }
    out.array(distinct.size());
    for (String name : distinct) {
      Stream.of(values())
          .filter(each -> each.fullName().equals(name))
          .findFirst()
          .ifPresentOrElse(each -> each.describe(out), out::nil);
    }
  }

  private static void describeAll(ReplyWriter out, List<SentinelCommand> commands) {
    out.array(commands.size());
    commands.forEach(each -> each.describe(out));
  }

  private void describe(ReplyWriter out) {
    out.array(10);
    out.bulk(fullName());
    out.integer(arity);
    if (needsAuthentication()) {
      out.set(0);
    } else {
      out.set(1);
      out.simple("no_auth");
    }
    out.integer(0); // first key
    out.integer(0); // last key
    out.integer(0); // step between keys
    out.set(0); // ACL categories
    out.set(0); // tips
    out.set(0); // key specifications
    List<SentinelCommand> subcommands = within(this);
    if (subcommands.isEmpty()) {
      out.set(0);
    } else {
      describeAll(out, subcommands);
    }
  }
}
