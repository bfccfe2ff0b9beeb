package io.miniredis.server.command.hash;

import static io.miniredis.server.engine.CommandDefinition.command;
import static io.miniredis.server.engine.CommandDefinition.container;

import io.miniredis.server.command.shared.ElementExpiration;
import io.miniredis.server.command.shared.ElementPersist;
import io.miniredis.server.command.shared.ElementRemoval;
import io.miniredis.server.command.shared.ElementTtl;
import io.miniredis.server.engine.CommandList;

/** The hash commands. */
public final class HashCommands {
  private HashCommands() {}

  public static void addTo(CommandList list) {
    if (list.wants("HDEL")) list.add(ElementRemoval.HDEL, ElementRemoval::hdel);
    if (list.wants("HEXISTS")) list.add(HExists.HEXISTS, new HExists());
    if (list.wants("HEXPIRE")) list.add(ElementExpiration.HEXPIRE, ElementExpiration::hexpire);
    if (list.wants("HEXPIREAT")) {
      list.add(ElementExpiration.HEXPIREAT, ElementExpiration::hexpireat);
    }
    if (list.wants("HEXPIRETIME")) list.add(ElementTtl.HEXPIRETIME, ElementTtl::hexpiretime);
    if (list.wants("HGET")) list.add(HGet.HGET, new HGet());
    if (list.wants("HGETALL")) list.add(HashReply.HGETALL, HashReply::hgetall);
    if (list.wants("HGETDEL")) list.add(HGetDel.HGETDEL, new HGetDel());
    if (list.wants("HGETEX")) list.add(HGetEx.HGETEX, new HGetEx());
    if (list.wants("HIMPORT")) {
      list.add(
          container(
              HashImport.HIMPORT,
              command(HashImport.HIMPORT_DISCARD, HashImport::discard),
              command(HashImport.HIMPORT_DISCARDALL, HashImport::discardAll),
              command(HashImport.HIMPORT_PREPARE, HashImport::prepare),
              command(HashImport.HIMPORT_SET, HashImport::set)));
    }
    if (list.wants("HINCRBY")) list.add(HIncrBy.HINCRBY, new HIncrBy());
    if (list.wants("HINCRBYFLOAT")) list.add(HIncrByFloat.HINCRBYFLOAT, new HIncrByFloat());
    if (list.wants("HKEYS")) list.add(HashReply.HKEYS, HashReply::hkeys);
    if (list.wants("HLEN")) list.add(HLen.HLEN, new HLen());
    if (list.wants("HMGET")) list.add(HMGet.HMGET, new HMGet());
    if (list.wants("HMSET")) list.add(HashFieldWriter.HMSET, HashFieldWriter::hmset);
    if (list.wants("HPERSIST")) list.add(ElementPersist.HPERSIST, ElementPersist::hpersist);
    if (list.wants("HPEXPIRE")) list.add(ElementExpiration.HPEXPIRE, ElementExpiration::hpexpire);
    if (list.wants("HPEXPIREAT")) {
      list.add(ElementExpiration.HPEXPIREAT, ElementExpiration::hpexpireat);
    }
    if (list.wants("HPEXPIRETIME")) list.add(ElementTtl.HPEXPIRETIME, ElementTtl::hpexpiretime);
    if (list.wants("HPTTL")) list.add(ElementTtl.HPTTL, ElementTtl::hpttl);
    if (list.wants("HRANDFIELD")) list.add(HRandField.HRANDFIELD, new HRandField());
    if (list.wants("HSCAN")) list.add(HScan.HSCAN, new HScan());
    if (list.wants("HSET")) list.add(HashFieldWriter.HSET, HashFieldWriter::hset);
    if (list.wants("HSETEX")) list.add(HSetEx.HSETEX, new HSetEx());
    if (list.wants("HSETNX")) list.add(HSetNx.HSETNX, new HSetNx());
    if (list.wants("HSTRLEN")) list.add(HStrLen.HSTRLEN, new HStrLen());
    if (list.wants("HTTL")) list.add(ElementTtl.HTTL, ElementTtl::httl);
    if (list.wants("HVALS")) list.add(HashReply.HVALS, HashReply::hvals);
  }
}
