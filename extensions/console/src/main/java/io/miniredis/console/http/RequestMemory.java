package io.miniredis.console.http;

import io.miniredis.server.console.ConsoleMemory;
import io.miniredis.server.engine.clock.Ticker;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The heap of one request, in the server's memory account. For the thread of the request.
 *
 * <p>A request without room waits for a moment, and is then refused. One that holds much is refused
 * at once, since the others may be waiting for its memory.
 */
public final class RequestMemory implements AutoCloseable {
  /** The buffers of HTTP and TLS, and the queue of the connection to the server. */
  private static final long FIXED_BYTES = 128 << 10;

  private static final long STEP_BYTES = 32 << 10;
  private static final long MAX_BYTES_WHILE_WAITING = 256 << 10;
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /** The memory of one buffer of the request. */
  public final class Share {
    private long bytes;

    private Share() {}

    /**
     * Sets its size, before the buffer grows.
     *
     * @throws Refusal if the heap has no room
     */
    public void resize(long newBytes) {
      cover(used - bytes + newBytes);
      used += newBytes - bytes;
      bytes = newBytes;
    }
  }

  private final ConsoleMemory account;
  private final Ticker ticker;
  private long used;
  private long reserved;

  public RequestMemory(ConsoleMemory account, Ticker ticker) {
    this.account = account;
    this.ticker = ticker;
  }

  public Share newShare() {
    return new Share();
  }

  /** The heap that an array or a string of this length takes. */
  public long sizeOf(int length) {
    return account.sizeOf(length);
  }

  private void cover(long bytes) {
    long wanted = FIXED_BYTES + bytes + STEP_BYTES;
    if (FIXED_BYTES + bytes > reserved) {
      reserve(wanted - reserved);
      reserved = wanted;
    } else if (reserved - wanted > STEP_BYTES) {
      account.release(reserved - wanted);
      reserved = wanted;
    }
  }

  private void reserve(long bytes) {
    long start = ticker.nanos();
    while (!account.tryReserve(bytes)) {
      if (reserved > MAX_BYTES_WHILE_WAITING
          || ticker.nanos() - start > MAX_WAIT_NANOS
          || Thread.currentThread().isInterrupted()) {
        throw new Refusal(
            503,
            "The server has not enough free memory for this request. Try again, or raise "
                + account.setting()
                + ".");
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  @Override
  public void close() {
    account.release(reserved);
    reserved = 0;
  }
}
