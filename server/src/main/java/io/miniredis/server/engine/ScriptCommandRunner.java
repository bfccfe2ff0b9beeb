package io.miniredis.server.engine;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.acl.Denial;
import io.miniredis.server.engine.client.CommandListener;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.memory.MemoryBudget;
import io.miniredis.server.engine.memory.MemoryPurpose;
import io.miniredis.server.engine.memory.MemoryReservation;
import io.miniredis.server.engine.memory.UnitMemory;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.stats.ErrorStats;
import io.miniredis.server.value.HeapSize;
import io.miniredis.server.value.PinnedValue;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Collects the arguments of a script's commands, and runs them. Used by one event loop. */
final class ScriptCommandRunner implements ScriptCommands {
  private static final int KEPT = 64 * 1024;

  private final CommandTable commands;
  private final EventLoopState loop;
  private final CommandChecks checks;
  private final CommandRunner runner;
  private final MemoryBudget budget;
  private final MemoryReservation largeBuffer;
  private final ErrorStats errors;
  private final CommandListener commandListener;
  private final VersionGate version;
  private final Call call;
  private final ReplyWriter reply;
  private CommandTable.@Nullable Row found;
  private byte[] bytes = new byte[256];
  private int[] offsets = new int[8];
  private int[] lengths = new int[8];
  private int size;
  private int count;

  ScriptCommandRunner(
      CallParts parts,
      CommandTable commands,
      EventLoopState loop,
      CommandChecks checks,
      CommandRunner runner,
      Call call) {
    this.commands = commands;
    this.loop = loop;
    this.checks = checks;
    this.runner = runner;
    this.budget = parts.memory();
    this.largeBuffer = budget.open(MemoryPurpose.WORKING);
    this.errors = parts.errors();
    this.commandListener = parts.commandListener();
    this.version = parts.version();
    this.call = call;
    this.reply = call.reply();
  }

  @Override
  public boolean lacksMemory() {
    return loop.longScriptScheduler.lacksMemory() && !unit().hasWritten();
  }

  @Override
  public UnitMemory unit() {
    return loop.memory.unit();
  }

  @Override
  public boolean hasRoomForJobs(long bytes, @Nullable PinnedValue queue) {
    return loop.memory.credit().hasRoomForJobs(bytes, queue);
  }

  @Override
  public String outOfHeapError() {
    return runner.outOfHeapError();
  }

  @Override
  public boolean addsBacklog() {
    return row().command.addsBacklog(call);
  }

  @Override
  public void serveOtherClients() {
    loop.longScriptScheduler.serveOtherClients();
  }

  @Override
  public void refreshTime() {
    loop.refreshMicros();
  }

  @Override
  public boolean begin(long length) {
    size = 0;
    count = 0;
    found = null;
    if (length <= bytes.length) {
      return true;
    }
    replaceBuffer(0);
    if (length > Integer.MAX_VALUE / 2
        || !(budget.makeRoom(length) || length < unit().allowance())) {
      return false;
    }
    replaceBuffer((int) length);
    return true;
  }

  /** Replaces the argument buffer. A large one counts as working memory until the batch ends. */
  private void replaceBuffer(int capacity) {
    byte[] next = new byte[capacity > KEPT ? capacity : Math.min(KEPT, 2 * capacity + 256)];
    largeBuffer.grow(heapBytes(next) - heapBytes(bytes));
    bytes = next;
  }

  private static long heapBytes(byte[] buffer) {
    return buffer.length > KEPT ? HeapSize.ofBytes(buffer.length) : 0;
  }

  @Override
  public void add(byte[] argument) {
    int length = argument.length;
    if (count == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * count);
      lengths = Arrays.copyOf(lengths, 2 * count);
    }
    System.arraycopy(argument, 0, bytes, size, length);
    offsets[count] = size;
    lengths[count] = length;
    size += length;
    count++;
  }

  @Override
  public int count() {
    return count;
  }

  @Override
  public @Nullable CommandSpec find() {
    CommandTable.Row row = commands.find(bytes, offsets[0], lengths[0]);
    CommandTable subcommands = row == null || count == 1 ? null : row.subcommands();
    found = subcommands == null ? row : subcommands.find(bytes, offsets[1], lengths[1]);
    call.show(bytes, offsets, lengths, 0, count);
    if (found != null && version.isUnknown(found.spec(), call)) {
      found = null;
    }
    return found == null ? null : found.spec();
  }

  private CommandTable.Row row() {
    return Objects.requireNonNull(found);
  }

  @Override
  public boolean is(CommandFlag flag) {
    return row().spec().is(flag, call);
  }

  @Override
  public @Nullable Denial denial(Session session) {
    return session.user().isUnlimited() ? null : checks.denial(session, row(), call, "lua");
  }

  @Override
  public boolean isAllowed(Session session) {
    return new PermissionCheck().check(session.user(), row(), call) == null;
  }

  @Override
  public @Nullable String clusterRefusal(Session session, boolean oneSlot) {
    ClusterGate gate = checks.gate();
    return gate == null ? null : gate.refusalInScript(session, row().spec(), call, oneSlot);
  }

  @Override
  public void run(Session session, int protocol, long now) {
    reply.clear();
    reply.protocol(protocol);
    runner.runInner(call, row(), reply, session, now);
    commandListener.ranByScript(session, call, reply);
  }

  @Override
  public void countRefusal(Session session, String line) {
    call.show(bytes, offsets, lengths, 0, count);
    commandListener.refusedToScript(session, call, line);
    errors.count(CommandError.codeOf(line));
    if (found != null) {
      loop.stats.rejected(found.id());
    }
  }

  @Override
  public ReplyWriter reply() {
    return reply;
  }

  /** Clears the last command and its reply, and frees oversized buffers. */
  void forget() {
    if (bytes.length > KEPT) {
      replaceBuffer(0);
    }
    if (count == 0 && reply.size() == 0) {
      return;
    }
    count = 0;
    reply.clear();
    call.forget();
    if (offsets.length > KEPT) {
      offsets = new int[8];
      lengths = new int[8];
    }
  }
}
