package io.miniredis.search.index;

import java.util.Iterator;
import java.util.List;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.BytesTermAttribute;
import org.apache.lucene.analysis.tokenattributes.PayloadAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.apache.lucene.document.FieldType;
import org.apache.lucene.index.IndexOptions;
import org.apache.lucene.index.IndexableField;
import org.apache.lucene.util.AttributeFactory;
import org.apache.lucene.util.BytesRef;

/** Passes the terms of a document to Lucene, each with its field's number as the payload. */
public final class Occurrences extends TokenStream {
  private static final FieldType TYPE = new FieldType();

  static {
    TYPE.setIndexOptions(IndexOptions.DOCS_AND_FREQS_AND_POSITIONS);
    TYPE.setOmitNorms(true);
    TYPE.freeze();
  }

  private final BytesTermAttribute term = addAttribute(BytesTermAttribute.class);
  private final PositionIncrementAttribute increment =
      addAttribute(PositionIncrementAttribute.class);
  private final PayloadAttribute payload = addAttribute(PayloadAttribute.class);
  private final BytesRef fieldNumber = new BytesRef(2);
  private final Iterator<Occurrence> occurrences;
  private int position = -1;

  record Occurrence(String term, int position, int field) {}

  private Occurrences(List<Occurrence> occurrences) {
    super(AttributeFactory.DEFAULT_ATTRIBUTE_FACTORY);
    this.occurrences = occurrences.iterator();
  }

  static IndexableField field(String name, List<Occurrence> occurrences) {
    return new org.apache.lucene.document.Field(name, new Occurrences(occurrences), TYPE);
  }

  /**
   * Encodes the number of a schema field as a Lucene payload of one or two bytes. {@code into} must
   * have room for two.
   */
  static BytesRef payload(int field, BytesRef into) {
    into.bytes[0] = (byte) field;
    into.bytes[1] = (byte) (field >> 8);
    into.length = field > 0xff ? 2 : 1;
    return into;
  }

  /**
   * Returns the number of the schema field in which a term occurs, given the Lucene payload of that
   * occurrence.
   */
  public static int fieldNumber(BytesRef payload) {
    int low = payload.bytes[payload.offset] & 0xff;
    return payload.length == 1 ? low : low | payload.bytes[payload.offset + 1] << 8;
  }

  @Override
  public boolean incrementToken() {
    if (!occurrences.hasNext()) {
      return false;
    }
    Occurrence next = occurrences.next();
    term.setBytesRef(TermBytes.encode(next.term));
    increment.setPositionIncrement(next.position - position);
    position = next.position;
    payload.setPayload(payload(next.field, fieldNumber));
    return true;
  }
}
