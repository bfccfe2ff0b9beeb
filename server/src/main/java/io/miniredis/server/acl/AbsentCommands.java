package io.miniredis.server.acl;

import java.util.Set;

/**
 * The commands and categories of Redis 8 that this server lacks, those of its modules. ACL rules
 * may name them, so that the same ACL file works on both.
 */
final class AbsentCommands {
  private static final Set<String> NAMES =
      Set.of(
          """
          bf.add bf.card bf.debug
          bf.exists bf.info bf.insert bf.loadchunk bf.madd bf.mexists bf.reserve bf.scandump cf.add
          cf.addnx cf.count cf.debug cf.del cf.exists cf.info cf.insert cf.insertnx cf.loadchunk
          cf.mexists cf.reserve cf.scandump cms.incrby cms.info cms.initbydim cms.initbyprob
          cms.merge cms.query ft._list ft.aggregate ft.aliasadd ft.aliasdel ft.aliaslist
          ft.aliasupdate ft.alter ft.config ft.config|get ft.config|help ft.config|set ft.create
          ft.cursor ft.cursor|del ft.cursor|read ft.dictadd ft.dictdel ft.dictdump ft.dropindex
          ft.explain ft.explaincli ft.hybrid ft.info ft.profile ft.search ft.spellcheck ft.sugadd
          ft.sugdel ft.sugget ft.suglen ft.syndump ft.synupdate ft.tagvals json.arrappend
          json.arrindex json.arrinsert json.arrlen json.arrpop json.arrtrim json.clear json.debug
          json.debug|help json.debug|memory json.del json.forget json.get json.merge json.mget
          json.mset json.numincrby json.nummultby json.numpowby json.objkeys json.objlen json.resp
          json.set json.strappend json.strlen json.toggle json.type tdigest.add tdigest.byrank
          tdigest.byrevrank tdigest.cdf tdigest.create tdigest.info tdigest.max tdigest.merge
          tdigest.min tdigest.quantile tdigest.rank tdigest.reset tdigest.revrank
          tdigest.trimmed_mean topk.add topk.count topk.incrby topk.info topk.list topk.query
          topk.reserve ts.add ts.alter ts.create ts.createrule ts.decrby ts.del ts.deleterule ts.get
          ts.incrby ts.info ts.madd ts.mget ts.mrange ts.mrevrange ts.nrange ts.nrevrange
          ts.queryindex ts.querylabels ts.range ts.read ts.revrange vadd vcard vdim vemb vgetattr
          vinfo vismember vlinks vrandmember vrange vrem vsetattr vsim
          """
              .split("\\s+"));

  private AbsentCommands() {}

  /** Whether a name in lower case is one of them; that of a category begins with an at sign. */
  static boolean contains(String name) {
    return NAMES.contains(name);
  }
}
