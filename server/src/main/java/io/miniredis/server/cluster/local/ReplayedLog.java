package io.miniredis.server.cluster.local;

import io.miniredis.server.cluster.spi.ClusterProvider;
import io.miniredis.server.cluster.spi.CommittedEntry;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.spi.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A read-only log that replays the files of a stopped member as if all its entries were committed.
 * A node that starts with it gets that member's data, and never has a leader or a peer.
 */
public final class ReplayedLog implements GroupLog {
  private final ClusterProvider files;
  private final Path directory;

  private ReplayedLog(ClusterProvider files, Path directory) {
    this.files = files;
    this.directory = directory;
  }

  /**
   * Returns a provider for a node that replays this directory.
   *
   * @param files the provider that has written the directory
   */
  public static ClusterProvider provider(ClusterProvider files, Path directory) {
    return (config, self, members, tasks) ->
        new ClusterProvider.Services(
            new ReplayedLog(files, directory),
            new LocalNetwork().open(config, self, members, tasks).bus());
  }

  @Override
  public void start(StateMachine machine) throws IOException {
    files.readLog(
        directory,
        new CommittedEntry.History() {
          @Override
          public void snapshot(SeekableByteChannel snapshot) throws IOException {
            machine.restore(snapshot);
          }

          @Override
          public void entry(ByteBuffer data) throws IOException {
            machine.apply(new ReplayedEntry(data));
          }
        });
  }

  private record ReplayedEntry(ByteBuffer data) implements CommittedEntry {
    @Override
    public void saveSnapshot(SnapshotSource source) {
      source.close();
    }

    @Override
    public void readHistory(History reader) throws IOException {
      throw new IOException("an entry of the log could not be applied");
    }
  }

  @Override
  public void propose(long term, byte[] entry, Runnable failed) {
    failed.run();
  }

  @Override
  public void confirmLeadership(long term, Consumer<Boolean> result) {
    result.accept(false);
  }

  @Override
  public CompletableFuture<Void> transferLeadership(NodeAddress member) {
    return CompletableFuture.failedFuture(new IOException("the log is read-only"));
  }

  @Override
  public CompletableFuture<Void> changeMembers(List<NodeAddress> members) {
    return CompletableFuture.failedFuture(new IOException("the log is read-only"));
  }

  @Override
  public Map<String, Long> statistics() {
    return Map.of();
  }

  @Override
  public void close() {}
}
