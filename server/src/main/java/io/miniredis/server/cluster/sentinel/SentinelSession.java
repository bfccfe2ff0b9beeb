package io.miniredis.server.cluster.sentinel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.protocol.CommandDecoder;
import io.miniredis.protocol.ProtocolException;
import io.miniredis.protocol.ReplyWriter;
import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.cluster.control.Futures;
import io.miniredis.server.cluster.sentinel.Sentinel.Node;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.Case;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the commands of one client of the Sentinel port, on the thread of its connection. They never
 * reach the engine, so this port gives no access to data.
 *
 * <p>A query for the master waits during an election. A node without a majority closes the
 * connection at every command, because some clients try the next Sentinel only if the handshake
 * fails. Only PING and INFO get an error first, because redis-py and redis-rb give up on an error
 * reply.
 */
public final class SentinelSession {
  /**
   * Once the buffered replies exceed this size, they are sent before the next command of a pipeline
   * runs.
   */
  public static final int MAX_UNSENT_BYTES = 4 * 1024;

  private static final int MAX_INPUT_BYTES = 32 * 1024;
  private static final int MAX_ARGUMENTS = 128;
  private static final CommandError NO_AUTH = CommandError.of("NOAUTH Authentication required.");
  private static final CommandError WRONG_PASSWORD =
      CommandError.of("WRONGPASS invalid username-password pair or user is disabled.");
  private static final CommandError NO_PASSWORD =
      CommandError.of(
          "ERR AUTH <password> called without any password configured for the default user. The Sentinel port has no sentinel-password");
  private static final CommandError NO_SUCH_MASTER =
      CommandError.of("ERR No such master with that name");

  /** The connection of a client. */
  public interface Transport {
    /** Runs a task on the connection's thread. Any thread may call it. */
    void execute(Runnable task);

    /** Admits the client to run commands. Returns false if {@code maxclients} is reached. */
    boolean admit();

    /** Returns the client's address, as {@code ip:port}. */
    String remoteAddress();

    /** Returns the address to which the client has connected, as {@code ip:port}. */
    String localAddress();

    /** Sends bytes, and then closes the connection if {@code last} is true. */
    void send(byte[] bytes, boolean last);
  }

  private final Sentinel sentinel;
  private final Transport connection;
  private final long id;
  private final String password;
  private final CommandDecoder decoder = new CommandDecoder();
  private final ReplyWriter out = new ReplyWriter();
  private final SentinelReplies replies;
  private final SentinelSubscriptions subscriptions;
  private final SentinelClient client = new SentinelClient(out);
  private final long openedMillis;
  private byte[] input = {};
  // The name and the arguments of the current command.
  private List<String> words = List.of();
  private volatile boolean waitsForElection;
  private volatile boolean waitsForFailover;
  private volatile boolean isSubscriber;
  private boolean authenticated;
  private boolean inputEnded;
  private boolean closing;

  SentinelSession(Sentinel sentinel, Transport connection, long id) {
    this.sentinel = sentinel;
    this.connection = connection;
    this.id = id;
    openedMillis = sentinel.uptimeMillis();
    password = sentinel.config().get(Settings.SENTINEL_PASSWORD);
    replies = new SentinelReplies(sentinel, out);
    subscriptions = new SentinelSubscriptions(sentinel, out);
    decoder.limits(MAX_ARGUMENTS, MAX_INPUT_BYTES, true);
  }

  /** Handles bytes from the client, and answers the commands that are complete. */
  public void receive(byte[] bytes) {
    if (closing) {
      return;
    }
    sentinel.info().inputBytes.addAndGet(bytes.length);
    input = Arrays.copyOf(input, input.length + bytes.length);
    System.arraycopy(bytes, 0, input, input.length - bytes.length, bytes.length);
    runInput();
  }

  /** Handles the client's half-close: the connection closes once its commands are answered. */
  public void endInput() {
    inputEnded = true;
    runInput();
  }

  /** Whether a command waits for an election or a failover. Any thread may call it. */
  boolean waits() {
    return waitsForElection || waitsForFailover;
  }

  /** Whether the client has subscriptions. Any thread may call it. */
  boolean isSubscriber() {
    return isSubscriber;
  }

  /** Ends this session, after its connection has closed. */
  public void close() {
    closing = true;
    sentinel.closed(this);
  }

  /**
   * Called when the leader or a replica has changed: publishes the events, and reruns a command
   * that was waiting for the election. Any thread may call it.
   */
  void stateChanged() {
    connection.execute(() -> {
      subscriptions.publishChanges();
      if (waitsForElection) {
        waitsForElection = false;
        run();
      }
      // A node that is cut off from the leader may not learn of the next failover. Disconnect
      // the client, so that it subscribes to +switch-master on another node.
      closing |= sentinel.isDown();
      runInput();
    });
  }

  private void runInput() {
    int at = 0;
    try {
      while (!closing && !waits() && at < input.length && decoder.decode(input, at, input.length)) {
        at = decoder.end();
        runDecoded();
        if (out.size() > MAX_UNSENT_BYTES && !closing) {
          flush();
        }
      }
    } catch (ProtocolException e) {
      fail("ERR " + e.getMessage());
    }
    decoder.reset();
    input = Arrays.copyOfRange(input, at, input.length);
    if (input.length > MAX_INPUT_BYTES && !closing) {
      fail("ERR Protocol error: too much input for a Sentinel");
    }
    closing |= inputEnded && !waits();
    flush();
  }

  private void runDecoded() {
    if (decoder.argc() == 0) {
      return;
    }
    byte[] buffer = decoder.buffer();
    if (CommandDecoder.isCrossProtocol(buffer, decoder.offset(0), decoder.length(0))) {
      // This looks like HTTP. Disconnect, so that a web page cannot make a browser start a
      // failover.
      closing = true;
      return;
    }
    words = new ArrayList<>();
    for (int i = 0; i < decoder.argc(); i++) {
      words.add(new String(buffer, decoder.offset(i), decoder.length(i), UTF_8));
    }
    sentinel.info().commands.incrementAndGet();
    run();
  }

  private void run() {
    if (sentinel.isDown()) {
      if (keyword(0).equals("PING") || keyword(0).equals("INFO")) {
        error(sentinel.refusal());
      }
      closing = true;
      return;
    }
    try {
      SentinelCommand command = SentinelCommand.of(words);
      if (command.needsAuthentication()) {
        requireAuthentication();
      }
      if (isListening() && !command.isAllowedToSubscribers()) {
        throw CommandError.of(
            "ERR Can't execute '"
                + command.fullName()
                + "': only (P)SUBSCRIBE / (P)UNSUBSCRIBE / PING / QUIT are allowed in this context");
      }
      execute(command);
    } catch (CommandError e) {
      error(e.line());
    }
  }

  private void execute(SentinelCommand command) {
    switch (command) {
      case ACL, CLIENT, SENTINEL -> throw command.wrongArity();
      case ACL_HELP, CLIENT_HELP, COMMAND_HELP, SENTINEL_HELP -> command.help(out);
      case ACL_WHOAMI -> out.bulk("default");
      case AUTH -> auth();
      case CLIENT_CACHING -> confirm(() -> client.caching(words.get(2)));
      case CLIENT_GETNAME -> client.getName();
      case CLIENT_GETREDIR -> client.getRedirect();
      case CLIENT_ID -> out.integer(id);
      case CLIENT_INFO -> client.info(id, connection, ageSeconds(), subscriptions);
      case CLIENT_NO_EVICT -> confirm(() -> client.noEvict(words.get(2)));
      case CLIENT_SETINFO -> confirm(() -> client.setInfo(words.get(2), words.get(3)));
      case CLIENT_SETNAME -> confirm(() -> client.setName(words.get(2)));
      case CLIENT_TRACKING -> confirm(() -> client.track(wordsFrom(2)));
      case CLIENT_TRACKINGINFO -> client.trackingInfo();
      case COMMAND -> SentinelCommand.info(out, List.of());
      case COMMAND_COUNT -> SentinelCommand.count(out);
      case COMMAND_INFO -> SentinelCommand.info(out, wordsFrom(2));
      case COMMAND_LIST -> SentinelCommand.list(out);
      case HELLO -> hello();
      case INFO -> replies.info(wordsFrom(1));
      case PING -> ping();
      case QUIT -> {
        out.simple(SharedReplies.OK);
        closing = true;
      }
      case ROLE -> replies.role();
      case SENTINEL_CKQUORUM -> withNamedMaster(master -> replies.quorum());
      case SENTINEL_FAILOVER -> withNamedMaster(this::failover);
      case SENTINEL_GET_MASTER_ADDR_BY_NAME -> masterAddress();
      case SENTINEL_MASTER -> withNamedMaster(replies::master);
      case SENTINEL_MASTERS -> withMaster(replies::masters);
      case SENTINEL_MYID -> out.bulk(sentinel.self().id());
      case SENTINEL_PENDING_SCRIPTS -> out.array(0);
      case SENTINEL_REPLICAS, SENTINEL_SLAVES -> withNamedMaster(replies::replicas);
      case SENTINEL_SENTINELS -> withNamedMaster(master -> replies.sentinels());
      case SUBSCRIBE, PSUBSCRIBE ->
          subscriptions.subscribe(command == SentinelCommand.PSUBSCRIBE, wordsFrom(1));
      case UNSUBSCRIBE, PUNSUBSCRIBE ->
          subscriptions.unsubscribe(command == SentinelCommand.PUNSUBSCRIBE, wordsFrom(1));
    }
    isSubscriber = subscriptions.count() > 0;
  }

  private void confirm(Runnable change) {
    change.run();
    out.simple(SharedReplies.OK);
  }

  private long ageSeconds() {
    return TimeUnit.MILLISECONDS.toSeconds(sentinel.uptimeMillis() - openedMillis);
  }

  private void masterAddress() {
    if (namesTheGroup()) {
      withMaster(replies::address);
    } else {
      out.nilArray();
    }
  }

  private boolean namesTheGroup() {
    return words.get(2).equals(sentinel.masterName());
  }

  private void withNamedMaster(Consumer<Node> reply) {
    if (!namesTheGroup()) {
      throw NO_SUCH_MASTER;
    }
    withMaster(reply);
  }

  private void withMaster(Consumer<Node> reply) {
    Node master = sentinel.master();
    if (master == null) {
      waitsForElection = true;
    } else {
      subscriptions.learned(master);
      reply.accept(master);
    }
  }

  /** Runs SENTINEL FAILOVER, and replies once the handover has finished. */
  private void failover(Node master) {
    waitsForFailover = true;
    var unused =
        sentinel
            .failover(master, authenticated)
            .whenCompleteAsync((done, failure) -> failoverEnded(failure), connection::execute);
  }

  private void failoverEnded(@Nullable Throwable failure) {
    if (failure == null) {
      out.simple(SharedReplies.OK);
    } else if (Futures.causeOf(failure) instanceof CommandError refusal) {
      error(refusal.line());
    } else {
      error("ERR The master is unreachable");
    }
    waitsForFailover = false;
    runInput();
  }

  private void auth() {
    if (words.size() > 3) {
      throw CommandError.SYNTAX;
    }
    if (words.size() == 2 && password.isEmpty()) {
      throw NO_PASSWORD;
    }
    authenticate(words.size() == 2 ? "default" : words.get(1), words.get(words.size() - 1));
    out.simple(SharedReplies.OK);
  }

  /**
   * Checks a client's password. If none is configured, any is accepted, as in Redis, but the client
   * does not count as authenticated.
   */
  private void authenticate(String user, String attempt) {
    boolean proved = MessageDigest.isEqual(attempt.getBytes(UTF_8), password.getBytes(UTF_8));
    if (!user.equals("default") || !(proved || password.isEmpty())) {
      throw WRONG_PASSWORD;
    }
    authenticated = !password.isEmpty();
    requireAuthentication();
  }

  private void requireAuthentication() {
    if (!authenticated && !password.isEmpty()) {
      throw NO_AUTH;
    }
    if (!connection.admit()) {
      closing = true;
      throw CommandError.of("ERR max number of clients reached");
    }
  }

  private void hello() {
    String version = words.size() == 1 ? Integer.toString(out.protocol()) : words.get(1);
    if (!version.equals("2") && !version.equals("3")) {
      throw CommandError.of("NOPROTO unsupported protocol version");
    }
    String name = null;
    int at = 2;
    while (at < words.size()) {
      if (keyword(at).equals("AUTH") && at + 2 < words.size()) {
        authenticate(words.get(at + 1), words.get(at + 2));
        at += 3;
      } else if (keyword(at).equals("SETNAME") && at + 1 < words.size()) {
        name = words.get(at + 1);
        at += 2;
      } else {
        throw CommandError.SYNTAX;
      }
    }
    requireAuthentication();
    if (name != null) {
      client.setName(name);
    }
    out.protocol(Integer.parseInt(version));
    replies.hello(id);
  }

  private void ping() {
    if (words.size() > 2) {
      throw SentinelCommand.PING.wrongArity();
    }
    if (isListening()) {
      out.array(2);
      out.bulk("pong");
      out.bulk(words.size() == 1 ? "" : words.get(1));
    } else if (words.size() == 1) {
      out.simple(SharedReplies.PONG);
    } else {
      out.bulk(words.get(1));
    }
  }

  /** Whether the client could not tell an ordinary reply from an event. */
  private boolean isListening() {
    return isSubscriber && out.protocol() == 2;
  }

  private List<String> wordsFrom(int index) {
    return words.subList(index, words.size());
  }

  private String keyword(int index) {
    return Case.upper(words.get(index));
  }

  private void error(String line) {
    sentinel.info().errors.incrementAndGet();
    out.error(line);
  }

  private void fail(String line) {
    error(line);
    closing = true;
  }

  private void flush() {
    if (out.size() > 0 || closing) {
      byte[] bytes = out.toBytes();
      out.trim();
      sentinel.info().outputBytes.addAndGet(bytes.length);
      connection.send(bytes, closing);
    }
  }
}
