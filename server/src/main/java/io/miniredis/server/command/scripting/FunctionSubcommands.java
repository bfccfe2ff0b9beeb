package io.miniredis.server.command.scripting;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.command.shared.ContainerErrors;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.stats.ServerStats;
import io.miniredis.server.scripting.FunctionLibraries;
import io.miniredis.server.scripting.LazyScripting;
import io.miniredis.server.value.bytes.Slice;

/** The subcommands of FUNCTION that change or dump the libraries. */
final class FunctionSubcommands {
  private static final int LAZY_FREE_THRESHOLD = 64;
  private static final CommandError NOT_FOUND = CommandError.of("ERR Library not found");
  private static final CommandError WRONG_MODE =
      CommandError.of("ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
  private static final CommandError WRONG_POLICY =
      CommandError.of(
          "ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");

  private final ServerStats serverStats;
  private final LazyScripting scripting;

  FunctionSubcommands(ServerStats serverStats, LazyScripting scripting) {
    this.serverStats = serverStats;
    this.scripting = scripting;
  }

  static final CommandSpec FUNCTION_DELETE =
      CommandSpec.scripting("FUNCTION DELETE", 3, "library-name")
          .frees()
          .flags(CommandFlag.NOSCRIPT, CommandFlag.WRITE)
          .tips("request_policy:all_shards", "response_policy:all_succeeded")
          .locksAll()
          .docs(
              "7.0.0",
              "O(N) where N is the number of libraries",
              "Deletes a library of functions.");

  /** Deletes a library with all its functions; an error if there is none. */
  void delete(Call call) {
    if (!scripting.get().libraries().delete(call.arg(2))) {
      throw NOT_FOUND;
    }
    call.propagation().changedBeyondKeys();
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec FUNCTION_DUMP =
      CommandSpec.scripting("FUNCTION DUMP", 2, "")
          .usesData()
          .flags(CommandFlag.NOSCRIPT)
          .locksAll()
          .docs(
              "7.0.0",
              "O(N) where N is the length of all libraries",
              "Returns all libraries in one string, for FUNCTION RESTORE.");

  /**
   * Replies with all libraries in one string, which FUNCTION RESTORE takes, here and in a Redis.
   */
  void dump(Call call) {
    call.reply().bulk(scripting.get().libraries().dump(call.memory()::reserveWorking));
  }

  static final CommandSpec FUNCTION_FLUSH =
      CommandSpec.scripting("FUNCTION FLUSH", -2, "[ASYNC | SYNC]")
          .frees()
          .flags(CommandFlag.NOSCRIPT, CommandFlag.WRITE)
          .tips("request_policy:all_shards", "response_policy:all_succeeded")
          .locksAll()
          .docs(
              "7.0.0",
              "O(N) where N is the number of functions",
              "Deletes all libraries of functions.");

  /** Deletes all libraries. ASYNC and SYNC differ only in INFO's {@code lazyfreed_objects}. */
  void flush(Call call) {
    if (call.argc() > 3) {
      throw ContainerErrors.arguments(call);
    }
    if (call.argc() == 3 && !call.argIs(2, "SYNC") && !call.argIs(2, "ASYNC")) {
      throw WRONG_MODE;
    }
    FunctionLibraries libraries = scripting.get().libraries();
    if (call.argc() == 3
        && call.argIs(2, "ASYNC")
        && libraries.functionCount() > LAZY_FREE_THRESHOLD) {
      serverStats.lazyFreed.add(libraries.functionCount() + 1L); // and their engine
    }
    libraries.clear();
    call.propagation().changedBeyondKeys();
    call.reply().simple(SharedReplies.OK);
  }

  static final CommandSpec FUNCTION_LOAD =
      CommandSpec.scripting("FUNCTION LOAD", -3, "[REPLACE] function-code")
          .flags(CommandFlag.DENYOOM, CommandFlag.NOSCRIPT, CommandFlag.WRITE)
          .tips("request_policy:all_shards", "response_policy:all_succeeded")
          .locksAll()
          .docs(
              "7.0.0",
              "O(N) where N is the length of the code, and what that does",
              "Loads a library of functions.");

  /**
   * Loads a library of functions and replies with its name. A failure changes nothing.
   *
   * <p>Checked in this order: the options; the library's first line; that the name is free, or
   * REPLACE is given; that the code compiles, runs and registers functions; that no other library
   * has functions of the same names.
   */
  void load(Call call) {
    boolean replace = false;
    for (int i = 2; i < call.argc() - 1; i++) {
      if (!call.argIs(i, "REPLACE")) {
        throw CommandError.of("ERR Unknown option given: " + call.arg(i));
      }
      replace = true;
    }
    FunctionLibraries libraries = scripting.get().libraries();
    Slice code = call.arg(call.argc() - 1);
    String name = libraries.load(code, replace, !call.isReplayed());
    call.propagation().changedBeyondKeys();
    call.reply().bulk(name);
  }

  static final CommandSpec FUNCTION_RESTORE =
      CommandSpec.scripting("FUNCTION RESTORE", -3, "serialized-value [FLUSH | APPEND | REPLACE]")
          .flags(CommandFlag.DENYOOM, CommandFlag.NOSCRIPT, CommandFlag.WRITE)
          .tips("request_policy:all_shards", "response_policy:all_succeeded")
          .locksAll()
          .docs(
              "7.0.0",
              "O(N) where N is the length of the libraries, and what their code does",
              "Restores the libraries of FUNCTION DUMP.");

  /**
   * Restores the libraries of a FUNCTION DUMP, all or none.
   *
   * <p>Checked in this order: the policy; the payload's version and checksum; each library as
   * FUNCTION LOAD does; names that are in use.
   */
  void restore(Call call) {
    if (call.argc() > 4) {
      throw ContainerErrors.arguments(call);
    }
    FunctionLibraries.Policy policy =
        call.argc() == 3
            ? FunctionLibraries.Policy.APPEND
            : call.arg(3).oneOf(FunctionLibraries.Policy.values());
    if (policy == null) {
      throw WRONG_POLICY;
    }
    scripting.get().libraries().restore(call.arg(2), policy, !call.isReplayed());
    call.propagation().changedBeyondKeys();
    call.reply().simple(SharedReplies.OK);
  }
}
