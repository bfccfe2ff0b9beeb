package io.miniredis.server.cluster.group;

import static java.nio.file.StandardOpenOption.APPEND;

import io.miniredis.server.cluster.rpc.WireReader;
import io.miniredis.server.cluster.rpc.WireWriter;
import io.miniredis.server.command.shared.ServerParts;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Loads data into a single server as a member of a replication group does, without a log. */
public final class RaftSnapshots {
  private RaftSnapshots() {}

  /**
   * Installs an RDB file as if it were a leader's snapshot, after appending a log position and an
   * empty script list to it.
   */
  public static void install(ServerParts server, Path rdb) throws IOException {
    Files.write(rdb, new WireWriter().number(1).number(1).number(0).number(0).toBytes(), APPEND);
    ReplicatedData data = dataOf(server);
    try (FileChannel in = FileChannel.open(rdb)) {
      data.reload(() -> data.snapshot(in));
    }
  }

  /** Loads an RDB file as if it had been replicated through the log. */
  public static void applyDataset(ServerParts server, Path rdb) throws IOException {
    try (FileChannel in = FileChannel.open(rdb)) {
      keyspaceOf(server).load(in);
    }
  }

  static ReplicatedData dataOf(ServerParts server) {
    return new ReplicatedData(keyspaceOf(server), new NoState(), server.engine().config());
  }

  private static ReplicatedKeyspace keyspaceOf(ServerParts server) {
    return new ReplicatedKeyspace(server.engine(), server.persistence(), server.scripting());
  }

  private static final class NoState implements ReplicatedState {
    @Override
    public void apply(WireReader state) {}

    @Override
    public void restore(WireReader state) {}

    @Override
    public int featureVersion() {
      return 1;
    }

    @Override
    public int firstFeatureVersion() {
      return 1;
    }

    @Override
    public void clear() {}

    @Override
    public Consumer<WireWriter> capture() {
      return writer -> {};
    }
  }
}
