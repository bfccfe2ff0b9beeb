package io.miniredis.server.scripting;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.persistence.FunctionStore;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.util.List;

/**
 * The function store of a server. Creates the interpreter only when the first function is loaded.
 */
record LazyFunctionStore(Engine engine) implements FunctionStore {
  @Override
  public List<byte[]> sources() {
    Scripting scripting = engine.partIfAny(Scripting.class);
    return scripting == null ? List.of() : scripting.libraries().sources();
  }

  @Override
  public void load(Slice source, boolean replace) throws IOException {
    Scripting.of(engine).libraries().load(source, replace);
  }
}
