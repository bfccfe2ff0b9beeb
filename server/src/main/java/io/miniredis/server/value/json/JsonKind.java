package io.miniredis.server.value.json;

/** The kinds of JSON values. */
public enum JsonKind {
  NULL,
  BOOLEAN,
  NUMBER,
  STRING,
  ARRAY,
  OBJECT
}
