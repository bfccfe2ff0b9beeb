package io.miniredis.server.command.hash;

import static io.miniredis.server.engine.CommandDefinition.command;
import static io.miniredis.server.engine.CommandDefinition.container;

import io.miniredis.server.command.shared.ElementExpiration;
import io.miniredis.server.command.shared.ElementPersist;
import io.miniredis.server.command.shared.ElementRemoval;
import io.miniredis.server.command.shared.ElementTtl;
import io.miniredis.server.engine.CommandDefinition;
import java.util.List;

/** The hash commands. */
public final class HashCommands {
  private HashCommands() {}

  public static List<CommandDefinition> all() {

    return List.of(
        command(ElementRemoval.HDEL, ElementRemoval::hdel),
        command(HExists.HEXISTS, new HExists()),
        command(ElementExpiration.HEXPIRE, ElementExpiration::hexpire),
        command(ElementExpiration.HEXPIREAT, ElementExpiration::hexpireat),
        command(ElementTtl.HEXPIRETIME, ElementTtl::hexpiretime),
        command(HGet.HGET, new HGet()),
        command(HashReply.HGETALL, HashReply::hgetall),
        command(HGetDel.HGETDEL, new HGetDel()),
        command(HGetEx.HGETEX, new HGetEx()),
        container(
            HashImport.HIMPORT,
            command(HashImport.HIMPORT_DISCARD, HashImport::discard),
            command(HashImport.HIMPORT_DISCARDALL, HashImport::discardAll),
            command(HashImport.HIMPORT_PREPARE, HashImport::prepare),
            command(HashImport.HIMPORT_SET, HashImport::set)),
        command(HIncrBy.HINCRBY, new HIncrBy()),
        command(HIncrByFloat.HINCRBYFLOAT, new HIncrByFloat()),
        command(HashReply.HKEYS, HashReply::hkeys),
        command(HLen.HLEN, new HLen()),
        command(HMGet.HMGET, new HMGet()),
        command(HashFieldWriter.HMSET, HashFieldWriter::hmset),
        command(ElementPersist.HPERSIST, ElementPersist::hpersist),
        command(ElementExpiration.HPEXPIRE, ElementExpiration::hpexpire),
        command(ElementExpiration.HPEXPIREAT, ElementExpiration::hpexpireat),
        command(ElementTtl.HPEXPIRETIME, ElementTtl::hpexpiretime),
        command(ElementTtl.HPTTL, ElementTtl::hpttl),
        command(HRandField.HRANDFIELD, new HRandField()),
        command(HScan.HSCAN, new HScan()),
        command(HashFieldWriter.HSET, HashFieldWriter::hset),
        command(HSetEx.HSETEX, new HSetEx()),
        command(HSetNx.HSETNX, new HSetNx()),
        command(HStrLen.HSTRLEN, new HStrLen()),
        command(ElementTtl.HTTL, ElementTtl::httl),
        command(HashReply.HVALS, HashReply::hvals));
  }
}
