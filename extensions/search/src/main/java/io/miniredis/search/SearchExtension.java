package io.miniredis.search;

import io.miniredis.search.command.SearchCommands;
import io.miniredis.search.config.SearchSettings;
import io.miniredis.search.index.Indexes;
import io.miniredis.search.index.LuceneSupport;
import io.miniredis.search.index.RedisDefinitions;
import io.miniredis.search.suggest.SuggestionsCodec;
import io.miniredis.search.suggest.SuggestionsValue;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.Extension;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.RedisModule;
import io.miniredis.server.value.module.ModuleInput;
import io.miniredis.server.value.module.ModuleType;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Adds the FT.* commands to every server that has this jar on its class path. */
public final class SearchExtension implements Extension {
  @Override
  public String name() {
    return Indexes.EXTENSION;
  }

  @Override
  public RedisModule module() {
    return RedisModule.SEARCH;
  }

  @Override
  public List<String> prefixes() {
    return List.of("ft.");
  }

  @Override
  public List<CommandDefinition> commands(Engine engine) {
    List<CommandDefinition> all = SearchCommands.all(engine);
    String need = LuceneSupport.need(engine);
    return need == null ? all : forReplayOnly(all, need);
  }

  /** The append-only file and a cluster's log still define indexes, so that none is lost. */
  private static List<CommandDefinition> forReplayOnly(
      List<CommandDefinition> definitions, String need) {
    return definitions.stream()
        .map(d ->
            new CommandDefinition(
                d.spec(), forReplayOnly(d.command(), need), forReplayOnly(d.subcommands(), need)))
        .toList();
  }

  private static Command forReplayOnly(Command command, String need) {
    return call -> {
      if (!call.isReplayed()) {
        throw CommandError.of("ERR " + need);
      }
      command.execute(call);
    };
  }

  @Override
  public List<ModuleType> types() {
    return List.of(new ModuleType(SuggestionsValue.TYPE.name(), SuggestionsCodec::read));
  }

  @Override
  public List<Setting<?>> settings() {
    return SearchSettings.SEARCH.rows();
  }

  @Override
  public byte @Nullable [] convert(String type, ModuleInput data, Consumer<String> skipped)
      throws IOException {
    return RedisDefinitions.convert(type, data, skipped);
  }

  @Override
  public State newState(Engine engine) {
    return new Indexes(engine);
  }
}
