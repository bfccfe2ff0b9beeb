package io.miniredis.server.value.module;

import java.io.IOException;

/** A module type in another jar, which {@link java.util.ServiceLoader} finds. */
public interface ModuleTypeProvider {
  /** The nine characters of the type's name. */
  String name();

  /** Decodes the fields that {@link ModuleValue#write} wrote. */
  ModuleValue read(ModuleInput in) throws IOException;
}
