package io.miniredis.server.command.list;

import static io.miniredis.server.engine.CommandDefinition.command;

import io.miniredis.server.engine.CommandDefinition;
import java.util.List;

/** The commands on lists. */
public final class ListCommands {
  private ListCommands() {}

  public static List<CommandDefinition> all() {

    return List.of(
        command(ListMove.BLMOVE, ListMove::blmove),
        command(LMoveM.BLMOVEM, LMoveM::blmovem),
        command(LMPop.BLMPOP, LMPop::blmpop),
        command(BlockingListPop.BLPOP, BlockingListPop::blpop),
        command(BlockingListPop.BRPOP, BlockingListPop::brpop),
        command(ListMove.BRPOPLPUSH, ListMove::brpoplpush),
        command(LIndex.LINDEX, new LIndex()),
        command(LInsert.LINSERT, new LInsert()),
        command(LLen.LLEN, new LLen()),
        command(ListMove.LMOVE, ListMove::lmove),
        command(LMoveM.LMOVEM, LMoveM::lmovem),
        command(LMPop.LMPOP, LMPop::lmpop),
        command(ListPop.LPOP, ListPop::lpop),
        command(LPos.LPOS, new LPos()),
        command(ListPush.LPUSH, ListPush::lpush),
        command(ListPush.LPUSHX, ListPush::lpushx),
        command(LRange.LRANGE, new LRange()),
        command(LRem.LREM, new LRem()),
        command(LSet.LSET, new LSet()),
        command(LTrim.LTRIM, new LTrim()),
        command(ListPop.RPOP, ListPop::rpop),
        command(ListMove.RPOPLPUSH, ListMove::rpoplpush),
        command(ListPush.RPUSH, ListPush::rpush),
        command(ListPush.RPUSHX, ListPush::rpushx));
  }
}
