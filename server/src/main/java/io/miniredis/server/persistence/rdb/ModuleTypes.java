package io.miniredis.server.persistence.rdb;

import io.miniredis.server.value.json.JsonRdbReader;
import io.miniredis.server.value.module.ModuleTypeProvider;
import io.miniredis.server.value.module.ModuleValue;
import io.miniredis.server.value.probabilistic.BloomFilter;
import io.miniredis.server.value.probabilistic.CountMinSketch;
import io.miniredis.server.value.probabilistic.CuckooFilter;
import io.miniredis.server.value.probabilistic.TDigest;
import io.miniredis.server.value.probabilistic.TopK;
import io.miniredis.server.value.timeseries.TimeSeriesCodec;
import io.miniredis.server.value.vectorset.VectorSetCodec;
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
      case "MBbloom--" -> BloomFilter.read(in);
      case "MBbloomCF" -> CuckooFilter.read(in);
      case "CMSk-TYPE" -> CountMinSketch.read(in);
      case "TopK-TYPE" -> TopK.read(in);
      case "TDIS-TYPE" -> TDigest.read(in);
      case "ReJSON-RL" -> JsonRdbReader.read(in);
      case "vectorset" -> VectorSetCodec.read(in);
      case "TSDB-TYPE" -> TimeSeriesCodec.read(in);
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
