package io.miniredis.server.engine.spec;

import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.value.bytes.Slice;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the options of a command, one after the other: words, some with values after them. The
 * first word that is unknown is left for the caller to refuse.
 *
 * <p>A method that takes an option's name reads that option's value, and passes the name to the
 * {@link Errors} if the value is bad. Only the methods that return copies allocate.
 */
public final class OptionReader {
  /** The reasons to refuse a value. */
  public enum Problem {
    MISSING,
    NOT_INTEGER,
    NOT_FLOAT,
    OUT_OF_RANGE,
    UNKNOWN
  }

  /** The errors for bad values. Redis's core and each of its modules have their own texts. */
  public interface Errors {
    /**
     * The error for a problem.
     *
     * @param option the name of the option; empty for an argument that belongs to none
     */
    CommandError of(Problem problem, String option);
  }

  private final Arguments args;
  private final @Nullable Errors errors;
  private int first;
  private int at;
  private int limit = Integer.MAX_VALUE;
  private int value;

  /** A reader with the errors of Redis's core. */
  public OptionReader(Arguments args) {
    this(args, null);
  }

  /** A reader with its own errors; null for those of Redis's core. */
  public OptionReader(Arguments args, @Nullable Errors errors) {
    this.args = args;
    this.errors = errors;
  }

  /** Restarts reading at the argument index {@code first}, and returns this reader. */
  public OptionReader from(int first) {
    this.first = first;
    at = first;
    return this;
  }

  public boolean hasNext() {
    return remaining() > 0;
  }

  /** Throws a syntax error if a word is left. */
  public void requireEnd() {
    if (hasNext()) {
      throw CommandError.SYNTAX;
    }
  }

  public int remaining() {
    return Math.min(limit, args.argc()) - at;
  }

  /** The index of the next argument in its command. */
  public int position() {
    return at;
  }

  /** The number of arguments that were read. */
  public int consumed() {
    return at - first;
  }

  /** A view of the next argument, which stays unread. */
  public Slice word() {
    return args.arg(at);
  }

  /** The next argument as text, which stays unread; empty at the end. */
  public String peek() {
    return hasNext() ? decode(word()) : "";
  }

  /** Reads the next argument if it is this word, in any case. */
  public boolean accept(String upper) {
    return option(upper, 0);
  }

  /**
   * If the next argument is the name of one of the constants, in any case, consumes it and returns
   * that constant. Otherwise returns null.
   */
  public <E extends Enum<E>> @Nullable E accept(E[] constants) {
    for (E constant : constants) {
      if (accept(constant.name())) {
        return constant;
      }
    }
    return null;
  }

  /**
   * If the next argument is this keyword, in any case, and a value follows it, consumes both and
   * returns true. {@link #value} then returns the value's argument index.
   */
  public boolean option(String upper) {
    return option(upper, 1);
  }

  /**
   * If the next argument is this keyword, in any case, and {@code values} more arguments follow,
   * consumes them all and returns true. {@link #value} then returns the argument index of the first
   * value.
   */
  public boolean option(String upper, int values) {
    if (values >= remaining() || !args.argIs(at, upper)) {
      return false;
    }
    value = at + 1;
    at = value + values;
    return true;
  }

  /** Returns the argument index of the first value of the option that was last matched. */
  public int value() {
    return value;
  }

  /** Passes over arguments that the caller reads by their indexes. */
  public void skip(int count) {
    at += count;
  }

  /** Reads an argument as text. Bytes that are not UTF-8 are escaped, and so not lost. */
  public String next() {
    return text("");
  }

  /** Reads a copy of an argument. */
  public byte[] nextBytes() {
    return bytes("");
  }

  public byte[] bytes(String option) {
    return read(option).toBytes();
  }

  public String text(String option) {
    return decode(read(option));
  }

  /**
   * Consumes the next argument as an integer from {@code min} to {@code max} inclusive, or throws a
   * command error.
   *
   * @param option the option's name, for the error message
   */
  public long integer(String option, long min, long max) {
    Slice word = read(option);
    if (!word.isLong()) {
      throw error(Problem.NOT_INTEGER, option);
    }
    long number = word.asLong();
    if (number < min || number > max) {
      throw error(Problem.OUT_OF_RANGE, option);
    }
    return number;
  }

  /** Reads a whole number within bounds, both included, with one error for every problem. */
  public long integer(long min, long max, CommandError otherwise) {
    if (!hasNext()) {
      throw otherwise;
    }
    return args.longArg(at++, min, max, otherwise);
  }

  public double number(String option) {
    Slice word = read(option);
    if (!word.isDouble()) {
      throw error(Problem.NOT_FLOAT, option);
    }
    return word.asDouble();
  }

  /**
   * Consumes the next argument and returns the constant that it names, or throws a command error.
   *
   * @param option the option's name, for the error message
   */
  public <E extends Enum<E>> E oneOf(String option, E[] constants) {
    E found = accept(constants);
    if (found == null) {
      throw error(hasNext() ? Problem.UNKNOWN : Problem.MISSING, option);
    }
    return found;
  }

  /** Reads a count and that many arguments, and returns a reader of those. */
  public OptionReader list(String option) {
    long count = integer(option, 0, Long.MAX_VALUE);
    if (count > remaining()) {
      throw error(Problem.MISSING, option);
    }
    OptionReader list = new OptionReader(args, errors).from(at);
    at += (int) count;
    list.limit = at;
    return list;
  }

  /** Reads all remaining arguments as text. */
  public List<String> rest() {
    List<String> rest = new ArrayList<>();
    while (hasNext()) {
      rest.add(next());
    }
    return rest;
  }

  private Slice read(String option) {
    if (!hasNext()) {
      throw error(Problem.MISSING, option);
    }
    return args.arg(at++);
  }

  private CommandError error(Problem problem, String option) {
    if (errors != null) {
      return errors.of(problem, option);
    }
    return switch (problem) {
      case MISSING, UNKNOWN -> CommandError.SYNTAX;
      case NOT_INTEGER -> CommandError.NOT_INTEGER;
      case NOT_FLOAT -> CommandError.NOT_FLOAT;
      case OUT_OF_RANGE -> CommandError.OUT_OF_RANGE;
    };
  }

  private static String decode(Slice word) {
    return SurrogateEscape.decode(word.array(), word.offset(), word.length());
  }
}
