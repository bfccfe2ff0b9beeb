package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.module.ModuleTypeProvider;
import io.miniredis.server.value.module.ModuleValue;
import java.io.IOException;
import java.util.List;
import java.util.ServiceLoader;

/** The registry of module types, by their names in RDB data. */
final class ModuleTypes {
  private static final List<ModuleTypeProvider> PROVIDERS =
      ServiceLoader.load(ModuleTypeProvider.class, ModuleTypes.class.getClassLoader()).stream()
          .map(ServiceLoader.Provider::get)
          .toList();

  private ModuleTypes() {}

  static ModuleValue read(ModuleDecoder in) throws IOException {
    return switch (in.name()) {
      default -> readProvided(in);
    };
  }

  private static ModuleValue readProvided(ModuleDecoder in) throws IOException {
    for (ModuleTypeProvider provider : PROVIDERS) {
      if (provider.name().equals(in.name())) {
        return provider.read(in);
      }
    }
    throw in.unsupported();
  }
}
