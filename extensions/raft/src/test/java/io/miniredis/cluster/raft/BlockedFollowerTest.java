package io.miniredis.cluster.raft;

import static io.miniredis.testkit.Await.patiently;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.miniredis.cluster.bus.BusService;
import io.miniredis.cluster.bus.TcpBus;
import io.miniredis.cluster.storage.MemberFile;
import io.miniredis.cluster.storage.MemberIdentity;
import io.miniredis.cluster.storage.RaftLogStorage;
import io.miniredis.cluster.testing.Addresses;
import io.miniredis.server.cluster.spi.GroupLog;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.table.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real follower whose state machine is blocked. The test plays the other two members. */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BlockedFollowerTest {
  private static final int RING_BUFFER_SLOTS = new RaftOptions().getDisruptorBufferSize();
  private static final int TERM = 3;

  private final NodeAddress leader = Addresses.next();
  private final NodeAddress candidate = Addresses.next();
  private TestMember follower;
  private long lastIndex;

  @BeforeEach
  void startFollower(@TempDir Path directory) throws IOException {
    follower = new TestMember(directory);
    follower.config.put(Settings.CLUSTER_ELECTION_TIMEOUT, 600_000);
    RaftLogStorage.create(follower.disk, Files.createDirectories(follower.files.resolve("log")));
    List<NodeAddress> members = List.of(follower.address, leader, candidate);
    var identity = new MemberIdentity(follower.address, "g", members, new LogId());
    new MemberFile(follower.disk, follower.files.resolve("member"), identity, error -> {})
        .setTerm(TERM);
    follower.start(List.of(follower));
  }

  @AfterEach
  void stopFollower() {
    follower.stop();
  }

  @Test
  @Tag("slow")
  void itVotesAfterMoreCommitsThanTheLibraryCanQueueAndAppliesThemLater() {
    follower.mayApply = new CompletableFuture<>();
    append(RING_BUFFER_SLOTS + 100, "word", 0);
    append(1, "last", 0);
    for (long index = 1; index <= lastIndex; index++) {
      assertThat(heartbeat(lastIndex, index)).isTrue();
    }

    assertThat(grantsVote()).isTrue();

    follower.mayApply.complete(null);
    patiently(
        "it has applied all",
        () -> {
          send(request(lastIndex, lastIndex).setTerm(TERM + 1).build());
          return follower.words.contains("last");
        });
  }

  @Test
  @Tag("slow")
  void itLimitsItsEntriesWhileAChangeOfTheLeaderWaits() {
    follower.mayFollow = new CompletableFuture<>();
    String large = "x".repeat(GroupLog.MAX_ENTRY_BYTES);

    assertThatThrownBy(
            () -> {
              while (follower.log.heapBytes() < 40 << 20) {
                append(1, large, lastIndex);
              }
            })
        .hasMessageContaining("must apply earlier entries first");
    assertThat(heartbeat(lastIndex, lastIndex)).isTrue();

    follower.mayFollow.complete(null);
    patiently("the heap is free", () -> follower.log.heapBytes() == 0);
    append(1, "next", lastIndex);
  }

  @Test
  void itRefusesASnapshotWhileCommittedEntriesWaitBehindAChangeOfTheLeader() {
    follower.mayFollow = new CompletableFuture<>();
    append(1, "word", 1);

    assertThatThrownBy(() -> offerSnapshot().join()).hasMessageContaining("its old snapshot");
  }

  @Test
  void itAcceptsASnapshotAlthoughTheLeaderHasCommittedFarBeyondItsLog() throws IOException {
    append(1, "word", 1_000_000);
    assertThat(heartbeat(999_999, 1_000_000)).isFalse();
    assertThat(heartbeat(0, 1_000_000)).isTrue();

    assertAcceptsSnapshot();
  }

  @Test
  @Tag("slow")
  void itAcceptsASnapshotAlthoughItHasIgnoredTheLastCommits() throws IOException {
    follower.mayApply = new CompletableFuture<>();
    append(2 * QueuedCommits.LIMIT, "word", 0);
    for (long index = 1; index <= lastIndex; index++) {
      heartbeat(lastIndex, index);
    }
    follower.mayApply.complete(null);

    assertAcceptsSnapshot();
  }

  private void assertAcceptsSnapshot() throws IOException {
    try (TcpBus leaderBus = new TcpBus(follower.config, leader)) {
      AtomicBoolean downloads = new AtomicBoolean();
      leaderBus.serve(
          BusService.RAFT,
          bytes -> {
            if (bytes.length > 0 && RaftCodec.decode(bytes) instanceof GetFileRequest) {
              downloads.set(true);
            }
            return new CompletableFuture<>();
          });
      leaderBus.start(CompletableFuture::completedFuture);

      patiently(
          "it asks for the snapshot's files",
          () -> {
            var unused = offerSnapshot();
            return downloads.get();
          });
    }
  }

  private void append(int count, String word, long committedIndex) {
    EntryMeta entry =
        EntryMeta.newBuilder()
            .setTerm(TERM)
            .setType(EntryType.ENTRY_TYPE_DATA)
            .setDataLen(word.length())
            .build();
    AppendEntriesRequest request =
        request(lastIndex, committedIndex)
            .addAllEntries(Collections.nCopies(count, entry))
            .setData(ByteString.copyFrom(word.repeat(count), UTF_8))
            .build();
    assertThat(((AppendEntriesResponse) send(request).join()).getSuccess()).isTrue();
    lastIndex += count;
  }

  private boolean heartbeat(long previousIndex, long committedIndex) {
    Message response = send(request(previousIndex, committedIndex).build()).join();
    return ((AppendEntriesResponse) response).getSuccess();
  }

  private AppendEntriesRequest.Builder request(long previousIndex, long committedIndex) {
    return AppendEntriesRequest.newBuilder()
        .setGroupId("g")
        .setServerId(Peers.peer(leader).toString())
        .setPeerId(Peers.peer(follower.address).toString())
        .setTerm(TERM)
        .setPrevLogIndex(previousIndex)
        .setPrevLogTerm(previousIndex == 0 ? 0 : TERM)
        .setCommittedIndex(committedIndex);
  }

  private CompletableFuture<Message> offerSnapshot() {
    return send(
        InstallSnapshotRequest.newBuilder()
            .setGroupId("g")
            .setServerId(Peers.peer(leader).toString())
            .setPeerId(Peers.peer(follower.address).toString())
            .setTerm(TERM)
            .setMeta(
                SnapshotMeta.newBuilder().setLastIncludedIndex(999_999).setLastIncludedTerm(TERM))
            .setUri("remote://" + Peers.peer(leader).getEndpoint() + "/1")
            .build());
  }

  private boolean grantsVote() {
    RequestVoteRequest request =
        RequestVoteRequest.newBuilder()
            .setGroupId("g")
            .setServerId(Peers.peer(candidate).toString())
            .setPeerId(Peers.peer(follower.address).toString())
            .setPreVote(false)
            .setTerm(TERM + 1)
            .setLastLogTerm(TERM)
            .setLastLogIndex(lastIndex)
            .build();
    return ((RequestVoteResponse) send(request).join()).getGranted();
  }

  private CompletableFuture<Message> send(Message request) {
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    follower.bus.send(
        follower.address, BusService.RAFT, RaftCodec.encode(request), 60_000, response);
    return response.thenApply(RaftCodec::decode);
  }
}
