package io.miniredis.server.testserver.command;

import static io.miniredis.server.command.shared.HelpCommand.help;
import static io.miniredis.server.engine.CommandDefinition.command;
import static io.miniredis.server.engine.CommandDefinition.container;

import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.testserver.TestControls;
import java.util.List;
import java.util.function.Supplier;

/** The list of the commands for tests. */
public final class TestingCommands {
  private TestingCommands() {}

  public static List<CommandDefinition> all(ServerParts server, Supplier<TestControls> controls) {
    Engine engine = server.engine();
    TestAccess access = new TestAccess(engine.config(), controls);
    TestClock clock = new TestClock(access, engine.clock());
    TestFault fault = new TestFault(access);
    TestJournal journal = new TestJournal(access);
    TestState state = new TestState(access);
    return List.of(
        command(TestState.TEST_ASSERTUSED, state::assertUsed),
        command(TestState.TEST_AWAITIDLE, state::awaitIdle),
        command(TestState.TEST_CHANGES, state::changes),
        container(
            CommandGroup.SERVER,
            "TEST.CLOCK",
            "0.1.0",
            "Commands that move the server's clock, for tests.",
            command(TestClock.TEST_CLOCK_ADVANCE, clock::advance),
            command(TestClock.TEST_CLOCK_FREEZE, clock::freeze),
            help(CommandSpec.server("TEST.CLOCK HELP", 2, ""), "0.1.0"),
            command(TestClock.TEST_CLOCK_SET, clock::set),
            command(TestClock.TEST_CLOCK_UNFREEZE, clock::unfreeze)),
        container(
            CommandGroup.SERVER,
            "TEST.FAULT",
            "0.1.0",
            "Commands that inject faults, for tests.",
            command(TestFault.TEST_FAULT_ADD, fault::add),
            command(TestFault.TEST_FAULT_ASSERTFIRED, fault::assertFired),
            command(TestFault.TEST_FAULT_CLEAR, fault::clear),
            command(TestFault.TEST_FAULT_CUT, fault::cut),
            command(TestFault.TEST_FAULT_DEL, fault::delete),
            help(CommandSpec.server("TEST.FAULT HELP", 2, ""), "0.1.0"),
            command(TestFault.TEST_FAULT_HITS, fault::hits),
            command(TestFault.TEST_FAULT_LIST, fault::list),
            command(TestFault.TEST_FAULT_REFUSE, fault::refuse)),
        container(
            CommandGroup.SERVER,
            "TEST.JOURNAL",
            "0.1.0",
            "Commands that verify what clients have sent, for tests.",
            command(TestJournal.TEST_JOURNAL_ASSERTCOUNT, journal::assertCount),
            command(TestJournal.TEST_JOURNAL_ASSERTORDER, journal::assertOrder),
            command(TestJournal.TEST_JOURNAL_CLEAR, journal::clear),
            command(TestJournal.TEST_JOURNAL_DROPPED, journal::dropped),
            help(CommandSpec.server("TEST.JOURNAL HELP", 2, ""), "0.1.0"),
            command(TestJournal.TEST_JOURNAL_LIST, journal::list),
            command(TestJournal.TEST_JOURNAL_WARNINGS, journal::warnings)),
        container(
            CommandGroup.SERVER,
            "TEST.OUTAGE",
            "0.1.0",
            "Commands that simulate an outage, for tests.",
            help(CommandSpec.server("TEST.OUTAGE HELP", 2, ""), "0.1.0"),
            command(TestState.TEST_OUTAGE_START, state::startOutage),
            command(TestState.TEST_OUTAGE_STOP, state::stopOutage)),
        command(TestState.TEST_REPORT, state::report),
        command(TestState.TEST_RESET, state::reset),
        container(
            CommandGroup.SERVER,
            "TEST.SNAPSHOT",
            "0.1.0",
            "Commands that capture and restore the server's state, for tests.",
            command(TestState.TEST_SNAPSHOT_BASELINE, state::baseline),
            command(TestState.TEST_SNAPSHOT_DEL, state::delete),
            help(CommandSpec.server("TEST.SNAPSHOT HELP", 2, ""), "0.1.0"),
            command(TestState.TEST_SNAPSHOT_RESTORE, state::restore),
            command(TestState.TEST_SNAPSHOT_SAVE, state::save)));
  }
}
