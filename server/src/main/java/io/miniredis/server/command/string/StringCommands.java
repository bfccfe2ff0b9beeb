package io.miniredis.server.command.string;

import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.CommandList;
import io.miniredis.server.engine.Engine;

/** The string commands. */
public final class StringCommands {
  private StringCommands() {}

  public static void addTo(CommandList list, ServerParts server) {
    Engine engine = server.engine();
    if (list.wants("APPEND")) list.add(Append.APPEND, new Append());
    if (list.wants("DECR")) list.add(IntegerIncrement.DECR, IntegerIncrement::decr);
    if (list.wants("DECRBY")) list.add(IntegerIncrement.DECRBY, IntegerIncrement::decrby);
    if (list.wants("DELEX")) list.add(DelEx.DELEX, new DelEx());
    if (list.wants("DELIFEQ")) list.add(DelIfEq.DELIFEQ, new DelIfEq());
    if (list.wants("DIGEST")) list.add(Digest.DIGEST, new Digest());
    if (list.wants("GET")) list.add(Get.GET, new Get());
    if (list.wants("GETDEL")) list.add(GetDel.GETDEL, new GetDel());
    if (list.wants("GETEX")) list.add(GetEx.GETEX, new GetEx());
    if (list.wants("GETRANGE")) list.add(Substring.GETRANGE, new Substring());
    if (list.wants("GETSET")) list.add(GetSet.GETSET, new GetSet());
    if (list.wants("INCR")) list.add(IntegerIncrement.INCR, IntegerIncrement::incr);
    if (list.wants("INCRBY")) list.add(IntegerIncrement.INCRBY, IntegerIncrement::incrby);
    if (list.wants("INCRBYFLOAT")) list.add(IncrByFloat.INCRBYFLOAT, new IncrByFloat());
    if (list.wants("INCREX")) list.add(IncrEx.INCREX, new IncrEx());
    if (list.wants("LCS")) list.add(Lcs.LCS, new Lcs(engine.config()));
    if (list.wants("MGET")) list.add(MGet.MGET, new MGet());
    if (list.wants("MSET")) list.add(MSet.MSET, MSet::mset);
    if (list.wants("MSETEX")) list.add(MSetEx.MSETEX, new MSetEx());
    if (list.wants("MSETNX")) list.add(MSet.MSETNX, MSet::msetnx);
    if (list.wants("PSETEX")) list.add(SetEx.PSETEX, SetEx::psetex);
    if (list.wants("SET")) list.add(Set.SET, new Set());
    if (list.wants("SETEX")) list.add(SetEx.SETEX, SetEx::setex);
    if (list.wants("SETNX")) list.add(SetNx.SETNX, new SetNx());
    if (list.wants("SETRANGE")) list.add(SetRange.SETRANGE, new SetRange());
    if (list.wants("STRLEN")) list.add(StrLen.STRLEN, new StrLen());
    if (list.wants("SUBSTR")) list.add(Substring.SUBSTR, new Substring());
  }
}
