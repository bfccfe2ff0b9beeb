package io.miniredis.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.LowerCaseFilter;
import org.apache.lucene.analysis.StopFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.Tokenizer;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.analysis.snowball.SnowballFilter;
import org.apache.lucene.analysis.standard.StandardTokenizer;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.Field.Store;
import org.apache.lucene.document.StringField;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.util.Version;
import org.tartarus.snowball.ext.EnglishStemmer;

/**
 * The peer of a search index in {@code benchmarks/run startup}: Lucene with its default settings,
 * in memory, with one field for the words of a text and one for their stems.
 *
 * <p>Argument: a file with a document on each line. Prints Lucene's version, the number of indexed
 * documents, and the CPU time of the process in seconds.
 */
public final class PlainLucene {
  private static final String WORDS = "words";
  private static final String STEMS = "stems";

  private PlainLucene() {}

  public static void main(String[] arguments) throws IOException {
    IndexWriterConfig config = new IndexWriterConfig(new WordsAndStems());
    int indexed;
    try (IndexWriter writer = new IndexWriter(new ByteBuffersDirectory(), config)) {
      int number = 0;
      for (String text : Files.readAllLines(Path.of(arguments[0]))) {
        Document document = new Document();
        document.add(new StringField("key", "document:" + number++, Store.YES));
        document.add(new TextField(WORDS, text, Store.NO));
        document.add(new TextField(STEMS, text, Store.NO));
        writer.addDocument(document);
      }
      try (DirectoryReader reader = DirectoryReader.open(writer)) {
        indexed = reader.numDocs();
      }
    }
    Duration cpu = ProcessHandle.current().info().totalCpuDuration().orElseThrow();
    System.out.println(Version.LATEST + " " + indexed + " " + cpu.toMillis() / 1000.0);
  }

  private static final class WordsAndStems extends Analyzer {
    WordsAndStems() {
      super(PER_FIELD_REUSE_STRATEGY);
    }

    @Override
    protected TokenStreamComponents createComponents(String field) {
      Tokenizer source = new StandardTokenizer();
      TokenStream words =
          new StopFilter(new LowerCaseFilter(source), EnglishAnalyzer.ENGLISH_STOP_WORDS_SET);
      return new TokenStreamComponents(
          source, field.equals(STEMS) ? new SnowballFilter(words, new EnglishStemmer()) : words);
    }
  }
}
