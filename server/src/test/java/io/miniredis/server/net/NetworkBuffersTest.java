package io.miniredis.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.AdaptiveByteBufAllocator;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NetworkBuffersTest {
  private static final int MIB = 1 << 20;
  private static final int PIECE = 16 * 1024;

  private final AdaptiveByteBufAllocator pool = new AdaptiveByteBufAllocator();
  private final List<ByteBuf> backlog = new ArrayList<>();

  @Test
  void aBacklogDoesNotStayInThePool() {
    var buffers = new NetworkBuffers(pool, 16 * MIB, () -> (long) backlog.size() * PIECE);

    allocate(buffers, 12 * MIB);

    assertThat(pool.usedDirectMemory()).isLessThan(3 * MIB);
    assertThat(buffers.maxUnread()).isGreaterThan(11 * MIB);
    backlog.forEach(ByteBuf::release);
  }

  @Test
  void aLargePoolLowersTheLimitOfUnreadOutput() {
    var buffers = new NetworkBuffers(pool, 16 * MIB, () -> 0);
    assertThat(buffers.maxUnread()).isEqualTo(12 * MIB);

    allocate(buffers, 8 * MIB);

    assertThat(buffers.maxUnread()).isBetween(4L * MIB, 6L * MIB);
    backlog.forEach(ByteBuf::release);
  }

  private void allocate(NetworkBuffers buffers, int bytes) {
    while (backlog.size() < bytes / PIECE) {
      backlog.add(buffers.directBuffer(PIECE, PIECE));
    }
  }
}
