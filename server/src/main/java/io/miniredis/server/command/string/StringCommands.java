package io.miniredis.server.command.string;

import static io.miniredis.server.engine.CommandDefinition.command;

import io.miniredis.server.command.shared.ServerParts;
import io.miniredis.server.engine.CommandDefinition;
import io.miniredis.server.engine.Engine;
import java.util.List;

/** The string commands. */
public final class StringCommands {
  private StringCommands() {}

  public static List<CommandDefinition> all(ServerParts server) {
    Engine engine = server.engine();
    return List.of(
        command(Append.APPEND, new Append()),
        command(IntegerIncrement.DECR, IntegerIncrement::decr),
        command(IntegerIncrement.DECRBY, IntegerIncrement::decrby),
        command(DelEx.DELEX, new DelEx()),
        command(DelIfEq.DELIFEQ, new DelIfEq()),
        command(Digest.DIGEST, new Digest()),
        command(Get.GET, new Get()),
        command(GetDel.GETDEL, new GetDel()),
        command(GetEx.GETEX, new GetEx()),
        command(Substring.GETRANGE, new Substring()),
        command(GetSet.GETSET, new GetSet()),
        command(IntegerIncrement.INCR, IntegerIncrement::incr),
        command(IntegerIncrement.INCRBY, IntegerIncrement::incrby),
        command(IncrByFloat.INCRBYFLOAT, new IncrByFloat()),
        command(IncrEx.INCREX, new IncrEx()),
        command(Lcs.LCS, new Lcs(engine.config())),
        command(MGet.MGET, new MGet()),
        command(MSet.MSET, MSet::mset),
        command(MSetEx.MSETEX, new MSetEx()),
        command(MSet.MSETNX, MSet::msetnx),
        command(SetEx.PSETEX, SetEx::psetex),
        command(Set.SET, new Set()),
        command(SetEx.SETEX, SetEx::setex),
        command(SetNx.SETNX, new SetNx()),
        command(SetRange.SETRANGE, new SetRange()),
        command(StrLen.STRLEN, new StrLen()),
        command(Substring.SUBSTR, new Substring()));
  }
}
