package io.miniredis.server.command.shared;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Extensions;
import io.miniredis.server.engine.VersionGate;
import io.miniredis.server.engine.spec.RedisModule;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The list of modules in the replies of MODULE LIST and HELLO. */
public final class ModuleListReply {
  private static final List<RedisModule> INSTALLED = List.copyOf(Extensions.modules());

  // Encoded once, since most connections begin with HELLO.
  private static final Map<RedisModule, byte[]> RESP2 = encode(2);
  private static final Map<RedisModule, byte[]> RESP3 = encode(3);

  private ModuleListReply() {}

  /** The modules that clients see. */
  public static List<RedisModule> modules(VersionGate version) {
    List<RedisModule> modules = new ArrayList<>(INSTALLED.size());
    for (RedisModule module : INSTALLED) {
      if (version.has(module)) {
        modules.add(module);
      }
    }
    return modules;
  }

  public static void write(Call call) {
    ReplyWriter reply = call.reply();
    List<RedisModule> modules = modules(call.version());
    reply.array(modules.size());
    for (RedisModule module : modules) {
      byte[] encoded = Objects.requireNonNull((reply.protocol() == 3 ? RESP3 : RESP2).get(module));
      reply.raw(encoded, 0, encoded.length);
    }
  }

  private static Map<RedisModule, byte[]> encode(int protocol) {
    Map<RedisModule, byte[]> encoded = new EnumMap<>(RedisModule.class);
    for (RedisModule module : INSTALLED) {
      ReplyWriter reply = new ReplyWriter();
      reply.protocol(protocol);
      ReplyMap map = new ReplyMap(reply);
      map.put("name", module.label());
      map.put("ver", module.version());
      map.put("path", "");
      map.key("args").array(0);
      map.end();
      encoded.put(module, reply.toBytes());
    }
    return encoded;
  }
}
