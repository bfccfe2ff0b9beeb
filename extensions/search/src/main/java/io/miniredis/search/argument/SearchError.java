package io.miniredis.search.argument;

import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.value.bytes.Slice;

/** The error codes of search. On the wire, each has the prefix {@code SEARCH_}. */
public enum SearchError {
  ADD_ARGS,
  ADHOC_BATCH_SIZE_IRRELEVANT,
  ADHOC_EF_RUNTIME_IRRELEVANT,
  ALIAS_CONFLICT,
  ARG_UNRECOGNIZED,
  ATTR_BAD,
  EXPR,
  FIELD_DUP,
  GENERIC,
  GEO_COORDINATES_INVALID,
  HYBRID_ATTR_NON_HYBRID,
  HYBRID_POLICY_BAD,
  INDEX_EXISTS,
  INDEX_NOT_FOUND,
  JSON_TYPE_INVALID,
  LIMIT_OVER,
  NUMERIC_VALUE_INVALID,
  OPTION_BAD,
  OPTION_INVALID,

  ORDER_OPTION_BAD,
  PARAM_DUP,
  PARAM_NOT_FOUND,
  PARSE_ARGS,
  PATH_BAD,
  PROP_NOT_FOUND,
  QUERY_BAD,
  RANGE_ATTR_NON_RANGE,
  REDUCER_NOT_FOUND,
  SUGGEST_INVALID_QUERY,
  SUGGEST_QUERY_TOO_LONG,
  SYNTAX,
  TIMEOUT,
  VALUE_BAD,
  VALUE_NOT_FOUND,
  VECTOR_BLOB_SIZE_MISMATCH,
  VECTOR_LEN_BAD;

  private static final int MAX_TEXT_LENGTH = 1024;

  /** An error with this code. A long text is cut, since it may quote a huge argument. */
  public CommandError of(String text) {
    return CommandError.of("SEARCH_" + name() + " " + shortened(text));
  }

  /** As {@link #of}, in the form of Redis Stack. */
  public static CommandError withoutCode(String text) {
    return CommandError.of(shortened(text));
  }

  private static String shortened(String text) {
    String head = text.substring(0, Math.min(text.length(), MAX_TEXT_LENGTH));
    return Slice.of(Utf8.encode(head)).toString();
  }
}
