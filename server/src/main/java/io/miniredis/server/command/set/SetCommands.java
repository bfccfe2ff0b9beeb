package io.miniredis.server.command.set;

import io.miniredis.server.command.shared.ElementExpiration;
import io.miniredis.server.command.shared.ElementPersist;
import io.miniredis.server.command.shared.ElementRemoval;
import io.miniredis.server.command.shared.ElementTtl;
import io.miniredis.server.engine.CommandList;

/** The set commands. */
public final class SetCommands {
  private SetCommands() {}

  public static void addTo(CommandList list) {
    if (list.wants("SADD")) list.add(SAdd.SADD, new SAdd());
    if (list.wants("SCARD")) list.add(SCard.SCARD, new SCard());
    if (list.wants("SADDEX")) list.add(SAddEx.SADDEX, new SAddEx());
    if (list.wants("SDIFF")) list.add(SetCombination.SDIFF, SetCombination::sdiff);
    if (list.wants("SDIFFCARD")) list.add(SetCardinality.SDIFFCARD, SetCardinality::sdiffcard);
    if (list.wants("SDIFFSTORE")) list.add(SetCombination.SDIFFSTORE, SetCombination::sdiffstore);
    if (list.wants("SEXPIRE")) list.add(ElementExpiration.SEXPIRE, ElementExpiration::sexpire);
    if (list.wants("SEXPIREAT")) {
      list.add(ElementExpiration.SEXPIREAT, ElementExpiration::sexpireat);
    }
    if (list.wants("SEXPIRETIME")) list.add(ElementTtl.SEXPIRETIME, ElementTtl::sexpiretime);
    if (list.wants("SINTER")) list.add(SetCombination.SINTER, SetCombination::sinter);
    if (list.wants("SINTERCARD")) list.add(SetCardinality.SINTERCARD, SetCardinality::sintercard);
    if (list.wants("SINTERSTORE")) {
      list.add(SetCombination.SINTERSTORE, SetCombination::sinterstore);
    }
    if (list.wants("SISMEMBER")) list.add(SIsMember.SISMEMBER, new SIsMember());
    if (list.wants("SMEMBERS")) list.add(SMembers.SMEMBERS, new SMembers());
    if (list.wants("SMISMEMBER")) list.add(SMIsMember.SMISMEMBER, new SMIsMember());
    if (list.wants("SMOVE")) list.add(SMove.SMOVE, new SMove());
    if (list.wants("SPERSIST")) list.add(ElementPersist.SPERSIST, ElementPersist::spersist);
    if (list.wants("SPEXPIRE")) list.add(ElementExpiration.SPEXPIRE, ElementExpiration::spexpire);
    if (list.wants("SPEXPIREAT")) {
      list.add(ElementExpiration.SPEXPIREAT, ElementExpiration::spexpireat);
    }
    if (list.wants("SPEXPIRETIME")) list.add(ElementTtl.SPEXPIRETIME, ElementTtl::spexpiretime);
    if (list.wants("SPOP")) list.add(SPop.SPOP, new SPop());
    if (list.wants("SPTTL")) list.add(ElementTtl.SPTTL, ElementTtl::spttl);
    if (list.wants("SRANDMEMBER")) list.add(SRandMember.SRANDMEMBER, new SRandMember());
    if (list.wants("SREM")) list.add(ElementRemoval.SREM, ElementRemoval::srem);
    if (list.wants("SSCAN")) list.add(SScan.SSCAN, new SScan());
    if (list.wants("STTL")) list.add(ElementTtl.STTL, ElementTtl::sttl);
    if (list.wants("SUNION")) list.add(SetCombination.SUNION, SetCombination::sunion);
    if (list.wants("SUNIONCARD")) list.add(SetCardinality.SUNIONCARD, SetCardinality::sunioncard);
    if (list.wants("SUNIONSTORE")) {
      list.add(SetCombination.SUNIONSTORE, SetCombination::sunionstore);
    }
  }
}
