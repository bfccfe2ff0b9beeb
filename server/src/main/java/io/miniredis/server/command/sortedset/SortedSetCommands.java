package io.miniredis.server.command.sortedset;

import io.miniredis.server.command.shared.ElementRemoval;
import io.miniredis.server.engine.CommandList;

/** The sorted-set commands. */
public final class SortedSetCommands {
  private SortedSetCommands() {}

  public static void addTo(CommandList list) {
    if (list.wants("BZMOVE")) list.add(ZMove.BZMOVE, ZMove::bzmove);
    if (list.wants("BZMPOP")) list.add(ZMPop.BZMPOP, ZMPop::bzmpop);
    if (list.wants("BZPOPMAX")) {
      list.add(BlockingSortedSetPop.BZPOPMAX, BlockingSortedSetPop::bzpopmax);
    }
    if (list.wants("BZPOPMIN")) {
      list.add(BlockingSortedSetPop.BZPOPMIN, BlockingSortedSetPop::bzpopmin);
    }
    if (list.wants("ZADD")) list.add(ZAdd.ZADD, new ZAdd());
    if (list.wants("ZCARD")) list.add(ZCard.ZCARD, new ZCard());
    if (list.wants("ZCOUNT")) list.add(ZCount.ZCOUNT, new ZCount());
    if (list.wants("ZDIFF")) list.add(SortedSetCombination.ZDIFF, SortedSetCombination::zdiff);
    if (list.wants("ZDIFFSTORE")) {
      list.add(SortedSetCombination.ZDIFFSTORE, SortedSetCombination::zdiffstore);
    }
    if (list.wants("ZINCRBY")) list.add(ZIncrBy.ZINCRBY, new ZIncrBy());
    if (list.wants("ZINTER")) list.add(SortedSetCombination.ZINTER, SortedSetCombination::zinter);
    if (list.wants("ZINTERCARD")) list.add(ZInterCard.ZINTERCARD, new ZInterCard());
    if (list.wants("ZINTERSTORE")) {
      list.add(SortedSetCombination.ZINTERSTORE, SortedSetCombination::zinterstore);
    }
    if (list.wants("ZLEXCOUNT")) list.add(ZLexCount.ZLEXCOUNT, new ZLexCount());
    if (list.wants("ZMOVE")) list.add(ZMove.ZMOVE, ZMove::zmove);
    if (list.wants("ZMOVEMEMBER")) list.add(ZMoveMember.ZMOVEMEMBER, new ZMoveMember());
    if (list.wants("ZMPOP")) list.add(ZMPop.ZMPOP, ZMPop::zmpop);
    if (list.wants("ZMSCORE")) list.add(ZMScore.ZMSCORE, new ZMScore());
    if (list.wants("ZPOPMAX")) list.add(SortedSetPop.ZPOPMAX, SortedSetPop::zpopmax);
    if (list.wants("ZPOPMIN")) list.add(SortedSetPop.ZPOPMIN, SortedSetPop::zpopmin);
    if (list.wants("ZRANDMEMBER")) list.add(ZRandMember.ZRANDMEMBER, new ZRandMember());
    if (list.wants("ZRANGE")) list.add(ZRange.ZRANGE, ZRange::zrange);
    if (list.wants("ZRANGEBYLEX")) list.add(ZRange.ZRANGEBYLEX, ZRange::zrangebylex);
    if (list.wants("ZRANGEBYSCORE")) list.add(ZRange.ZRANGEBYSCORE, ZRange::zrangebyscore);
    if (list.wants("ZRANGESTORE")) list.add(ZRangeStore.ZRANGESTORE, new ZRangeStore());
    if (list.wants("ZRANK")) list.add(ZRank.ZRANK, ZRank::zrank);
    if (list.wants("ZREM")) list.add(ElementRemoval.ZREM, ElementRemoval::zrem);
    if (list.wants("ZREMRANGEBYLEX")) list.add(ZRemRange.ZREMRANGEBYLEX, ZRemRange::zremrangebylex);
    if (list.wants("ZREMRANGEBYRANK")) {
      list.add(ZRemRange.ZREMRANGEBYRANK, ZRemRange::zremrangebyrank);
    }
    if (list.wants("ZREMRANGEBYSCORE")) {
      list.add(ZRemRange.ZREMRANGEBYSCORE, ZRemRange::zremrangebyscore);
    }
    if (list.wants("ZREVRANGE")) list.add(ZRange.ZREVRANGE, ZRange::zrevrange);
    if (list.wants("ZREVRANGEBYLEX")) list.add(ZRange.ZREVRANGEBYLEX, ZRange::zrevrangebylex);
    if (list.wants("ZREVRANGEBYSCORE")) list.add(ZRange.ZREVRANGEBYSCORE, ZRange::zrevrangebyscore);
    if (list.wants("ZREVRANK")) list.add(ZRank.ZREVRANK, ZRank::zrevrank);
    if (list.wants("ZSCAN")) list.add(ZScan.ZSCAN, new ZScan());
    if (list.wants("ZSCORE")) list.add(ZScore.ZSCORE, new ZScore());
    if (list.wants("ZUNION")) list.add(SortedSetCombination.ZUNION, SortedSetCombination::zunion);
    if (list.wants("ZUNIONSTORE")) {
      list.add(SortedSetCombination.ZUNIONSTORE, SortedSetCombination::zunionstore);
    }
  }
}
