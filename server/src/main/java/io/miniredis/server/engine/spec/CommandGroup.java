package io.miniredis.server.engine.spec;

import java.util.EnumSet;
import org.jspecify.annotations.Nullable;

/** The group a command belongs to in COMMAND DOCS, and the ACL category that comes with it. */
public enum CommandGroup {
  GENERIC("generic", AclCategory.KEYSPACE),
  STRING("string", AclCategory.STRING),
  LIST("list", AclCategory.LIST),
  SET("set", AclCategory.SET),
  SORTED_SET("sorted-set", AclCategory.SORTEDSET),
  HASH("hash", AclCategory.HASH),
  PUBSUB("pubsub", AclCategory.PUBSUB),
  TRANSACTIONS("transactions", AclCategory.TRANSACTION),
  CONNECTION("connection", AclCategory.CONNECTION),
  SERVER("server", null),
  SCRIPTING("scripting", AclCategory.SCRIPTING),
  HYPERLOGLOG("hyperloglog", AclCategory.HYPERLOGLOG),
  CLUSTER("cluster", null),
  SENTINEL("sentinel", null),
  GEO("geo", AclCategory.GEO),
  STREAM("stream", AclCategory.STREAM),
  BITMAP("bitmap", AclCategory.BITMAP),
  ARRAY("array", AclCategory.ARRAY),
  QUEUE("queue", AclCategory.QUEUE),
  BLOOM(RedisModule.BLOOM, AclCategory.BLOOM),
  CUCKOO(RedisModule.BLOOM, AclCategory.CUCKOO),
  CMS(RedisModule.BLOOM, AclCategory.CMS),
  TOPK(RedisModule.BLOOM, AclCategory.TOPK),
  TDIGEST(RedisModule.BLOOM, AclCategory.TDIGEST),
  JSON(RedisModule.JSON, AclCategory.JSON),
  SEARCH(RedisModule.SEARCH, AclCategory.SEARCH),
  TIMESERIES(RedisModule.TIMESERIES, AclCategory.TIMESERIES),
  VECTORSET(RedisModule.VECTORSET, null);

  private final String label;
  private final @Nullable AclCategory category;
  private final @Nullable RedisModule module;

  CommandGroup(String label, @Nullable AclCategory category) {
    this.label = label;
    this.category = category;
    this.module = null;
  }

  CommandGroup(RedisModule module, @Nullable AclCategory category) {
    this.label = "module";
    this.category = category;
    this.module = module;
  }

  /** The module that has these commands in Redis; null for its core. */
  public @Nullable RedisModule module() {
    return module;
  }

  public String label() {
    return label;
  }

  EnumSet<AclCategory> categories() {
    return category == null ? EnumSet.noneOf(AclCategory.class) : EnumSet.of(category);
  }

  EnumSet<CommandFlag> flags() {
    return module == null ? EnumSet.noneOf(CommandFlag.class) : EnumSet.of(CommandFlag.MODULE);
  }
}
