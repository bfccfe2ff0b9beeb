/**
 * A Redis-compatible server for embedding. Compilers and IDEs see the API alone.
 *
 * <p>The module is open, so that the console and the other artifacts of Mini-Redis reach its
 * internal packages at run time, from the module path and from the class path alike.
 */
open module io.miniredis.server {
  requires java.logging;
  requires java.management;
  requires java.naming;
  requires jdk.management;
  requires jdk.net;
  requires jdk.unsupported;
  requires org.slf4j;

  exports io.miniredis.server;
  exports io.miniredis.server.faults;
  exports io.miniredis.server.settings;

  uses io.miniredis.server.cluster.spi.ClusterProvider;
  uses io.miniredis.server.config.table.SettingSource;
  uses io.miniredis.server.console.ConsoleProvider;
  uses io.miniredis.server.engine.Extension;
  uses io.miniredis.server.metrics.EndpointProvider;
  uses io.miniredis.shaded.lucene.codecs.Codec;
  uses io.miniredis.shaded.lucene.codecs.DocValuesFormat;
  uses io.miniredis.shaded.lucene.codecs.KnnVectorsFormat;
  uses io.miniredis.shaded.lucene.codecs.PostingsFormat;

  // As in META-INF/services. Search needs no other services of Lucene.
  provides io.miniredis.server.config.table.SettingSource with
      io.miniredis.server.engine.Extensions$InstalledSettings;
  provides io.miniredis.server.engine.Extension with
      io.miniredis.server.queue.QueueExtension,
      io.miniredis.stack.json.JsonExtension,
      io.miniredis.stack.probabilistic.ProbabilisticExtension,
      io.miniredis.stack.timeseries.TimeSeriesExtension,
      io.miniredis.stack.vectorset.VectorSetExtension,
      io.miniredis.search.SearchExtension;
  provides io.miniredis.shaded.lucene.codecs.Codec with
      io.miniredis.shaded.lucene.codecs.lucene104.Lucene104Codec;
  provides io.miniredis.shaded.lucene.codecs.DocValuesFormat with
      io.miniredis.shaded.lucene.codecs.lucene90.Lucene90DocValuesFormat;
  provides io.miniredis.shaded.lucene.codecs.KnnVectorsFormat with
      io.miniredis.shaded.lucene.codecs.lucene99.Lucene99HnswVectorsFormat,
      io.miniredis.shaded.lucene.codecs.lucene104.Lucene104ScalarQuantizedVectorsFormat,
      io.miniredis.shaded.lucene.codecs.lucene104.Lucene104HnswScalarQuantizedVectorsFormat;
  provides io.miniredis.shaded.lucene.codecs.PostingsFormat with
      io.miniredis.shaded.lucene.codecs.lucene104.Lucene104PostingsFormat;
}
