package io.miniredis.server.testserver.command;

import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.faults.Fault;
import io.miniredis.server.faults.Faults;
import io.miniredis.server.testserver.TestControls;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The subcommands of TEST.FAULT. Each checks {@code enable-test-commands} first. */
final class TestFault {
  private final TestAccess access;

  TestFault(TestAccess access) {
    this.access = access;
  }

  static final CommandSpec TEST_FAULT_ADD =
      TestAccess.spec(
              "TEST.FAULT ADD",
              -4,
              "commands [KEY pattern] [CLIENT pattern] [USER username] [TIMES count] [AFTER count]"
                  + " [PROBABILITY chance [SEED seed]] [OPTIONAL] <DELAY milliseconds | ERROR message"
                  + " | LOADING | READONLY | MASTERDOWN | DROPCOMMAND | DROPREPLY | CUTBEFORE | CUTAFTER"
                  + " | CUTREPLY bytes | SLOWREPLY bytes milliseconds>")
          .docs("0.1.0", "O(N) for N clients", "Injects a fault into commands.");

  /** Replies with the id of the new fault. It applies to all commands that are sent afterwards. */
  void add(Call call) {
    set(call, FaultOptions::ofCommands);
  }

  static final CommandSpec TEST_FAULT_REFUSE =
      TestAccess.spec("TEST.FAULT REFUSE", -3, "count [PROBABILITY chance [SEED seed]] [OPTIONAL]")
          .docs("0.1.0", "O(N) for N clients", "Resets the next connections.");

  /** Replies with the id of the new fault. The count keeps a later client from being locked out. */
  void refuse(Call call) {
    set(call, FaultOptions::ofConnections);
  }

  private void set(Call call, Function<OptionReader, Function<Faults, Fault>> parser) {
    access.require(call);
    Function<Faults, Fault> fault = parser.apply(call.options(2));
    long id = access.offload(call, controls -> controls.addFault(fault));
    call.reply().integer(id);
  }

  static final CommandSpec TEST_FAULT_ASSERTFIRED =
      TestAccess.spec("TEST.FAULT ASSERTFIRED", 2, "")
          .docs("0.1.0", "O(N) for N faults", "Asserts that each fault has fired.");

  void assertFired(Call call) {
    access.require(call);
    access.run(call, TestControls::assertFaultsFired);
  }

  static final CommandSpec TEST_FAULT_HITS =
      TestAccess.spec("TEST.FAULT HITS", 3, "id")
          .docs("0.1.0", "O(log N) for N faults", "Returns how often a fault has fired.");

  /** A deleted fault keeps its hits until TEST.RESET. */
  void hits(Call call) {
    access.require(call);
    long id = call.longArg(2);
    long hits = access.offload(call, controls -> hitsOf(controls.addedFaults().get(id)));
    call.reply().integer(hits);
  }

  private static long hitsOf(@Nullable Fault fault) {
    if (fault == null) {
      throw new IllegalArgumentException("no such fault since the last TEST.RESET");
    }
    return fault.hits();
  }

  static final CommandSpec TEST_FAULT_LIST =
      TestAccess.spec("TEST.FAULT LIST", 2, "")
          .docs("0.1.0", "O(N) for N faults", "Lists the faults with their hits.");

  /** Replies with a map for each fault that was not deleted: id, hits and description. */
  void list(Call call) {
    access.require(call);
    List<Map.Entry<Long, Fault>> faults =
        access.offload(call, TestControls::addedFaults).entrySet().stream()
            .filter(fault -> !fault.getValue().isClosed())
            .toList();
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
          .docs("0.1.0", "O(N) for N clients", "Removes a fault.");

  /** Replies with 1, or with 0 if there is no such fault. */
  void delete(Call call) {
    access.require(call);
    long id = call.longArg(2);
    boolean found = access.offload(call, controls -> close(controls.addedFaults().get(id)));
    call.reply().integer(found ? 1 : 0);
  }

  private static boolean close(@Nullable Fault fault) {
    if (fault == null || fault.isClosed()) {
      return false;
    }
    fault.close();
    return true;
  }

  static final CommandSpec TEST_FAULT_CLEAR =
      TestAccess.spec("TEST.FAULT CLEAR", 2, "")
          .docs("0.1.0", "O(N) for N clients", "Removes all faults.");

  void clear(Call call) {
    access.require(call);
    access.run(call, controls -> controls.faults().clear());
  }

  static final CommandSpec TEST_FAULT_CUT =
      TestAccess.spec("TEST.FAULT CUT", -2, "[CLIENT pattern]")
          .docs("0.1.0", "O(N) for N clients", "Closes the connections of the other clients.");

  /** Replies with their number, or with an error if there is none. */
  void cut(Call call) {
    access.require(call);
    OptionReader options = call.options(2);
    String pattern = options.accept("CLIENT") ? options.text("CLIENT") : "*";
    options.requireEnd();
    int cut = access.offload(call, controls -> controls.faults().cutConnections(pattern));
    call.reply().integer(cut);
  }
}
