package io.miniredis.server.command.generic;

import io.miniredis.server.outbound.RemoteServer;
import io.miniredis.server.outbound.RespConnection;
import io.miniredis.server.outbound.RespConnectionCache;
import io.miniredis.server.tls.TlsException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One transfer of keys to another server. It is created under the locks of the keys, and runs
 * without locks on a thread that may block.
 *
 * @param replace whether existing keys of the other server are replaced
 * @param asking whether the other server may still be importing their slot
 * @param keys the keys to send, by argument index
 * @param before the outcome of the previous transfer of the same command
 */
record KeyMigration(
    RespConnectionCache connections,
    RemoteServer target,
    long database,
    long timeoutMillis,
    boolean replace,
    boolean asking,
    List<DumpedKey> keys,
    @Nullable Outcome before) {
  private static final Logger LOG = LoggerFactory.getLogger(KeyMigration.class);
  private static final String CONNECTING = "connecting to the client";
  private static final byte[] RESTORE = RespConnection.ascii("RESTORE");
  private static final byte[] RESTORE_ASKING = RespConnection.ascii("RESTORE-ASKING");
  private static final byte[] REPLACE = RespConnection.ascii("REPLACE");
  private static final byte[] DEL = RespConnection.ascii("DEL");
  private static final byte[] SELECT = RespConnection.ascii("SELECT");

  /**
   * A key to transfer.
   *
   * @param payload the serialized value; null if the key was deleted here and must be deleted there
   */
  record DumpedKey(int arg, byte[] key, long ttl, long expiry, byte @Nullable [] payload) {
    private static final long GONE = 0;

    /** Checksum of value and expiry, to detect a change during the transfer. */
    long checksum() {
      if (payload == null) {
        return GONE;
      }
      long crc = 0;
      for (int i = payload.length - Long.BYTES; i < payload.length; i++) {
        crc = crc << 8 | payload[i] & 0xff;
      }
      return (crc * 31 + payload.length) * 31 + expiry;
    }
  }

  /**
   * The result of a transfer.
   *
   * @param taken the transferred keys: argument index and checksum
   * @param error the first reply that was an error, or null
   * @param broken the connection error, or null
   * @param rounds how many transfers there were
   */
  record Outcome(
      Map<Integer, Long> taken, @Nullable String error, @Nullable String broken, int rounds) {}

  /** The size of the serialized values. */
  long bytes() {
    return keys.stream().map(DumpedKey::payload).mapToLong(p -> p == null ? 0 : p.length).sum();
  }

  /**
   * Sends everything and reads the replies.
   *
   * @param address of the target; null if its lookup has failed
   */
  Outcome run(@Nullable InetAddress address) {
    Map<Integer, Long> taken = new TreeMap<>(before == null ? Map.of() : before.taken());
    int rounds = before == null ? 1 : before.rounds() + 1;
    String error = before == null ? null : before.error();
    if (address == null) {
      return new Outcome(taken, error, CONNECTING, rounds);
    }
    String doing = "writing to target instance";
    RespConnection connection = null;
    try {
      connection = connections.open(target, address, timeoutMillis);
      send(connection);
      doing = "reading to target instance";
      String refused = readRefusal(connection);
      error = error == null ? refused : error;
      for (DumpedKey item : keys) {
        String reply = connection.readLine();
        if (refused == null && !reply.startsWith("-")) {
          took(item, taken);
        } else if (error == null) {
          error = reply;
        }
      }
      if (refused == null) {
        connections.release(target, connection);
        connection = null;
      }
      return new Outcome(taken, error, null, rounds);
    } catch (TlsException e) {
      LOG.warn("MIGRATE cannot use TLS: {}", e.getMessage());
      return new Outcome(taken, error, CONNECTING + ": " + e.getMessage(), rounds);
    } catch (IOException | IllegalArgumentException e) {
      if (connection != null && connection.mayBeStale() && !(e instanceof SocketTimeoutException)) {
        return run(address); // retry over a new connection
      }
      return new Outcome(taken, error, doing, rounds);
    } finally {
      if (connection != null) {
        connection.close();
      }
    }
  }

  private void send(RespConnection connection) throws IOException {
    if (!target.auth().isEmpty()) {
      connection.write(target.auth().stream().map(ByteBuffer::array).toArray(byte[][]::new));
    }
    connection.write(SELECT, RespConnection.ascii(Long.toString(database)));
    for (DumpedKey item : keys) {
      connection.write(command(item));
    }
    connection.flush();
  }

  /** The error that AUTH or SELECT was answered with, or null. */
  private @Nullable String readRefusal(RespConnection connection) throws IOException {
    String refused = null;
    for (int i = target.auth().isEmpty() ? 1 : 0; i < 2; i++) {
      String reply = connection.readLine();
      refused = refused == null && reply.startsWith("-") ? reply : refused;
    }
    return refused;
  }

  private static void took(DumpedKey item, Map<Integer, Long> taken) {
    if (item.payload() == null) {
      taken.remove(item.arg());
    } else {
      taken.put(item.arg(), item.checksum());
    }
  }

  private byte[][] command(DumpedKey item) {
    if (item.payload() == null) {
      return new byte[][] {DEL, item.key()};
    }
    List<byte[]> words = new ArrayList<>(List.of(asking ? RESTORE_ASKING : RESTORE, item.key()));
    words.add(RespConnection.ascii(Long.toString(item.ttl())));
    words.add(item.payload());
    if (replace || before != null) {
      words.add(REPLACE);
    }
    return words.toArray(byte[][]::new);
  }
}
