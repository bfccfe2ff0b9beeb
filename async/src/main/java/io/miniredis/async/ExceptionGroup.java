package io.miniredis.async;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Combines several exceptions in one; thrown by {@link TaskGroup}. If one of them is an {@link
 * Error}, the group is a {@link BaseExceptionGroup}, so that {@code catch (Exception e)} does not
 * catch it.
 */
public final class ExceptionGroup extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final transient List<Exception> exceptions;

  /**
   * Creates a group of {@code exceptions}: the first becomes the cause, the others are suppressed
   * exceptions.
   *
   * @throws IllegalArgumentException if {@code exceptions} is empty
   */
  public ExceptionGroup(String message, List<? extends Exception> exceptions) {
    super(BaseExceptionGroup.describe(message, exceptions), exceptions.get(0));
    this.exceptions = List.copyOf(exceptions);
    exceptions.subList(1, exceptions.size()).forEach(this::addSuppressed);
  }

  /** The exceptions, in the order in which they were thrown. */
  public List<Exception> exceptions() {
    return exceptions;
  }

  /**
   * Separates the exceptions of {@code type}, also those in nested groups, from the others. It
   * takes the place of Python's {@code except*}:
   *
   * <pre>{@code
   * } catch (ExceptionGroup group) {
   *   var split = group.split(IOException.class);
   *   split.matching().forEach(failure -> log(failure));
   *   split.throwRest();
   * }
   * }</pre>
   */
  public <E extends Exception> Split<E> split(Class<E> type) {
    List<E> matching = new ArrayList<>();
    List<Exception> rest = new ArrayList<>();
    for (Exception exception : exceptions) {
      if (type.isInstance(exception)) {
        matching.add(type.cast(exception));
      } else if (exception instanceof ExceptionGroup nested) {
        Split<E> inner = nested.split(type);
        matching.addAll(inner.matching());
        if (inner.rest() != null) {
          rest.add(inner.rest());
        }
      } else {
        rest.add(exception);
      }
    }
    return new Split<>(
        matching, rest.isEmpty() ? null : new ExceptionGroup("unhandled exceptions", rest));
  }

  /**
   * The result of {@link #split}.
   *
   * @param <E> the type that the group was split by
   * @param matching the exceptions of the type
   * @param rest a group of the others, null if there are none
   */
  public record Split<E extends Exception>(List<E> matching, @Nullable ExceptionGroup rest) {
    /** Throws the group of the other exceptions, if there are any. */
    public void throwRest() {
      if (rest != null) {
        throw rest;
      }
    }
  }
}
