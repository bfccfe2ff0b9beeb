package io.miniredis.server.command.scripting;

import static io.miniredis.server.command.shared.HelpCommand.help;
import static io.miniredis.server.engine.CommandDefinition.command;
import static io.miniredis.server.engine.CommandDefinition.container;

import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.CommandList;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;

/** The commands of scripts and functions. */
public final class ScriptingCommands {
  private ScriptingCommands() {}

  public static void addTo(CommandList list, ServerParts server) {
    Engine engine = server.engine();
    if (list.wants("EVAL")) list.add(Eval.EVAL, new Eval(server.scripting()));
    if (list.wants("EVAL_RO")) list.add(Eval.EVAL_RO, new Eval(server.scripting()));
    if (list.wants("EVALSHA")) list.add(EvalSha.EVALSHA, new EvalSha(server.scripting()));
    if (list.wants("EVALSHA_RO")) list.add(EvalSha.EVALSHA_RO, new EvalSha(server.scripting()));
    if (list.wants("FCALL")) list.add(FCall.FCALL, new FCall(server.scripting()));
    if (list.wants("FCALL_RO")) list.add(FCall.FCALL_RO, new FCall(server.scripting()));
    if (list.wants("FUNCTION")) {
      FunctionSubcommands functionSubcommands =
          new FunctionSubcommands(engine.stats(), server.scripting());
      ScriptKiller scriptKiller = new ScriptKiller(engine.busy());
      list.add(
          container(
              CommandGroup.SCRIPTING,
              "FUNCTION",
              "7.0.0",
              "Commands about functions.",
              command(FunctionSubcommands.FUNCTION_DELETE, functionSubcommands::delete),
              command(FunctionSubcommands.FUNCTION_DUMP, functionSubcommands::dump),
              command(FunctionSubcommands.FUNCTION_FLUSH, functionSubcommands::flush),
              help(CommandSpec.scripting("FUNCTION HELP", 2, ""), "7.0.0"),
              command(ScriptKiller.FUNCTION_KILL, scriptKiller::functionKill),
              command(FunctionList.FUNCTION_LIST, new FunctionList(server.scripting())),
              command(FunctionSubcommands.FUNCTION_LOAD, functionSubcommands::load),
              command(FunctionSubcommands.FUNCTION_RESTORE, functionSubcommands::restore),
              command(
                  FunctionStats.FUNCTION_STATS,
                  new FunctionStats(
                      engine.clock(), engine.busy(), server.scripting(), engine.readGate()))));
    }
    if (list.wants("SCRIPT")) {
      ScriptKiller scriptKiller = new ScriptKiller(engine.busy());
      ScriptSubcommands scriptSubcommands =
          new ScriptSubcommands(server.scripting(), server.cluster());
      list.add(
          container(
              CommandGroup.SCRIPTING,
              "SCRIPT",
              "2.6.0",
              "Commands about cached scripts.",
              command(ScriptSubcommands.SCRIPT_DEBUG, ScriptSubcommands::debug),
              command(ScriptSubcommands.SCRIPT_EXISTS, scriptSubcommands::exists),
              command(ScriptSubcommands.SCRIPT_FLUSH, scriptSubcommands::flush),
              help(CommandSpec.scripting("SCRIPT HELP", 2, ""), "5.0.0"),
              command(ScriptKiller.SCRIPT_KILL, scriptKiller::scriptKill),
              command(ScriptSubcommands.SCRIPT_LOAD, scriptSubcommands::load),
              command(ScriptSubcommands.SCRIPT_SHOW, scriptSubcommands::show)));
    }
  }
}
