package io.miniredis.search.index;

import java.io.IOException;
import java.util.List;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the documents that contain a term: first those in Lucene's segments, then those
 * that have not been flushed to Lucene yet.
 */
final class BufferedPostings extends PostingsEnum {
  private final @Nullable PostingsEnum[] segments;
  private final int[] bases;
  private final List<Posting> buffered;
  private final BytesRef payload = new BytesRef(new byte[2], 0, 2);
  // The postings in the current segment; null before the first segment and after the last.
  private @Nullable PostingsEnum flushed;
  private int base;
  private int nextSegment;
  private int next;
  private int number = -1;
  private int[] occurrences = {};
  private int occurrence;

  /**
   * A document that contains the search term and has not been flushed to Lucene yet.
   *
   * @param occurrences pairs of a position and a field number
   */
  @SuppressWarnings("ArrayRecordComponent") // instances are never compared
  record Posting(int number, int[] occurrences) {}

  /**
   * Joins the postings of a term.
   *
   * @param segments those in each segment; null where the term does not occur
   * @param bases the number of the first document of each segment
   */
  BufferedPostings(@Nullable PostingsEnum[] segments, int[] bases, List<Posting> buffered) {
    this.segments = segments;
    this.bases = bases;
    this.buffered = buffered;
  }

  @Override
  public int docID() {
    return number;
  }

  @Override
  public int nextDoc() throws IOException {
    return moveTo(flushed == null ? NO_MORE_DOCS : flushed.nextDoc(), number + 1);
  }

  @Override
  public int advance(int target) throws IOException {
    return moveTo(flushed == null ? NO_MORE_DOCS : flushed.advance(target - base), target);
  }

  private int moveTo(int inSegment, int target) throws IOException {
    number = inSegment == NO_MORE_DOCS ? firstAfterSegment(target) : base + inSegment;
    return number;
  }

  /** The first document from a number on, in the later segments or else in the buffer. */
  private int firstAfterSegment(int target) throws IOException {
    while (nextSegment < segments.length) {
      base = bases[nextSegment];
      PostingsEnum postings = segments[nextSegment++];
      if (postings == null) {
        continue;
      }
      int found = target <= base ? postings.nextDoc() : postings.advance(target - base);
      if (found != NO_MORE_DOCS) {
        flushed = postings;
        return base + found;
      }
    }
    flushed = null;
    while (next < buffered.size()) {
      Posting posting = buffered.get(next++);
      if (posting.number >= target) {
        occurrences = posting.occurrences;
        occurrence = 0;
        return posting.number;
      }
    }
    return NO_MORE_DOCS;
  }

  @Override
  public int freq() throws IOException {
    return flushed != null ? flushed.freq() : occurrences.length / 2;
  }

  @Override
  public int nextPosition() throws IOException {
    if (flushed != null) {
      return flushed.nextPosition();
    }
    occurrence += 2;
    return occurrences[occurrence - 2];
  }

  @Override
  public BytesRef getPayload() throws IOException {
    return flushed != null
        ? flushed.getPayload()
        : Occurrences.payload(occurrences[occurrence - 1], payload);
  }

  @Override
  public int startOffset() {
    return -1;
  }

  @Override
  public int endOffset() {
    return -1;
  }

  @Override
  public long cost() {
    long cost = buffered.size();
    for (PostingsEnum postings : segments) {
      cost += postings == null ? 0 : postings.cost();
    }
    return cost;
  }
}
