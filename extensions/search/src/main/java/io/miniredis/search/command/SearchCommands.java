package io.miniredis.search.command;

import static io.miniredis.server.engine.CommandDefinition.command;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.search.argument.Utf8;
import io.miniredis.search.index.Indexes;
import io.miniredis.server.engine.AcrossGroups;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import java.util.List;

/** The FT.* commands. */
public final class SearchCommands {
  private SearchCommands() {}

  public static List<CommandDefinition> all(Engine engine) {
    AcrossGroups groups = engine.acrossGroups();
    return List.of(
        command(IndexLifecycle.FT_CREATE, groups.definition(IndexLifecycle::create)),
        command(IndexLifecycle.FT_ALTER, groups.definition(IndexLifecycle::alter)),
        command(
            IndexLifecycle.FT_DROPINDEX,
            groups.definition(IndexLifecycle::dropIndex, IndexLifecycle::dropIndexDeletes)),
        command(
            IndexLifecycle.FT_DROP,
            groups.definition(IndexLifecycle::drop, IndexLifecycle::dropDeletes)),
        command(IndexLifecycle.FT_LIST, groups.definition(IndexLifecycle::list)),
        command(PropagatedForms.FT_CREATEIFNX, groups.definition(PropagatedForms::create)),
        command(PropagatedForms.FT_ALTERIFNX, groups.definition(PropagatedForms::alter)),
        command(
            PropagatedForms.FT_DROPINDEXIFX,
            groups.definition(PropagatedForms::dropIndex, IndexLifecycle::dropIndexDeletes)),
        command(
            PropagatedForms.FT_DROPIFX,
            groups.definition(PropagatedForms::drop, IndexLifecycle::dropDeletes)),
        command(PropagatedForms.FT_ALIASADDIFNX, groups.definition(PropagatedForms::addAlias)),
        command(PropagatedForms.FT_ALIASDELIFX, groups.definition(PropagatedForms::deleteAlias)),
        command(FtDel.FT_DEL, FtDel::execute),
        command(FtGet.FT_GET, FtGet::get),
        command(FtGet.FT_MGET, FtGet::mget),
        command(FtInfo.FT_INFO, groups.query(FtInfo::execute)),
        command(FtSearch.FT_SEARCH, groups.query(FtSearch::execute)),
        command(FtExplain.FT_EXPLAIN, groups.definition(FtExplain::explain)),
        command(FtExplain.FT_EXPLAINCLI, groups.definition(FtExplain::explainCli)),
        command(FtTagVals.FT_TAGVALS, groups.query(FtTagVals::execute)),
        command(IndexAliases.FT_ALIASADD, groups.definition(IndexAliases::add)),
        command(IndexAliases.FT_ALIASUPDATE, groups.definition(IndexAliases::update)),
        command(IndexAliases.FT_ALIASDEL, groups.definition(IndexAliases::delete)),
        command(IndexAliases.FT_ALIASLIST, groups.definition(IndexAliases::list)),
        command(Synonyms.FT_SYNUPDATE, groups.definition(Synonyms::update)),
        command(Synonyms.FT_SYNDUMP, groups.definition(Synonyms::dump)),
        command(FtAggregate.FT_AGGREGATE, groups.query(FtAggregate::execute)),
        command(FtHybrid.FT_HYBRID, groups.query(FtHybrid::execute)),
        command(FtProfile.FT_PROFILE, groups.query(FtProfile::execute)),
        command(FtSpellCheck.FT_SPELLCHECK, groups.query(FtSpellCheck::execute)),
        command(FtDictionaries.FT_DICTADD, groups.definition(FtDictionaries::add)),
        command(FtDictionaries.FT_DICTDEL, groups.definition(FtDictionaries::delete)),
        command(FtDictionaries.FT_DICTDUMP, groups.definition(FtDictionaries::dump)),
        command(FtSuggestions.FT_SUGADD, FtSuggestions::add),
        command(FtSuggestions.FT_SUGGET, FtSuggestions::get),
        command(FtSuggestions.FT_SUGDEL, FtSuggestions::delete),
        command(FtSuggestions.FT_SUGLEN, FtSuggestions::length),
        FtCursor.container(groups),
        FtConfig.container(engine.config(), engine.settingReplication()));
  }

  /** Begins the specification of a command that reads indexes. */
  static CommandSpec.Builder reading(String name, int arity, String usage) {
    return CommandSpec.command(CommandGroup.SEARCH, name, arity, usage)
        .flags(CommandFlag.READONLY)
        .locksAll();
  }

  /** Begins the specification of a command that changes indexes. */
  static CommandSpec.Builder writing(String name, int arity, String usage) {
    return CommandSpec.command(CommandGroup.SEARCH, name, arity, usage)
        .flags(CommandFlag.WRITE)
        .locksAll();
  }

  static String text(Call call, int arg) {
    return Utf8.decode(call.arg(arg));
  }

  /** Propagates a change of definitions, and replies with OK. */
  static void changed(Call call) {
    Indexes.of(call).definitionChanged(call);
    call.reply().simple(SharedReplies.OK);
  }
}
