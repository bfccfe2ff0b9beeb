package io.miniredis.server.engine.memory;

import static io.miniredis.server.engine.memory.InputBufferLimiter.Decision.GRANTED;
import static io.miniredis.server.engine.memory.InputBufferLimiter.Decision.REFUSED;
import static io.miniredis.server.engine.memory.InputBufferLimiter.Decision.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.engine.LocalEngine;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A server of 16 MiB, of which 12 are for data. Each command asks for a buffer of 1 MiB. */
class InputBufferLimiterTest {
  private static final int MB = 1 << 20;
  private static final int FIRST_READ = 64 * 1024;

  private final LocalEngine local = LocalEngine.withManualTicker(HeapLimits.ofEmbedded(16 * MB));
  private final MemoryBudget budget = local.engine.memory();
  private final InputBufferLimiter limiter =
      local.engine.newDispatcher().state().memory().inputBuffers();
  private long heldByOthers;

  private final class Command implements InputQueue.Reader {
    final InputQueue.Ticket ticket = budget.inputQueue().open(this);
    boolean woken;
    boolean checked;

    InputBufferLimiter.Decision ask() {
      return limiter.admit(ticket, MB, FIRST_READ);
    }

    @Override
    public void wake() {
      woken = true;
    }

    @Override
    public void checkProgress() {
      checked = true;
    }
  }

  @BeforeEach
  void countOthers() {
    budget.includeWorking(() -> heldByOthers);
  }

  @AfterEach
  void close() {
    local.close();
  }

  private void leaveRoom(long bytes) {
    heldByOthers += budget.room(MemoryPurpose.WORKING) - bytes;
  }

  private void pass(long millis) {
    local.advance(Duration.ofMillis(millis));
  }

  private void fillCache() {
    LocalEngine.Client client = local.client();
    client.send("CONFIG SET maxmemory 12mb maxmemory-policy allkeys-lru");
    for (int i = 0; i < 130; i++) {
      assertThat(client.send("SETRANGE " + i + " 100000 x")).isEqualTo(":100001");
    }
  }

  @Test
  void aLaterCommandDoesNotOvertakeOneThatWaits() {
    Command first = new Command();
    Command second = new Command();
    leaveRoom(0);
    assertThat(first.ask()).isEqualTo(WAIT);

    heldByOthers = 0;
    assertThat(second.ask()).isEqualTo(WAIT);
    assertThat(limiter.admitsBacklog(MB)).isFalse();
    assertThat(first.ask()).isEqualTo(GRANTED);
    assertThat(second.woken).isTrue();
    assertThat(second.ask()).isEqualTo(GRANTED);
  }

  @Test
  void aCommandThatLeavesPassesItsTurnOn() {
    Command first = new Command();
    Command second = new Command();
    leaveRoom(0);
    first.ask();
    second.ask();

    heldByOthers = 0;
    first.ticket.close();

    assertThat(second.woken).isTrue();
    assertThat(second.ask()).isEqualTo(GRANTED);
    assertThat(budget.inputQueue().waitingBytes()).isZero();
  }

  @Test
  void withRoomForOneCommandTheNextWaitsUntilThatHasRun() {
    Command first = new Command();
    Command second = new Command();
    leaveRoom(3 * MB);
    assertThat(first.ask()).isEqualTo(GRANTED);
    assertThat(second.ask()).isEqualTo(WAIT);

    first.ticket.close();

    assertThat(second.ask()).isEqualTo(GRANTED);
  }

  @Test
  void noCommandWaitsForMoreThanThreeSeconds() {
    Command first = new Command();
    Command second = new Command();
    leaveRoom(0);
    first.ask();
    second.ask();

    pass(2999);
    assertThat(second.ask()).isEqualTo(WAIT);
    pass(1);
    assertThat(second.ask()).isEqualTo(REFUSED);
    assertThat(first.ask()).isEqualTo(REFUSED);
  }

  @Test
  void atItsDeadlineACommandSettlesForTheRoomToBeRead() {
    Command command = new Command();
    leaveRoom(MB);
    assertThat(command.ask()).isEqualTo(WAIT);

    pass(3000);

    assertThat(command.ask()).isEqualTo(GRANTED);
  }

  @Test
  void aCommandDoesNotWaitForRoomThatNobodyHolds() {
    long data = budget.room(MemoryPurpose.WORKING) - MB / 2;
    budget.include(() -> data);

    assertThat(new Command().ask()).isEqualTo(REFUSED);
  }

  @Test
  void aSnapshotThatHoldsWritesSuspendsTheLimit() {
    Command command = new Command();
    leaveRoom(0);
    command.ask();

    pass(60_000);
    assertThat(local.engine.snapshotLimiter().withoutWrites(command::ask)).isEqualTo(WAIT);
    assertThat(command.ask()).isEqualTo(REFUSED);
  }

  @Test
  void sendersAreCheckedOnlyWhenAnotherCommandLacksMemory() {
    Command sender = new Command();
    sender.ask();
    new Command().ask();
    assertThat(sender.checked).isFalse();

    pass(1000);
    leaveRoom(0);
    new Command().ask();
    assertThat(sender.checked).isTrue();
  }

  @Test
  void aCacheEvictsForInput() {
    fillCache();
    leaveRoom(0);

    assertThat(new Command().ask()).isEqualTo(GRANTED);
  }

  @Test
  void aCacheKeepsThreeQuartersWhateverOthersHold() {
    fillCache();
    leaveRoom(-3 * MB);
    Command command = new Command();

    for (int millis = 0; command.ask() == WAIT; millis += 100) {
      assertThat(millis).isLessThan(3000);
      pass(100);
    }

    assertThat(budget.stored()).isBetween(9L * MB - 200_000, 9L * MB);
  }

  @Test
  void commandsForWhichThereIsNoRoomToWaitAreRefusedAtOnce() {
    leaveRoom(MB / 2);
    int waiting = 0;

    while (new Command().ask() == WAIT) {
      heldByOthers += FIRST_READ;
      assertThat(++waiting).isLessThan(100);
    }

    assertThat(waiting).isGreaterThan(1);
    assertThat(budget.room(MemoryPurpose.WORKING))
        .as("no client is evicted")
        .isGreaterThanOrEqualTo(-FIRST_READ);
  }
}
