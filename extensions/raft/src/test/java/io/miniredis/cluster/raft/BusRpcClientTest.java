package io.miniredis.cluster.raft;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.miniredis.cluster.bus.BusService;
import io.miniredis.cluster.bus.TcpBus;
import io.miniredis.cluster.storage.DiskProbe;
import io.miniredis.cluster.storage.MemberFile;
import io.miniredis.cluster.storage.MemberIdentity;
import io.miniredis.cluster.storage.RaftLogStorage;
import io.miniredis.cluster.storage.RaftSnapshotStorage;
import io.miniredis.cluster.storage.WatchedDisk;
import io.miniredis.cluster.testing.Addresses;
import io.miniredis.cluster.testing.VolatileDisk;
import io.miniredis.server.cluster.spi.NodeAddress;
import io.miniredis.server.config.Config;
import io.miniredis.server.persistence.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node sends requests to itself, and gets each back as the response. */
class BusRpcClientTest {
  private static final int ELECTION_MILLIS = 60_000;

  private final NodeAddress self = Addresses.next();
  private final BusRpcClient client = new BusRpcClient();
  private TcpBus bus;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    bus = new TcpBus(new Config(), self);
    bus.start(CompletableFuture::completedFuture);
    var identity = new MemberIdentity(self, "group", List.of(self), new LogId());
    var file =
        new MemberFile(new VolatileDisk(), directory.resolve("member"), identity, error -> {});
    var disk = new WatchedDisk(Disk.real(), directory, System::nanoTime);
    var log = new RaftLogStorage(new VolatileDisk(), directory, file, error -> {});
    var snapshots = new RaftSnapshotStorage(disk, directory, error -> {});
    var probe = new DiskProbe(disk, directory, log, snapshots, Runnable::run);
    client.init(new MemberOptions(bus, disk, file, log, snapshots, probe, ELECTION_MILLIS));
  }

  @AfterEach
  void stop() {
    bus.close();
  }

  @Test
  void aSlowResponseIsAcceptedWithinTheElectionTimeout() throws Exception {
    Executor late = CompletableFuture.delayedExecutor(250, MILLISECONDS);
    bus.serve(BusService.RAFT, request -> CompletableFuture.supplyAsync(() -> request, late));
    Message request =
        GetFileRequest.newBuilder()
            .setReaderId(1)
            .setFilename("f")
            .setCount(1)
            .setOffset(0)
            .build();

    assertThat(send(request)).isEqualTo(request);
  }

  @Test
  void heartbeatsHaveAConnectionOfTheirOwn() throws Exception {
    bus.serve(BusService.HEARTBEAT, CompletableFuture::completedFuture);
    var request =
        AppendEntriesRequest.newBuilder().setGroupId("group").setServerId("a").setPeerId("b");
    request.setTerm(1).setPrevLogTerm(1).setPrevLogIndex(1).setCommittedIndex(1);

    assertThat(send(request.build())).isEqualTo(request.build());
    assertThat(send(request.setData(ByteString.EMPTY).build()))
        .isInstanceOf(Exception.class)
        .asString()
        .contains("the node is starting");
  }

  /** Returns the response or the error. The library's own timeout is a millisecond. */
  private Object send(Message request) throws Exception {
    CompletableFuture<Object> outcome = new CompletableFuture<>();
    InvokeCallback callback =
        new InvokeCallback() {
          @Override
          public void complete(Object response, Throwable error) {
            outcome.complete(error == null ? response : error);
          }

          @Override
          public Executor executor() {
            return Runnable::run;
          }
        };
    client.invokeAsync(Peers.peer(self).getEndpoint(), request, new InvokeContext(), callback, 1);
    return outcome.get();
  }
}
