package io.miniredis.lua;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The syntax tree of a chunk, with names resolved to variables. */
final class Ast {
  private Ast() {}

  /** A local variable. */
  static final class Variable {
    final String name;
    boolean captured; // an inner function uses it
    int register = -1;

    Variable(String name) {
      this.name = name;
    }
  }

  /** A function. */
  static final class Function {
    final List<Variable> params = new ArrayList<>();
    List<Stat> body = List.of();

    /**
     * The upvalues that it uses: a {@link Variable} of the enclosing function, or an Integer, the
     * index of its upvalue.
     */
    final List<Object> upvalues = new ArrayList<>();

    boolean isVararg;
    boolean usesVararg;
    int line;
    int lastLine;
  }

  sealed interface Expr {}

  /** An expression that can be assigned to. */
  sealed interface Target extends Expr {}

  record Constant(Object value) implements Expr {}

  record Vararg() implements Expr {}

  record Lambda(Function function, int line) implements Expr {}

  record Local(Variable variable) implements Target {}

  record UpvalueExpr(int index, String name) implements Target {}

  record Global(LuaString name, int line) implements Target {}

  record Index(Expr table, Expr key, int line) implements Target {}

  record Call(Expr function, @Nullable LuaString method, List<Expr> args, int line)
      implements Expr {}

  record Binary(Operator op, Expr left, Expr right, int line) implements Expr {}

  record Unary(int opcode, Expr operand, int line) implements Expr {}

  record Paren(Expr inner) implements Expr {}

  /** A table constructor. Items without a key are array elements, in order. */
  record Constructor(List<Item> items, int line) implements Expr {}

  record Item(@Nullable Expr key, Expr value, int line) {}

  sealed interface Stat {}

  record LocalStat(List<Variable> variables, List<Expr> values, int line) implements Stat {}

  record LocalFunction(Variable variable, Lambda function) implements Stat {}

  record Assign(List<Target> targets, List<Expr> values, int line) implements Stat {}

  record CallStat(Call call) implements Stat {}

  record Do(List<Stat> body) implements Stat {}

  record While(Expr condition, List<Stat> body, int line) implements Stat {}

  record Repeat(List<Stat> body, Expr condition, int line) implements Stat {}

  /** An if statement. The last block, {@code else}, has no condition. */
  record If(List<Expr> conditions, List<List<Stat>> blocks) implements Stat {}

  record NumericFor(
      Variable variable,
      Expr from,
      Expr to,
      @Nullable Expr step,
      List<Stat> body,
      int line,
      int doLine)
      implements Stat {}

  record GenericFor(List<Variable> variables, List<Expr> values, List<Stat> body, int line)
      implements Stat {}

  record Break() implements Stat {}

  record Return(List<Expr> values, int line) implements Stat {}

  /** Binary operators with their left and right priorities and their opcodes. */
  enum Operator {
    ADD(6, 6, Opcode.ADD),
    SUB(6, 6, Opcode.SUB),
    MUL(7, 7, Opcode.MUL),
    DIV(7, 7, Opcode.DIV),
    MOD(7, 7, Opcode.MOD),
    POW(10, 9, Opcode.POW),
    CONCAT(5, 4, Opcode.CONCAT),
    NE(3, 3, Opcode.EQ),
    EQ(3, 3, Opcode.EQ),
    LT(3, 3, Opcode.LT),
    LE(3, 3, Opcode.LE),
    GT(3, 3, Opcode.LT),
    GE(3, 3, Opcode.LE),
    AND(2, 2, -1),
    OR(1, 1, -1);

    final int left;
    final int right;
    final int opcode;

    Operator(int left, int right, int opcode) {
      this.left = left;
      this.right = right;
      this.opcode = opcode;
    }

    boolean isArithmetic() {
      return ordinal() <= POW.ordinal();
    }

    boolean isComparison() {
      return ordinal() >= NE.ordinal() && ordinal() <= GE.ordinal();
    }
  }
}
