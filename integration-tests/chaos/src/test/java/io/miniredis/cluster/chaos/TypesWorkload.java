package io.miniredis.cluster.chaos;

import static io.miniredis.cluster.chaos.ClientThreads.PATIENT_MILLIS;
import static io.miniredis.cluster.chaos.ClientThreads.isError;

import io.miniredis.cluster.testing.RespClient;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/**
 * Changes values of all types, of which some expire. It gives the consistency checks something to
 * disagree about.
 */
final class TypesWorkload implements FeatureWorkload {
  private static final int KEYS_PER_TYPE = 4;

  /** In each command, @ stands for the end of a key and # for a number. */
  private static final List<String> COMMANDS =
      List.of(
          "SET {a}string@ # PX #",
          "INCRBYFLOAT {a}float@ 0.#",
          "SETBIT {a}bits@ # 1",
          "HSET {a}hash@ f# v",
          "HSETEX {a}hash@ PX # FIELDS 1 f# v",
          "RPUSH {a}list@ a# #",
          "LPOP {a}list@",
          "SADD {a}set@ # m#",
          "SPOP {a}set@",
          "ZINCRBY {a}zset@ 0.# m#",
          "GEOADD {a}geo@ 13.# 52.# m#",
          "PFADD {a}hll@ #",
          "XADD {a}stream@ MAXLEN ~ 200 * f #",
          "Q.PUT {a}queue@ # DELAY #",
          "Q.GET {a}queue@ LEASE # TIMEOUT 1",
          "JSON.SET {a}json@ $ [#,{},0.#]",
          "TS.ADD {a}series@ * # RETENTION 60000 ON_DUPLICATE LAST",
          "BF.ADD {a}bloom@ #",
          "CF.ADDNX {a}cuckoo@ #",
          "VADD {a}vectors@ VALUES 3 0.# 1 # e#",
          "CMS.INITBYDIM {a}sketch@ 100 4",
          "CMS.INCRBY {a}sketch@ i# 1",
          "TOPK.RESERVE {a}top@ 5",
          "TOPK.ADD {a}top@ i#",
          "TDIGEST.CREATE {a}quantiles@",
          "TDIGEST.ADD {a}quantiles@ #",
          "PEXPIRE {a}hash@ #0 NX",
          "PEXPIRE {a}set@ #0 NX",
          "PEXPIRE {a}list@ #0 NX",
          "PEXPIRE {a}queue@ #00 NX",
          "PEXPIRE {a}vectors@ #00 NX");

  private final Random random = new Random();
  private int sent;

  @Override
  public void start(ClientThreads clients, List<NodeProcess> nodes) {
    clients.start(nodes, PATIENT_MILLIS, "PING", this::write);
  }

  private String write(RespClient client) throws IOException {
    String pattern = COMMANDS.get(sent % COMMANDS.size());
    String key = String.valueOf(sent / COMMANDS.size() % KEYS_PER_TYPE);
    String reply =
        client.call(pattern.replace("@", key).replace("#", "" + (1 + random.nextInt(900))));
    if (isError(reply) && !reply.contains("already exists")) {
      return reply;
    }
    sent++;
    return "OK";
  }

  @Override
  public void check(Query group, KeyHistory.Verdict verdict) {
    if (sent < COMMANDS.size()) {
      verdict.violations().add("no node has accepted " + COMMANDS.get(sent));
    }
  }

  @Override
  public String summary() {
    return "commands on all types " + sent;
  }
}
