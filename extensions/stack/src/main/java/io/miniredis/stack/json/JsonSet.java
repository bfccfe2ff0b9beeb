package io.miniredis.stack.json;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeySpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;

/** JSON.SET and JSON.MSET: replace the matches of a path, or add the member that it names. */
final class JsonSet {
  private static final KeyspaceEvent SET = KeyspaceEvent.module("json.set");

  private JsonSet() {}

  static final CommandSpec JSON_SET =
      JsonSpecs.growing(
              "JSON.SET",
              -4,
              "key path json [NX | XX] [FPHA <BF16 | FP16 | FP32 | FP64>] [FORMAT <STRING | JSON>]")
          .docs("1.0.0", JsonSpecs.COMPLEXITY, "Sets a JSON document or values in it.");

  /** Checked in this order: options, type of the key, value, path. */
  static void set(Call call) {
    new JsonAssignment(call, /* merges= */ false).execute(SET);
  }

  static final CommandSpec JSON_MSET =
      JsonSpecs.json("JSON.MSET", -4, "key path json [key path json ...]")
          .flags(CommandFlag.WRITE)
          .denyOom()
          .reservesMore()
          .keys(KeySpec.readWrite(1, KeySpec.Use.ACCESS, KeySpec.Use.UPDATE).range(-1, 3, 0))
          .docs("2.6.0", JsonSpecs.COMPLEXITY, "Sets values in several JSON documents.");

  /** Checks every triplet against the documents as they were, and changes nothing on an error. */
  static void setAll(Call call) {
    if (call.argc() % 3 != 1) {
      throw CommandError.arity(call.spec());
    }
    new JsonAssignment(call, /* merges= */ false).executeAll();
  }
}
