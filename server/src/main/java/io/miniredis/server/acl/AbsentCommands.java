package io.miniredis.server.acl;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The names of the commands of extensions, which a server may lack. ACL rules may name them, so
 * that the same ACL file works with and without an extension. A test keeps the lists complete.
 */
public final class AbsentCommands {
  private static final Set<String> STACK =
      names(
          """
          bf.add bf.card bf.debug bf.exists bf.info bf.insert bf.loadchunk bf.madd bf.mexists
          bf.reserve bf.scandump cf.add cf.addnx cf.compact cf.count cf.debug cf.del cf.exists
          cf.info cf.insert cf.insertnx cf.loadchunk cf.mexists cf.reserve cf.scandump
          cms.incrby cms.info
          cms.initbydim cms.initbyprob cms.merge cms.query json.arrappend json.arrindex
          json.arrinsert json.arrlen json.arrpop json.arrtrim json.clear json.debug json.del
          json.forget json.get json.merge json.mget json.mset json.numincrby json.nummultby
          json.numpowby json.objkeys json.objlen json.resp json.set json.strappend json.strlen
          json.toggle json.type tdigest.add tdigest.byrank tdigest.byrevrank tdigest.cdf
          tdigest.create tdigest.info tdigest.max tdigest.merge tdigest.min tdigest.quantile
          tdigest.rank tdigest.reset tdigest.revrank tdigest.trimmed_mean topk.add topk.count
          topk.incrby topk.info topk.list topk.query topk.reserve ts.add ts.alter ts.create
          ts.createrule ts.decrby ts.del ts.deleterule ts.get ts.incrby ts.info ts.madd ts.mget
          ts.mrange ts.mrevrange ts.nrange ts.nrevrange ts.queryindex ts.querylabels ts.range
          ts.read ts.revrange vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember
          vrange vrem vsetattr vsim
          """);

  private static final Set<String> SEARCH =
      names(
          """
          ft._aliasaddifnx ft._aliasdelifx ft._alterifnx ft._createifnx ft._dropifx ft._dropindexifx
          ft._list ft.aggregate ft.aliasadd ft.aliasdel ft.aliaslist ft.aliasupdate ft.alter
          ft.config ft.config|get ft.config|help ft.config|set ft.create ft.cursor ft.cursor|del
          ft.cursor|gc ft.cursor|read ft.del ft.dictadd ft.dictdel ft.dictdump ft.drop ft.dropindex
          ft.explain ft.explaincli ft.get ft.hybrid ft.info ft.mget ft.profile ft.search
          ft.spellcheck ft.sugadd ft.sugdel ft.sugget ft.suglen ft.syndump ft.synupdate ft.tagvals
          """);

  private AbsentCommands() {}

  private static Set<String> names(String words) {
    return Set.of(words.split("\\s+"));
  }

  /** The artifact that has a command, whose name is in lower case; null if no extension has it. */
  public static @Nullable String artifactOf(String name) {
    if (STACK.contains(name)) {
      return "io.miniredis:mini-redis-stack";
    }
    return SEARCH.contains(name) ? "io.miniredis:mini-redis-search" : null;
  }
}
