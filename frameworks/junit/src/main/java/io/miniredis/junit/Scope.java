package io.miniredis.junit;

/** The lifetime of a test's server, cluster or replication group. */
public enum Scope {
  /** One for all tests of the class and its nested classes. */
  CLASS,
  /** One for each test; the tests of the class may run concurrently. */
  METHOD
}
