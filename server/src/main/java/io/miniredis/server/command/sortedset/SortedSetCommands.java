package io.miniredis.server.command.sortedset;

import static io.miniredis.server.engine.CommandDefinition.command;

import io.miniredis.server.command.shared.ElementRemoval;
import io.miniredis.server.engine.CommandDefinition;
import java.util.List;

/** The sorted-set commands. */
public final class SortedSetCommands {
  private SortedSetCommands() {}

  public static List<CommandDefinition> all() {

    return List.of(
        command(ZMove.BZMOVE, ZMove::bzmove),
        command(ZMPop.BZMPOP, ZMPop::bzmpop),
        command(BlockingSortedSetPop.BZPOPMAX, BlockingSortedSetPop::bzpopmax),
        command(BlockingSortedSetPop.BZPOPMIN, BlockingSortedSetPop::bzpopmin),
        command(ZAdd.ZADD, new ZAdd()),
        command(ZCard.ZCARD, new ZCard()),
        command(ZCount.ZCOUNT, new ZCount()),
        command(SortedSetCombination.ZDIFF, SortedSetCombination::zdiff),
        command(SortedSetCombination.ZDIFFSTORE, SortedSetCombination::zdiffstore),
        command(ZIncrBy.ZINCRBY, new ZIncrBy()),
        command(SortedSetCombination.ZINTER, SortedSetCombination::zinter),
        command(ZInterCard.ZINTERCARD, new ZInterCard()),
        command(SortedSetCombination.ZINTERSTORE, SortedSetCombination::zinterstore),
        command(ZLexCount.ZLEXCOUNT, new ZLexCount()),
        command(ZMove.ZMOVE, ZMove::zmove),
        command(ZMoveMember.ZMOVEMEMBER, new ZMoveMember()),
        command(ZMPop.ZMPOP, ZMPop::zmpop),
        command(ZMScore.ZMSCORE, new ZMScore()),
        command(SortedSetPop.ZPOPMAX, SortedSetPop::zpopmax),
        command(SortedSetPop.ZPOPMIN, SortedSetPop::zpopmin),
        command(ZRandMember.ZRANDMEMBER, new ZRandMember()),
        command(ZRange.ZRANGE, ZRange::zrange),
        command(ZRange.ZRANGEBYLEX, ZRange::zrangebylex),
        command(ZRange.ZRANGEBYSCORE, ZRange::zrangebyscore),
        command(ZRangeStore.ZRANGESTORE, new ZRangeStore()),
        command(ZRank.ZRANK, ZRank::zrank),
        command(ElementRemoval.ZREM, ElementRemoval::zrem),
        command(ZRemRange.ZREMRANGEBYLEX, ZRemRange::zremrangebylex),
        command(ZRemRange.ZREMRANGEBYRANK, ZRemRange::zremrangebyrank),
        command(ZRemRange.ZREMRANGEBYSCORE, ZRemRange::zremrangebyscore),
        command(ZRange.ZREVRANGE, ZRange::zrevrange),
        command(ZRange.ZREVRANGEBYLEX, ZRange::zrevrangebylex),
        command(ZRange.ZREVRANGEBYSCORE, ZRange::zrevrangebyscore),
        command(ZRank.ZREVRANK, ZRank::zrevrank),
        command(ZScan.ZSCAN, new ZScan()),
        command(ZScore.ZSCORE, new ZScore()),
        command(SortedSetCombination.ZUNION, SortedSetCombination::zunion),
        command(SortedSetCombination.ZUNIONSTORE, SortedSetCombination::zunionstore));
  }
}
