package io.miniredis.it.conformance;

import static java.util.Objects.requireNonNull;

import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.persistence.GroupSnapshot;
import io.miniredis.server.persistence.digest.DataDigest;
import io.miniredis.server.persistence.digest.DigestSnapshot;
import io.miniredis.server.wiring.Server;
import io.miniredis.server.wiring.StartOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;

/**
 * A master with a stopped clock, and a replica that replays its log a year later by its own clock.
 * The master removes expired keys and elements only when a command accesses them.
 */
final class ReplayedServer implements TestServer {
  /** Timers and clients that leave may write between the two digests of a comparison. */
  private static final int COMPARISONS = 3;

  private final Server master = start(StartOptions.forTests());
  private final Server replica =
      start(StartOptions.forTests().set("replicaof", "127.0.0.1", "" + master.port()));
  private final RawConnection admin = new RawConnection(master.port());

  ReplayedServer() throws IOException {
    admin.call("DEBUG", "SET-ACTIVE-EXPIRE", "0");
    awaitReplica();
    master.adjustableClock().stop();
    replica.adjustableClock().move(Duration.ofDays(365).toNanos());
  }

  private static Server start(StartOptions options) {
    return Server.start(
        options
            .set("enable-debug-command", "yes")
            .set("repl-diskless-sync-delay", "0")
            .copyForEmbedding());
  }

  @Override
  public int port() {
    return master.port();
  }

  void advance(Duration time) {
    master.adjustableClock().move(time.toNanos());
  }

  /** The keys among the words of a command, each once; none if the command is malformed. */
  List<String> keys(List<String> words) throws IOException {
    return admin.keys(words);
  }

  /** The digest of the master's data, as CLUSTER VERIFY computes it. */
  DataDigest digest() throws IOException {
    return digest(master);
  }

  /** The types in which the replica's data differs, once it has replayed the whole log. */
  List<String> differences() throws IOException {
    List<String> types = List.of();
    for (int i = 0; i < COMPARISONS && (i == 0 || !types.isEmpty()); i++) {
      awaitReplica();
      types = digest(master).differences(digest(replica));
    }
    return types;
  }

  /** WAIT covers the writes of its own connection, so a message goes through the log first. */
  private void awaitReplica() throws IOException {
    admin.callAll(List.of(List.of("PUBLISH", "sync", ""), List.of("WAIT", "1", "0")));
  }

  private static DataDigest digest(Server server) throws IOException {
    ServerParts parts = server.parts();
    try (DigestSnapshot snapshot =
        GroupSnapshot.beginDigest(parts.engine(), parts.scripting(), parts.persistence())) {
      return requireNonNull(snapshot, "another snapshot is running").compute();
    }
  }

  /** A replica that cannot replay a command asks for all data again, which hides a difference. */
  boolean hasSynchronizedOnce() throws IOException {
    return admin.call("INFO", "stats").reply().string().contains("sync_full:1\r\n");
  }

  @Override
  public void close() {
    try (master;
        replica) {
      admin.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
