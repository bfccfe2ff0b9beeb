package io.miniredis.server.acl;

import java.util.Set;

/**
 * The commands of the search module, which a server may lack. ACL rules may name them, so that the
 * same ACL file works with and without it.
 */
final class AbsentCommands {
  private static final Set<String> NAMES =
      Set.of(
          """
          ft._list ft.aggregate ft.aliasadd ft.aliasdel ft.aliaslist
          ft.aliasupdate ft.alter ft.config ft.config|get ft.config|help ft.config|set ft.create
          ft.cursor ft.cursor|del ft.cursor|read ft.dictadd ft.dictdel ft.dictdump ft.dropindex
          ft.explain ft.explaincli ft.hybrid ft.info ft.profile ft.search ft.spellcheck ft.sugadd
          ft.sugdel ft.sugget ft.suglen ft.syndump ft.synupdate ft.tagvals
          """
              .split("\\s+"));

  private AbsentCommands() {}

  /** Whether a name in lower case is one of them. */
  static boolean contains(String name) {
    return NAMES.contains(name);
  }
}
