package io.miniredis.protocol;

/**
 * The address of the documentation, for messages: no jar contains it. The compiler copies the
 * constant, so a module that uses it does not need this one at run time.
 */
public final class Docs {
  /** The prefix for the path of a page in the repository. A placeholder until the first release. */
  public static final String URL = "https://github.com/mini-redis/mini-redis/blob/main/";

  private Docs() {}
}
