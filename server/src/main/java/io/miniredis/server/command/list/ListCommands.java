package io.miniredis.server.command.list;

import io.miniredis.server.engine.CommandList;

/** The commands on lists. */
public final class ListCommands {
  private ListCommands() {}

  public static void addTo(CommandList list) {
    if (list.wants("BLMOVE")) list.add(ListMove.BLMOVE, ListMove::blmove);
    if (list.wants("BLMOVEM")) list.add(LMoveM.BLMOVEM, LMoveM::blmovem);
    if (list.wants("BLMPOP")) list.add(LMPop.BLMPOP, LMPop::blmpop);
    if (list.wants("BLPOP")) list.add(BlockingListPop.BLPOP, BlockingListPop::blpop);
    if (list.wants("BRPOP")) list.add(BlockingListPop.BRPOP, BlockingListPop::brpop);
    if (list.wants("BRPOPLPUSH")) list.add(ListMove.BRPOPLPUSH, ListMove::brpoplpush);
    if (list.wants("LINDEX")) list.add(LIndex.LINDEX, new LIndex());
    if (list.wants("LINSERT")) list.add(LInsert.LINSERT, new LInsert());
    if (list.wants("LLEN")) list.add(LLen.LLEN, new LLen());
    if (list.wants("LMOVE")) list.add(ListMove.LMOVE, ListMove::lmove);
    if (list.wants("LMOVEM")) list.add(LMoveM.LMOVEM, LMoveM::lmovem);
    if (list.wants("LMPOP")) list.add(LMPop.LMPOP, LMPop::lmpop);
    if (list.wants("LPOP")) list.add(ListPop.LPOP, ListPop::lpop);
    if (list.wants("LPOS")) list.add(LPos.LPOS, new LPos());
    if (list.wants("LPUSH")) list.add(ListPush.LPUSH, ListPush::lpush);
    if (list.wants("LPUSHX")) list.add(ListPush.LPUSHX, ListPush::lpushx);
    if (list.wants("LRANGE")) list.add(LRange.LRANGE, new LRange());
    if (list.wants("LREM")) list.add(LRem.LREM, new LRem());
    if (list.wants("LSET")) list.add(LSet.LSET, new LSet());
    if (list.wants("LTRIM")) list.add(LTrim.LTRIM, new LTrim());
    if (list.wants("RPOP")) list.add(ListPop.RPOP, ListPop::rpop);
    if (list.wants("RPOPLPUSH")) list.add(ListMove.RPOPLPUSH, ListMove::rpoplpush);
    if (list.wants("RPUSH")) list.add(ListPush.RPUSH, ListPush::rpush);
    if (list.wants("RPUSHX")) list.add(ListPush.RPUSHX, ListPush::rpushx);
  }
}
