package io.miniredis.search.index;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.search.index.Occurrences.Occurrence;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.lucene.document.DoublePoint;
import org.apache.lucene.document.StringField;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexableField;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class InvertedIndexTest {
  private static final long MAX_BUFFER = 2 * InvertedIndex.FLUSH_BYTES;

  private final List<Runnable> tasks = new ArrayList<>();
  private final List<Throwable> failures = new ArrayList<>();
  private final List<Long> refused = new ArrayList<>();
  private final List<IndexedDocument> documents = new ArrayList<>();
  private final InvertedIndex index =
      new InvertedIndex(
          new Maintenance(
              tasks::add,
              () -> {},
              failures::add,
              (document, cause) -> refused.add(document.id),
              MAX_BUFFER,
              Long.MAX_VALUE,
              name -> name));

  /** Adds a document of 100 words, of which the given number are its own. */
  private void add(int rareWords) {
    IndexedDocument document = new IndexedDocument(new byte[0], 0);
    documents.add(document);
    document.id = documents.size();
    List<Occurrence> words =
        IntStream.range(0, 100)
            .mapToObj(i -> new Occurrence(i + "w" + (i < rareWords ? document.id : 0), i, 0))
            .toList();
    index.add(new BufferedDocument(document, List.of(), words, List.of()));
  }

  private void build(int count, int rareWords) {
    for (int i = 0; i < count; i++) {
      add(rareWords);
      index.applyBackpressure(/* isBuild= */ true);
    }
  }

  private List<IndexedDocument> visible() {
    InvertedIndex.Parts parts = index.retain();
    return Stream.concat(
            parts.segments().all.stream().flatMap(segment -> Arrays.stream(segment.documents)),
            parts.buffer().stream().map(buffered -> buffered.document))
        .toList();
  }

  @Test
  void aBuildWritesOneSegmentForSeveralFlushesAndShowsAllDocumentsAtItsEnd() {
    index.beginLoading();
    build(500, 0);

    index.endLoading();

    assertThat(index.retain().segments().all).hasSize(1);
    assertThat(visible()).containsExactlyElementsOf(documents);
    assertThat(index.bufferBytes()).isZero();
  }

  @Test
  void stagedDocumentsCountAsWorkingMemoryWhichStaysBounded() {
    index.beginLoading();
    do {
      build(1, 50);
    } while (!index.retain().buffer().isEmpty());
    assertThat(index.retain().segments().size()).isZero();
    assertThat(index.bufferBytes()).isGreaterThan(100_000);

    for (int i = 0; i < 1500; i++) {
      build(1, 50);
      assertThat(index.bufferBytes()).isLessThan(MAX_BUFFER);
    }
    assertThat(index.retain().segments().size()).isPositive();
  }

  @Test
  @Tag("slow")
  void aSchemaWithManyFieldsDoesNotMakeEachDocumentASegment() {
    index.beginLoading();
    for (int id = 1; id <= 24; id++) {
      IndexedDocument document = new IndexedDocument(new byte[0], 0);
      document.id = id;
      List<IndexableField> fields =
          IntStream.range(0, 1000)
              .<IndexableField>mapToObj(i -> new DoublePoint(Integer.toString(i), i))
              .toList();
      index.add(new BufferedDocument(document, fields, List.of(), List.of()));
      index.applyBackpressure(/* isBuild= */ true);
    }

    assertThat(index.retain().segments().all).hasSize(2);
  }

  @Test
  void aStagedDocumentCanBeDeleted() {
    index.beginLoading();
    build(200, 0);
    documents.get(3).deletedAt = 1;
    index.delete(documents.get(3));

    index.endLoading();

    assertThat(requireNonNull(index.retain().segments().reader).numDocs()).isEqualTo(199);
  }

  @Test
  void aBuildLeavesRoomInTheBufferSoThatAWriteNeedNotFlush() {
    index.beginLoading();
    for (int i = 0; i < 300; i++) {
      build(1, 0);
      assertThat(index.retain().buffer().stream().mapToLong(each -> each.heapBytes).sum())
          .isLessThanOrEqualTo(MAX_BUFFER / 2);
    }
  }

  @Test
  void aDocumentThatLuceneRefusesDoesNotAffectTheOthers() {
    while (tasks.isEmpty()) {
      IndexedDocument document = new IndexedDocument(new byte[0], 0);
      documents.add(document);
      document.id = documents.size();
      String tag = "x".repeat(document.id == 2 ? IndexWriter.MAX_TERM_LENGTH + 1 : 1);
      StringField field = new StringField("tag", tag, StringField.Store.NO);
      index.add(new BufferedDocument(document, List.of(field), List.of(), List.of()));
    }

    tasks.get(0).run();

    assertThat(failures).isEmpty();
    assertThat(refused).containsExactly(2L);
    assertThat(index.retain().segments().all.get(0).documents).containsExactlyElementsOf(documents);
  }
}
