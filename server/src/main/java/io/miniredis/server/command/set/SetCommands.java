package io.miniredis.server.command.set;

import static io.miniredis.server.engine.CommandDefinition.command;

import io.miniredis.server.command.shared.ElementExpiration;
import io.miniredis.server.command.shared.ElementPersist;
import io.miniredis.server.command.shared.ElementRemoval;
import io.miniredis.server.command.shared.ElementTtl;
import io.miniredis.server.engine.CommandDefinition;
import java.util.List;

/** The set commands. */
public final class SetCommands {
  private SetCommands() {}

  public static List<CommandDefinition> all() {

    return List.of(
        command(SAdd.SADD, new SAdd()),
        command(SCard.SCARD, new SCard()),
        command(SAddEx.SADDEX, new SAddEx()),
        command(SetCombination.SDIFF, SetCombination::sdiff),
        command(SetCardinality.SDIFFCARD, SetCardinality::sdiffcard),
        command(SetCombination.SDIFFSTORE, SetCombination::sdiffstore),
        command(ElementExpiration.SEXPIRE, ElementExpiration::sexpire),
        command(ElementExpiration.SEXPIREAT, ElementExpiration::sexpireat),
        command(ElementTtl.SEXPIRETIME, ElementTtl::sexpiretime),
        command(SetCombination.SINTER, SetCombination::sinter),
        command(SetCardinality.SINTERCARD, SetCardinality::sintercard),
        command(SetCombination.SINTERSTORE, SetCombination::sinterstore),
        command(SIsMember.SISMEMBER, new SIsMember()),
        command(SMembers.SMEMBERS, new SMembers()),
        command(SMIsMember.SMISMEMBER, new SMIsMember()),
        command(SMove.SMOVE, new SMove()),
        command(ElementPersist.SPERSIST, ElementPersist::spersist),
        command(ElementExpiration.SPEXPIRE, ElementExpiration::spexpire),
        command(ElementExpiration.SPEXPIREAT, ElementExpiration::spexpireat),
        command(ElementTtl.SPEXPIRETIME, ElementTtl::spexpiretime),
        command(SPop.SPOP, new SPop()),
        command(ElementTtl.SPTTL, ElementTtl::spttl),
        command(SRandMember.SRANDMEMBER, new SRandMember()),
        command(ElementRemoval.SREM, ElementRemoval::srem),
        command(SScan.SSCAN, new SScan()),
        command(ElementTtl.STTL, ElementTtl::sttl),
        command(SetCombination.SUNION, SetCombination::sunion),
        command(SetCardinality.SUNIONCARD, SetCardinality::sunioncard),
        command(SetCombination.SUNIONSTORE, SetCombination::sunionstore));
  }
}
