package io.miniredis.server.command.scripting;

import static io.miniredis.server.command.shared.HelpCommand.help;
import static io.miniredis.server.engine.CommandDefinition.command;
import static io.miniredis.server.engine.CommandDefinition.container;

import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.List;

/** The commands of scripts and functions. */
public final class ScriptingCommands {
  private ScriptingCommands() {}

  public static List<CommandDefinition> all(ServerParts server) {
    Engine engine = server.engine();
    FunctionSubcommands functionSubcommands =
        new FunctionSubcommands(engine.stats(), server.scripting());
    ScriptKiller scriptKiller = new ScriptKiller(engine.busy());
    ScriptSubcommands scriptSubcommands =
        new ScriptSubcommands(server.scripting(), server.cluster());
    return List.of(
        command(Eval.EVAL, new Eval(server.scripting())),
        command(Eval.EVAL_RO, new Eval(server.scripting())),
        command(EvalSha.EVALSHA, new EvalSha(server.scripting())),
        command(EvalSha.EVALSHA_RO, new EvalSha(server.scripting())),
        command(FCall.FCALL, new FCall(server.scripting())),
        command(FCall.FCALL_RO, new FCall(server.scripting())),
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
                    engine.clock(), engine.busy(), server.scripting(), engine.readGate()))),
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
