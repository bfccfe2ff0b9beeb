package io.miniredis.search.index;

import static io.miniredis.search.index.InvertedIndex.unchecked;

import io.miniredis.search.argument.SearchError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.WildcardQuery;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.automaton.Automaton;
import org.apache.lucene.util.automaton.CompiledAutomaton;
import org.apache.lucene.util.automaton.LevenshteinAutomata;
import org.apache.lucene.util.automaton.Operations;
import org.apache.lucene.util.automaton.TooComplexToDeterminizeException;
import org.jspecify.annotations.Nullable;

/**
 * The terms of one Lucene field in a point-in-time view of an index: those in Lucene's segments,
 * and those of documents not yet flushed. Deleted documents do not count, so flushes and merges
 * change no result.
 */
public final class TermDictionary {
  private static final int MAX_AUTOMATON_LENGTH = 64;

  // The costs of operations, in steps (the unit in which queries measure their work).
  private static final int SEEK_STEPS = 16;
  private static final int AUTOMATON_STEPS = 2048;
  private static final int STATE_STEPS = 256;

  private final IndexView view;
  private final String field;

  /**
   * A cursor for each segment, created by its first lookup. Lucene's cursor over all segments would
   * begin by reading the first term of each.
   */
  private final @Nullable TermsEnum[] cursors;

  /**
   * The terms of each document not yet flushed to Lucene, oldest document first; empty for a
   * deleted document.
   */
  private final List<Map<BytesRef, int[]>> buffer = new ArrayList<>();

  // Where the term that was last looked up occurs: in which of Lucene's segments, and in which
  // unflushed documents.
  private final boolean[] isInSegment;
  private List<BufferedPostings.Posting> inBuffer = List.of();

  TermDictionary(IndexView view, String field) {
    this.view = view;
    this.field = field;
    cursors = new TermsEnum[view.segments.all.size()];
    isInSegment = new boolean[cursors.length];
    for (BufferedDocument buffered : view.buffer) {
      buffer.add(view.has(buffered.document) ? buffered.terms(field, view.work()) : Map.of());
    }
  }

  /** The number of documents with a term. */
  public int documentFrequency(String term) {
    return unchecked(() -> frequency(term, view.hasDeletions()));
  }

  /**
   * Returns an upper bound of the number of documents that contain a term. It is cheap because it
   * visits no documents, and so may count deleted ones.
   */
  public int maxDocumentFrequency(String term) {
    return unchecked(() -> frequency(term, false));
  }

  private int frequency(String term, boolean skipsDeleted) throws IOException {
    find(term);
    int count = inBuffer.size();
    for (int i = 0; i < cursors.length; i++) {
      if (isInSegment[i]) {
        int base = view.segments.bases[i];
        count += skipsDeleted ? countLive(cursor(i), base, Integer.MAX_VALUE) : cursor(i).docFreq();
      }
    }
    return count;
  }

  private void find(String term) throws IOException {
    view.work().accept((long) SEEK_STEPS * view.segments() + buffer.size() / 2);
    BytesRef bytes = TermBytes.encode(term);
    inBuffer = new ArrayList<>();
    for (int i = 0; i < buffer.size(); i++) {
      int[] occurrences = buffer.get(i).get(bytes);
      if (occurrences != null) {
        inBuffer.add(new BufferedPostings.Posting(view.segments.size() + i, occurrences));
      }
    }
    long hash = TermSketch.hash(bytes);
    for (int i = 0; i < cursors.length; i++) {
      isInSegment[i] =
          view.segments.all.get(i).mayContain(field, hash) && cursor(i).seekExact(bytes);
    }
  }

  private TermsEnum cursor(int segment) throws IOException {
    TermsEnum cursor = cursors[segment];
    if (cursor == null) {
      Terms terms = view.segments.terms(segment, field);
      cursor = terms == null ? TermsEnum.EMPTY : terms.iterator();
      cursors[segment] = cursor;
    }
    return cursor;
  }

  /**
   * Returns the postings of the term that was last passed to {@link #documentFrequency} or {@link
   * #maxDocumentFrequency}.
   */
  public PostingsEnum postings(int flags) throws IOException {
    @Nullable PostingsEnum[] flushed = new PostingsEnum[cursors.length];
    for (int i = 0; i < cursors.length; i++) {
      flushed[i] = isInSegment[i] ? cursor(i).postings(null, flags) : null;
    }
    return new BufferedPostings(flushed, view.segments.bases, inBuffer);
  }

  /**
   * Returns the numbers of the documents that contain any of the terms, including deleted
   * documents.
   */
  BitSet documentsWithAny(List<String> any) {
    return unchecked(() -> {
      BitSet numbers = new BitSet();
      for (String term : any) {
        find(term);
        PostingsEnum postings = postings(PostingsEnum.NONE);
        while (postings.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
          numbers.set(postings.docID());
        }
      }
      return numbers;
    });
  }

  /** Counts the visible documents of a cursor's term, whose numbers begin at {@code base}. */
  private int countLive(TermsEnum term, int base, int enough) throws IOException {
    if (!view.hasDeletions()) {
      return term.docFreq();
    }
    view.work().accept(Math.min(enough, term.docFreq()));
    PostingsEnum postings = term.postings(null, PostingsEnum.NONE);
    int count = 0;
    while (count < enough && postings.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
      count += view.has(view.document(base + postings.docID())) ? 1 : 0;
    }
    return count;
  }

  /** Returns all terms, sorted by their bytes. */
  public List<String> all() {
    List<String> all = new ArrayList<>();
    visit(null, term -> true, all::add);
    return all;
  }

  /**
   * Passes the terms that match a pattern with {@code *}, {@code ?} and backslashes to a visitor.
   *
   * @throws io.miniredis.server.engine.spec.CommandError if its automaton would be too large
   */
  public void matching(String pattern, Consumer<String> visitor) {
    if (pattern.startsWith("*") || pattern.startsWith("?")) {
      // Charge the query for the whole dictionary: with a leading wildcard, Lucene tests every
      // term.
      view.work().accept(view.segments.terms.count() + view.segments.size());
    }
    try {
      visit(
          WildcardQuery.toAutomaton(
              new Term("", TermBytes.escape(pattern)), Operations.DEFAULT_DETERMINIZE_WORK_LIMIT),
          term -> true,
          visitor);
    } catch (TooComplexToDeterminizeException e) {
      throw SearchError.LIMIT_OVER.of("Wildcard pattern is too complex");
    }
  }

  /** Passes the terms within a Levenshtein distance of a word to a visitor. */
  public void similar(String word, int distance, Consumer<String> visitor) {
    // Building a Levenshtein automaton is not worth it for a single document, as when a query
    // checks whether a changed key still matches.
    if (view.numbers() > 1
        && distance <= LevenshteinAutomata.MAXIMUM_SUPPORTED_DISTANCE
        && word.length() <= MAX_AUTOMATON_LENGTH) {
      visit(
          new LevenshteinAutomata(TermBytes.escape(word), false).toAutomaton(distance),
          term -> true,
          visitor);
      return;
    }
    visit(null, term -> isWithin(word, term, distance), visitor);
  }

  /** Whether two words are within a Levenshtein distance. */
  public static boolean isWithin(String a, String b, int distance) {
    // A code point has at most two chars, so the lengths alone reject most pairs with a long word.
    return a.length() <= 2 * (b.length() + distance)
        && b.length() <= 2 * (a.length() + distance)
        && isWithin(a.codePoints().toArray(), 0, b.codePoints().toArray(), 0, distance);
  }

  /**
   * Whether {@code a} from {@code i} on and {@code b} from {@code j} on differ by at most {@code
   * edits} edits. It tries substitution, deletion and insertion at the first difference,
   * recursively, which is cheap for few edits.
   */
  private static boolean isWithin(int[] a, int i, int[] b, int j, int edits) {
    if (Math.abs((a.length - i) - (b.length - j)) > edits) {
      return false;
    }
    int same = Arrays.mismatch(a, i, a.length, b, j, b.length);
    int x = i + same;
    int y = j + same;
    return same < 0
        || x == a.length
        || y == b.length
        || isWithin(a, x + 1, b, y + 1, edits - 1)
        || isWithin(a, x + 1, b, y, edits - 1)
        || isWithin(a, x, b, y + 1, edits - 1);
  }

  private void visit(
      @Nullable Automaton automaton, Predicate<String> filter, Consumer<String> visitor) {
    view.work()
        .accept(
            AUTOMATON_STEPS
                + (automaton == null ? 0L : (long) STATE_STEPS * automaton.getNumStates()));
    CompiledAutomaton compiled =
        automaton == null ? null : new CompiledAutomaton(automaton, false, true);
    NavigableSet<BytesRef> buffered = bufferedTerms(compiled);
    Consumer<BytesRef> offer =
        bytes -> {
          String term = TermBytes.decode(bytes);
          if (filter.test(term)) {
            visitor.accept(term);
          }
        };
    try {
      Terms terms = view.segments.terms(field);
      TermsEnum flushed =
          terms == null
              ? TermsEnum.EMPTY
              : compiled == null ? terms.iterator() : compiled.getTermsEnum(terms);
      for (BytesRef bytes = flushed.next(); bytes != null; bytes = flushed.next()) {
        view.work().accept(SEEK_STEPS);
        while (!buffered.isEmpty() && buffered.first().compareTo(bytes) < 0) {
          offer.accept(buffered.pollFirst());
        }
        if (buffered.remove(bytes) || countLive(flushed, 0, 1) > 0) {
          offer.accept(bytes);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    buffered.forEach(offer);
  }

  private NavigableSet<BytesRef> bufferedTerms(@Nullable CompiledAutomaton automaton) {
    NavigableSet<BytesRef> found = new TreeSet<>();
    for (Map<BytesRef, int[]> ofDocument : buffer) {
      view.work().accept(ofDocument.size());
      for (BytesRef term : ofDocument.keySet()) {
        if (automaton == null || accepts(automaton, term)) {
          found.add(term);
        }
      }
    }
    return found;
  }

  private static boolean accepts(CompiledAutomaton automaton, BytesRef term) {
    return switch (automaton.type) {
      case NONE -> false;
      case ALL -> true;
      case SINGLE -> automaton.term.equals(term);
      case NORMAL -> automaton.getByteRunnable().run(term.bytes, term.offset, term.length);
    };
  }
}
