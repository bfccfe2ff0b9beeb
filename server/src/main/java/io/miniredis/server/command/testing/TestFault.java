package io.miniredis.server.command.testing;

import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.faults.Fault;
import io.miniredis.server.faults.Faults;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** The subcommands of TEST.FAULT. Each checks {@code enable-test-commands} first. */
final class TestFault {
  private final TestAccess access;
  private final Map<Long, Fault> byId = new ConcurrentSkipListMap<>();
  private final AtomicLong lastId = new AtomicLong();

  TestFault(TestAccess access) {
    this.access = access;
  }

  static final CommandSpec TEST_FAULT_ADD =
      TestAccess.spec(
              "TEST.FAULT ADD",
              -4,
              "commands [KEY pattern] [CLIENT pattern] [USER username] [TIMES count] [AFTER count]"
                  + " [PROBABILITY chance [SEED seed]] <DELAY milliseconds | ERROR message | LOADING"
                  + " | READONLY | MASTERDOWN | DROPCOMMAND | DROPREPLY | CUTBEFORE | CUTAFTER"
                  + " | CUTREPLY bytes | SLOWREPLY bytes milliseconds>")
          .docs("1.0.0", "O(N) for N clients", "Injects a fault into commands.");

  /** Replies with the id of the new fault. It applies to all commands that are sent afterwards. */
  void add(Call call) {
    set(call, FaultOptions::ofCommands);
  }

  static final CommandSpec TEST_FAULT_REFUSE =
      TestAccess.spec("TEST.FAULT REFUSE", -3, "count [PROBABILITY chance [SEED seed]]")
          .docs("1.0.0", "O(N) for N clients", "Resets the next connections.");

  /** Replies with the id of the new fault. The count keeps a later client from being locked out. */
  void refuse(Call call) {
    set(call, FaultOptions::ofConnections);
  }

  private void set(Call call, Function<OptionReader, Function<Faults, Fault>> parser) {
    access.require(call);
    Function<Faults, Fault> fault = parser.apply(call.options(2));
    long id = access.offload(call, controls -> remember(fault.apply(controls.faults())));
    call.reply().integer(id);
  }

  private long remember(Fault fault) {
    byId.values().removeIf(Fault::isClosed);
    long id = lastId.incrementAndGet();
    byId.put(id, fault);
    return id;
  }

  static final CommandSpec TEST_FAULT_LIST =
      TestAccess.spec("TEST.FAULT LIST", 2, "")
          .docs("1.0.0", "O(N) for N faults", "Lists the faults with their hits.");

  /** Replies with a map for each fault that was not deleted: id, hits and description. */
  void list(Call call) {
    access.require(call);
    byId.values().removeIf(Fault::isClosed);
    List<Map.Entry<Long, Fault>> faults = List.copyOf(byId.entrySet());
    call.reply().array(faults.size());
    for (Map.Entry<Long, Fault> fault : faults) {
      ReplyMap map = new ReplyMap(call.reply());
      map.put("id", fault.getKey());
      map.put("hits", fault.getValue().hits());
      map.put("description", fault.getValue().toString());
      map.end();
    }
  }

  static final CommandSpec TEST_FAULT_DEL =
      TestAccess.spec("TEST.FAULT DEL", 3, "id")
          .docs("1.0.0", "O(N) for N clients", "Removes a fault.");

  /** Replies with 1, or with 0 if there is no such fault. */
  void delete(Call call) {
    access.require(call);
    long id = call.longArg(2);
    boolean found = access.offload(call, controls -> close(id));
    call.reply().integer(found ? 1 : 0);
  }

  private boolean close(long id) {
    Fault fault = byId.remove(id);
    if (fault == null || fault.isClosed()) {
      return false;
    }
    fault.close();
    return true;
  }

  static final CommandSpec TEST_FAULT_CLEAR =
      TestAccess.spec("TEST.FAULT CLEAR", 2, "")
          .docs("1.0.0", "O(N) for N clients", "Removes all faults.");

  void clear(Call call) {
    access.require(call);
    access.run(call, controls -> controls.faults().clear());
  }

  static final CommandSpec TEST_FAULT_CUT =
      TestAccess.spec("TEST.FAULT CUT", -2, "[CLIENT pattern]")
          .docs("1.0.0", "O(N) for N clients", "Closes the connections of the other clients.");

  /** Replies with their number, or with an error if there is none. */
  void cut(Call call) {
    access.require(call);
    OptionReader options = call.options(2);
    String pattern = options.accept("CLIENT") ? options.text("CLIENT") : "*";
    if (options.hasNext()) {
      throw CommandError.SYNTAX;
    }
    int cut = access.offload(call, controls -> controls.faults().cutConnections(pattern));
    call.reply().integer(cut);
  }
}
