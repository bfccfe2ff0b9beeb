package io.miniredis.search.command;

import static io.miniredis.search.command.SearchCommands.text;
import static io.miniredis.search.command.SearchCommands.writing;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.search.index.Indexes;
import io.miniredis.search.index.SearchIndex;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandSpec;

/**
 * The commands that Redis sends to its replicas and its append-only file in place of the public
 * ones. Each replies with OK if its work is done already.
 */
final class PropagatedForms {
  private PropagatedForms() {}

  static final CommandSpec FT_CREATEIFNX =
      writing("FT._CREATEIFNX", -5, "index_name option [option ...]")
          .denyOom()
          .docs("2.0.0", "O(N) for N keys", "Creates an index unless it exists.");

  static void create(Call call) {
    unless(hasIndex(call, text(call, 1)), IndexLifecycle::create, call);
  }

  static final CommandSpec FT_ALTERIFNX =
      writing("FT._ALTERIFNX", -6, "index_name [SKIPINITIALSCAN] SCHEMA ADD field options")
          .denyOom()
          .tips("dont_cache")
          .docs("2.0.0", "O(N) for N keys", "Adds fields to an index unless it has the first.");

  static void alter(Call call) {
    unless(!call.isResumed() && hasFirstField(call), IndexLifecycle::alter, call);
  }

  private static boolean hasFirstField(Call call) {
    int path = call.argIs(2, "SKIPINITIALSCAN") ? 5 : 4;
    int name = path + 2 < call.argc() && call.argIs(path + 1, "AS") ? path + 2 : path;
    return Indexes.of(call).find(call, text(call, 1)).definition().field(text(call, name)) != null;
  }

  static final CommandSpec FT_DROPINDEXIFX =
      writing("FT._DROPINDEXIFX", -2, "index_name [DD]")
          .frees()
          .acl(AclCategory.SEARCH, AclCategory.WRITE, AclCategory.SLOW, AclCategory.DANGEROUS)
          .docs("2.0.0", "O(1), or O(N) for N deleted keys", "Deletes an index if it exists.");

  static void dropIndex(Call call) {
    unless(isAbsent(call), IndexLifecycle::dropIndex, call);
  }

  static final CommandSpec FT_DROPIFX =
      writing("FT._DROPIFX", -2, "index_name [KEEPDOCS]")
          .frees()
          .acl(AclCategory.SEARCH, AclCategory.WRITE, AclCategory.SLOW, AclCategory.DANGEROUS)
          .docs("2.0.0", "O(N) for N deleted keys", "Deletes an index and its keys if it exists.");

  static void drop(Call call) {
    unless(isAbsent(call), IndexLifecycle::drop, call);
  }

  private static boolean isAbsent(Call call) {
    Indexes indexes = Indexes.of(call);
    return !indexes.contains(text(call, 1)) && !indexes.aliases().containsKey(text(call, 1));
  }

  static final CommandSpec FT_ALIASADDIFNX =
      writing("FT._ALIASADDIFNX", 3, "alias index_name")
          .denyOom()
          .tips("dont_cache")
          .docs("2.0.0", "O(1)", "Gives an index an alias unless it has it.");

  static void addAlias(Call call) {
    SearchIndex index = Indexes.of(call).aliases().get(text(call, 1));
    unless(
        index != null && index.name().equals(text(call, 2)) && hasIndex(call, index.name()),
        IndexAliases::add,
        call);
  }

  static final CommandSpec FT_ALIASDELIFX =
      writing("FT._ALIASDELIFX", 2, "alias")
          .frees()
          .tips("dont_cache")
          .docs("2.0.0", "O(1)", "Deletes an alias if it exists.");

  static void deleteAlias(Call call) {
    unless(!Indexes.of(call).aliases().containsKey(text(call, 1)), IndexAliases::delete, call);
  }

  /** An index of someone else must not pass for the user's own. */
  private static boolean hasIndex(Call call, String name) {
    boolean exists = !call.isResumed() && Indexes.of(call).contains(name);
    if (exists) {
      Indexes.of(call).find(call, name);
    }
    return exists;
  }

  private static void unless(boolean isDone, Command command, Call call) {
    if (isDone && !call.isResumed()) {
      call.reply().simple(SharedReplies.OK);
    } else {
      command.execute(call);
    }
  }
}
