package io.miniredis.server.command.array;

import io.miniredis.protocol.Numbers;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.array.ArrayCursor;
import io.miniredis.server.value.array.ArrayValue;
import io.miniredis.server.value.bytes.LongDouble;
import io.miniredis.server.value.bytes.Slice;
import org.jspecify.annotations.Nullable;

/**
 * Aggregates the elements of a range. SUM, MIN and MAX reply with a number; AND, OR and XOR with
 * one of 64 bits, without fractions; elements that are no such number are left out, and nil is the
 * reply if none is left. USED counts the elements, and MATCH those that equal a text.
 *
 * <p>Checked in this order: indexes, operation, number of arguments, type of the value.
 */
final class ArOp implements Command {
  private static final Operation[] OPERATIONS = Operation.values();
  private static final CommandError UNKNOWN = CommandError.of("ERR unknown operation");
  private static final CommandError NO_VALUE =
      CommandError.of("ERR MATCH requires a value argument");

  /** The operations by their names in the command. */
  private enum Operation {
    SUM,
    MIN,
    MAX,
    AND,
    OR,
    XOR,
    MATCH,
    USED
  }

  static final CommandSpec AROP =
      CommandSpec.array(
              "AROP", -5, "key start end <SUM | MIN | MAX | AND | OR | XOR | MATCH value | USED>")
          .reads(1)
          .docs(
              "8.8.0",
              "O(N) where N is the number of elements in the range",
              "Aggregates the elements of a range of an array.");

  @Override
  public void execute(Call call) {
    long start = ArrayIndex.arg(call, 2);
    long end = ArrayIndex.arg(call, 3);
    Operation operation = call.arg(4).oneOf(OPERATIONS);
    if (operation == null) {
      throw UNKNOWN;
    }
    if (operation == Operation.MATCH && call.argc() != 6) {
      throw NO_VALUE;
    }
    if (operation != Operation.MATCH && call.argc() != 5) {
      throw CommandError.arity(AROP);
    }
    ArrayValue array = call.find(1, ArrayValue.TYPE);
    ArrayCursor elements = (array == null ? new ArrayValue() : array).range(start, end);
    switch (operation) {
      case USED -> call.reply().integer(count(elements, null));
      case MATCH -> call.reply().integer(count(elements, call.arg(5)));
      case AND, OR, XOR -> replyBits(call, elements, operation);
      default -> replyNumber(call, elements, operation);
    }
  }

  private static long count(ArrayCursor elements, @Nullable Slice text) {
    Slice element = new Slice();
    long count = 0;
    while (elements.next()) {
      count += text == null || elements.value(element).contentEquals(text) ? 1 : 0;
    }
    return count;
  }

  private static @Nullable LongDouble numberOf(Slice element) {
    return isStoredAsDouble(element)
        ? LongDouble.of(element.asDouble())
        : LongDouble.parse(element);
  }

  /**
   * Redis replaces a text with a decimal point by its double if that prints as the same text, and
   * leaves two bits for a tag. Then it computes with the double: {@code 46.703} has the maximum
   * {@code 46.703000000000003}.
   */
  private static boolean isStoredAsDouble(Slice element) {
    if (element.length() > Numbers.MAX_DOUBLE_BYTES
        || !element.isDouble()
        || (Double.doubleToRawLongBits(element.asDouble()) & 3) != 0) {
      return false;
    }
    byte[] digits = new byte[Numbers.MAX_DOUBLE_BYTES];
    String text =
        new Slice().wrap(digits, 0, Numbers.formatDouble(element.asDouble(), digits, 0)).toString();
    return !text.contains("e")
        && element.toString().equals(text.contains(".") ? text : text + ".0");
  }

  private static void replyBits(Call call, ArrayCursor elements, Operation operation) {
    long bits = operation == Operation.AND ? -1 : 0;
    boolean isEmpty = true;
    while (elements.next()) {
      long number;
      if (elements.isInteger()) {
        number = elements.integer();
      } else {
        LongDouble parsed = numberOf(elements.value(call.scratch()));
        if (parsed == null || !parsed.fitsLong()) {
          continue;
        }
        number = parsed.longValue();
      }
      isEmpty = false;
      bits =
          switch (operation) {
            case AND -> bits & number;
            case OR -> bits | number;
            default -> bits ^ number;
          };
    }
    if (isEmpty) {
      call.reply().nil();
    } else {
      call.reply().integer(bits);
    }
  }

  private static void replyNumber(Call call, ArrayCursor elements, Operation operation) {
    NumberAggregate aggregate =
        switch (operation) {
          case SUM -> new NumberAggregate(Math::addExact, LongDouble::plus);
          case MIN -> new NumberAggregate(Math::min, (a, b) -> a.isAbove(b) ? b : a);
          default -> new NumberAggregate(Math::max, (a, b) -> b.isAbove(a) ? b : a);
        };
    while (elements.next()) {
      if (elements.isInteger()) {
        aggregate.add(elements.integer());
      } else {
        aggregate.add(numberOf(elements.value(call.scratch())));
      }
    }
    LongDouble result = aggregate.result();
    if (result == null) {
      call.reply().nil();
    } else {
      call.reply().bulk(result.toShortString());
    }
  }
}
