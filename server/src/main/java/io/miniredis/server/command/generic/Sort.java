package io.miniredis.server.command.generic;

import static io.miniredis.server.engine.spec.KeySpec.Use.ACCESS;
import static io.miniredis.server.engine.spec.KeySpec.Use.UPDATE;
import static io.miniredis.server.engine.spec.KeySpec.readOnly;

import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.AclCategory;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;

/**
 * Sorts the elements of a list, a set or a sorted set, and replies with them, with the values that
 * other keys hold under names made of them, or stores that as a list and replies with its length.
 *
 * <p>Checked as {@link SortQuery} and {@link SortExecution} describe.
 */
final class Sort {
  private final CurrentMode cluster;

  Sort(CurrentMode cluster) {
    this.cluster = cluster;
  }

  static final CommandSpec SORT =
      CommandSpec.generic(
              "SORT",
              -2,
              "key [BY pattern] [LIMIT offset count] [GET pattern [GET pattern ...]] [ASC | DESC]"
                  + " [ALPHA] [STORE destination]")
          .flags(CommandFlag.DENYOOM, CommandFlag.WRITE)
          .acl(AclCategory.DANGEROUS, AclCategory.LIST, AclCategory.SET, AclCategory.SORTEDSET)
          .keys(
              readOnly(1, ACCESS),
              KeySpec.unknown(KeySpec.Access.RO, ACCESS),
              KeySpec.unknown(KeySpec.Access.OW, UPDATE).lastAfter("STORE", SortQuery.VALUED))
          .gathers()
          .docs(
              "1.0.0",
              "O(N+M*log(M)) for N elements, M of them in the reply",
              "Sorts the elements of a list, a set or a sorted set.");

  void sort(Call call) {
    run(call, /* mayStore= */ true);
  }

  /** Sorts as SORT does, and stores nothing. */
  static final CommandSpec SORT_RO =
      CommandSpec.generic(
              "SORT_RO",
              -2,
              "key [BY pattern] [LIMIT offset count] [GET pattern [GET pattern ...]] [ASC | DESC]"
                  + " [ALPHA]")
          .flags(CommandFlag.READONLY)
          .acl(AclCategory.DANGEROUS, AclCategory.LIST, AclCategory.SET, AclCategory.SORTEDSET)
          .keys(readOnly(1, ACCESS), KeySpec.unknown(KeySpec.Access.RO, ACCESS))
          .gathers()
          .docs(
              "7.0.0",
              "O(N+M*log(M)) for N elements, M of them in the reply",
              "Sorts the elements of a list, a set or a sorted set, without STORE.");

  void sortRo(Call call) {
    run(call, /* mayStore= */ false);
  }

  private void run(Call call, boolean mayStore) {
    SortExecution.run(call, SortQuery.parse(call, mayStore, cluster.get()));
  }
}
