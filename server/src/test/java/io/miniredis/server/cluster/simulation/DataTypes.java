package io.miniredis.server.cluster.simulation;

import java.util.ArrayList;
import java.util.List;

/**
 * A key of each type, for a {@link ReplayWorkload}. Most of the writes depend on the time or on
 * chance, so the log must have their effects. A replication group has the keys in two databases,
 * and a function library.
 */
final class DataTypes implements ReplayWorkload.Subject {
  /** A key begins with @, and each # stands for a small number. */
  private static final List<String> WRITES =
      List.of(
          "SET @n # EX 9000#",
          "GETEX @n PX 9000000#",
          "INCRBYFLOAT @n 0.#",
          "EXPIRE @s 9000#",
          "PERSIST @s",
          "SADD @s # # # a#",
          "SPOP @s",
          "SPOP @s 2",
          "HSET @h f# #",
          "HINCRBYFLOAT @h f# 0.#",
          "HEXPIRE @h 9000# FIELDS 1 f#",
          "ZADD @z # m# # m#",
          "BZPOPMIN @z 0",
          "RPUSH @l # #",
          "BLMOVE @l @l LEFT RIGHT 0",
          "SORT @s ALPHA STORE @l",
          "XADD @x MAXLEN ~ 5 * f #",
          "XGROUP CREATE @x g 0 MKSTREAM",
          "XREADGROUP GROUP g c# COUNT 1 STREAMS @x >",
          "XAUTOCLAIM @x g c# 0 0 COUNT 1",
          "DEL @l @z",
          "EVAL redis.call('SPOP',KEYS[1]);redis.call('SET',KEYS[2],redis.call('TIME')[2]) 2 @s @n",
          "EVAL redis.call('RPUSH',KEYS[1],#);redis.call('INCR',KEYS[1]) 1 @l");

  private static final List<String> WRITES_OF_DATABASES =
      List.of(
          "SELECT 2",
          "SELECT 3",
          "MOVE @s 2",
          "COPY @h @h DB 3 REPLACE",
          "SWAPDB 2 3",
          "FLUSHDB",
          "EVAL redis.call('SELECT',2);redis.call('SADD',KEYS[1],#) 1 @s",
          "FUNCTION LOAD REPLACE #!lua\tname=lib\nredis.register_function('f#',function()end)",
          "FUNCTION DELETE lib");

  private final Simulation simulation;
  private final String tag;
  private final boolean hasDatabases;
  private final List<String> description = new ArrayList<>();

  DataTypes(Simulation simulation, String tag) {
    this.simulation = simulation;
    this.tag = tag;
    hasDatabases = !simulation.shape.hasSlots();
    if (hasDatabases) {
      description.addAll(List.of("FUNCTION LIST WITHCODE", "SELECT 2"));
      describeKeys();
      description.add("SELECT 3");
    }
    describeKeys();
  }

  private void describeKeys() {
    for (String command :
        List.of(
            "DEBUG DIGEST-VALUE @n @s @h @z @l @x",
            "PEXPIRETIME @n",
            "PEXPIRETIME @s",
            "HPEXPIRETIME @h FIELDS 3 f0 f1 f2",
            "XPENDING @x g")) {
      description.add(command.replace("@", tag));
    }
  }

  @Override
  public List<String> description() {
    return description;
  }

  @Override
  public List<String> writes() {
    List<String> writes = new ArrayList<>();
    for (int i = simulation.random.nextInt(6); i >= 0; i--) {
      boolean spansDatabases = hasDatabases && simulation.oneIn(4);
      String write = simulation.anyOf(spansDatabases ? WRITES_OF_DATABASES : WRITES);
      while (write.matches("(?s).*#(?!!).*")) {
        write = write.replaceFirst("#(?!!)", Integer.toString(simulation.random.nextInt(5)));
      }
      writes.add(write.replace("@", tag));
    }
    return writes;
  }
}
