package io.miniredis.server.net.faults;

import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.client.Session;
import io.miniredis.server.engine.client.SessionRegistry;
import io.miniredis.server.faults.ConnectScope;
import io.miniredis.server.faults.Fault;
import io.miniredis.server.faults.FaultScope;
import io.miniredis.server.faults.Faults;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Selects the commands and connections of one server for faults. */
final class ServerFaults implements Faults {
  private final CommandTable commandTable;
  private final SessionRegistry sessionRegistry;
  private final FaultInjector injector;

  ServerFaults(CommandTable commandTable, SessionRegistry sessionRegistry, FaultInjector injector) {
    this.commandTable = commandTable;
    this.sessionRegistry = sessionRegistry;
    this.injector = injector;
  }

  @Override
  public FaultScope on(String... commands) {
    if (commands.length == 0) {
      throw new IllegalArgumentException("no command given; use onAny() for all commands");
    }
    Set<CommandTable.Row> rows = new HashSet<>();
    for (String name : commands) {
      CommandTable.Row row = commandTable.find(name.trim().replaceAll("[\\s|]+", "|"));
      if (row == null) {
        throw new IllegalArgumentException("there is no command '" + name + "'");
      }
      rows.add(row);
      if (row.subcommands() != null) {
        rows.addAll(row.subcommands().rows());
      }
    }
    return new CommandFaultScope(
        injector, String.join(", ", commands), command -> rows.contains(command.row()));
  }

  @Override
  public FaultScope onAny() {
    return new CommandFaultScope(injector, "any command", command -> true);
  }

  @Override
  public ConnectScope onConnect() {
    return new ConnectFaultScope(new CommandFaultScope(injector, "connecting", command -> false));
  }

  @Override
  public int cutConnections() {
    return cutConnections("*");
  }

  @Override
  public int cutConnections(String clientPattern) {
    int cut = 0;
    for (Session session : sessionRegistry.all()) {
      if (FaultContext.matches(clientPattern, session.name())) {
        sessionRegistry.kill(session);
        cut++;
      }
    }
    return cut;
  }

  @Override
  public List<Fault> active() {
    return List.copyOf(injector.active());
  }

  @Override
  public void clear() {
    injector.clear();
  }

  @Override
  public String toString() {
    return "active faults: " + active();
  }
}
