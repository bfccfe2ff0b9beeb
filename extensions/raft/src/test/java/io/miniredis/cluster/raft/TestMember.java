package io.miniredis.cluster.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miniredis.cluster.bus.TcpBus;
import io.miniredis.cluster.testing.Addresses;
import io.miniredis.cluster.testing.VolatileDisk;
import io.miniredis.server.cluster.spi.AppliedLog;
import io.miniredis.server.cluster.spi.CommittedEntry;
import io.miniredis.server.cluster.spi.CommittedEntry.SnapshotSource;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.cluster.spi.StateMachine;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.engine.clock.BackgroundTasks;
import io.miniredis.server.engine.clock.Scheduler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A Raft member whose state is a list of words. Applying a word that begins with "snapshot" saves a
 * snapshot, and applying "history" reads the log.
 */
final class TestMember implements StateMachine {
  final NodeAddress address = Addresses.next();
  final Config config = new Config();
  final VolatileDisk disk = new VolatileDisk();
  final CopyOnWriteArrayList<String> words = new CopyOnWriteArrayList<>();
  final Path files;
  volatile List<String> history;
  volatile List<NodeAddress> members;
  volatile long leaderTerm;
  volatile boolean mayLead = true;
  volatile boolean hasLedWithoutPermission;

  volatile CompletableFuture<Void> mayRestore = CompletableFuture.completedFuture(null);
  volatile CompletableFuture<Void> mayFollow = CompletableFuture.completedFuture(null);
  volatile CompletableFuture<Void> mayApply = CompletableFuture.completedFuture(null);
  volatile boolean couldDeferRestore;
  volatile boolean isSaving;
  volatile String failure;
  long stopMillis = 60_000;
  BackgroundTasks tasks;
  TcpBus bus;
  RaftGroupLog log;

  TestMember(Path parent) throws IOException {
    Path directory = Files.createTempDirectory(parent, "member");
    files = directory.resolve("raft");
    config.put(Settings.DIR, directory);
    config.put(Settings.CLUSTER_ELECTION_TIMEOUT, 400);
  }

  void start(List<TestMember> group) throws IOException {
    words.clear();
    bus = new TcpBus(config, address);
    tasks = new BackgroundTasks(Scheduler.system());
    log = new RaftGroupLog(config, disk, bus, address, addresses(group), tasks);
    bus.start(CompletableFuture::completedFuture);
    log.start(this);
  }

  static List<NodeAddress> addresses(List<TestMember> group) {
    return group.stream().map(member -> member.address).toList();
  }

  void stop() {
    mayRestore.complete(null);
    mayFollow.complete(null);
    mayApply.complete(null);
    if (log != null) {
      log.close();
      bus.close();
      tasks.close(stopMillis);
    }
    leaderLost();
  }

  long statistic(String name) {
    return log.statistics().getOrDefault("cluster_raft_" + name, 0L);
  }

  boolean confirms(long term) {
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    log.confirmLeadership(term, result::complete);
    return result.join();
  }

  @Override
  public void apply(CommittedEntry entry) throws IOException {
    mayApply.join();
    String word = text(entry.data());
    if (words.contains(word)) {
      return; // a retry
    }
    if (word.equals("history")) {
      history = readHistory(entry);
    }
    words.add(word);
    if (word.startsWith("snapshot")) {
      entry.saveSnapshot(new Image(String.join(" ", words)));
    } else if (word.equals("endless snapshot")) {
      entry.saveSnapshot(new EndlessImage());
    }
  }

  private final class EndlessImage implements SnapshotSource {
    @Override
    public void writeTo(WritableByteChannel out) throws IOException {
      isSaving = true;
      while (true) {
        out.write(ByteBuffer.allocate(0));
      }
    }

    @Override
    public void close() {
      isSaving = false;
    }
  }

  private record Image(String text) implements SnapshotSource {
    @Override
    public void writeTo(WritableByteChannel out) throws IOException {
      Channels.newOutputStream(out).write(text.getBytes(UTF_8));
    }

    @Override
    public void close() {}
  }

  static List<String> readHistory(AppliedLog applied) throws IOException {
    Set<String> read = new LinkedHashSet<>();
    applied.readHistory(
        new CommittedEntry.History() {
          @Override
          public void snapshot(SeekableByteChannel snapshot) throws IOException {
            read.addAll(parse(snapshot));
          }

          @Override
          public void entry(ByteBuffer data) {
            read.add(text(data));
          }
        });
    return List.copyOf(read);
  }

  private static String text(ByteBuffer data) {
    return new String(data.array(), data.arrayOffset() + data.position(), data.remaining(), UTF_8);
  }

  private static List<String> parse(SeekableByteChannel snapshot) throws IOException {
    return List.of(new String(Channels.newInputStream(snapshot).readAllBytes(), UTF_8).split(" "));
  }

  @Override
  public void restore(SeekableByteChannel snapshot) throws IOException {
    mayRestore.join();
    words.clear();
    words.addAll(parse(snapshot));
  }

  @Override
  public boolean deferRestore() {
    couldDeferRestore = true;
    return false;
  }

  @Override
  public void leads(long term) {
    leaderTerm = term;
    if (!mayLead) {
      hasLedWithoutPermission = true;
    }
  }

  @Override
  public boolean mayLead() {
    return mayLead;
  }

  @Override
  public void follows(NodeAddress node, long term) {
    mayFollow.join();
  }

  @Override
  public void leaderLost() {
    leaderTerm = 0;
  }

  @Override
  public void membersChanged(List<NodeAddress> committed) {
    members = committed;
  }

  @Override
  public void failed(String reason) {
    leaderLost();
    failure = reason;
  }
}
