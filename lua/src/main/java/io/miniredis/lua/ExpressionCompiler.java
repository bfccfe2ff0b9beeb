package io.miniredis.lua;

import io.miniredis.lua.Ast.Expr;
import io.miniredis.lua.Ast.Operator;
import io.miniredis.lua.Ast.Variable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * Compiles expressions. The target register of an expression is written last; temporary values go
 * to free registers.
 *
 * <p>Chains such as {@code a + b + c} and {@code a.b().c} nest in the tree although the source does
 * not. They are compiled in loops, so the parser's limit on nesting also bounds the recursion here.
 */
abstract class ExpressionCompiler extends BytecodeWriter {
  static final int OPEN = -1;
  private static final int SET_AT_ONCE = 50;

  ExpressionCompiler(String source) {
    super(source);
  }

  abstract Proto nested(Ast.Function function);

  // ---- where values go

  /** Evaluates into the next free register, and allocates it. */
  int nextRegister(Expr e) {
    if (e instanceof Ast.Call c) {
      int first = free;
      call(c, 1);
      free = first;
      return reserve(1);
    }
    int register = reserve(1);
    into(e, register);
    return register;
  }

  /** Returns the register of a local variable, or evaluates into the next free register. */
  int anyRegister(Expr e) {
    return e instanceof Ast.Local l && !l.variable().captured
        ? l.variable().register
        : nextRegister(e);
  }

  /** Returns a constant, or a register as {@link #anyRegister} does. */
  int operand(Expr e) {
    if (e instanceof Ast.Constant c) {
      return constant(c.value()) | Opcode.CONSTANT;
    }
    return anyRegister(e);
  }

  static boolean isOpen(Expr e) {
    return e instanceof Ast.Call || e instanceof Ast.Vararg;
  }

  /** Evaluates into a fixed number of registers, from the next free one on. */
  void exprs(List<Expr> values, int wanted) {
    int first = free;
    int n = values.size();
    for (int i = 0; i < n; i++) {
      Expr e = values.get(i);
      if (i == n - 1 && isOpen(e) && wanted != n) {
        int count = Math.max(0, wanted - i);
        open(e, count);
        free = first + i;
        reserve(count);
      } else {
        nextRegister(e);
      }
    }
    if (free - first < wanted) {
      int missing = first + wanted - free;
      int from = reserve(missing);
      emit(Opcode.LOADNIL, from, from + missing - 1);
    }
    free = first + wanted;
  }

  /**
   * Evaluates into the next free registers. Returns true if the number of values is only known at
   * run time.
   */
  boolean openExprs(List<Expr> values) {
    int n = values.size();
    for (int i = 0; i < n; i++) {
      Expr e = values.get(i);
      if (i == n - 1 && isOpen(e)) {
        open(e, OPEN);
        return true;
      }
      nextRegister(e);
    }
    return false;
  }

  private void open(Expr e, int count) {
    if (e instanceof Ast.Call c) {
      call(c, count);
    } else {
      int at = emit(Opcode.VARARG, reserve(1), 0);
      results(at, count);
    }
  }

  // ---- values

  /** Evaluates one value into a register. */
  void into(Expr e, int target) {
    int mark = free;
    switch (e) {
      case Ast.Constant c -> load(c.value(), target);
      case Ast.Vararg _ -> emit(Opcode.VARARG, target, 2);
      case Ast.Lambda l -> lambda(l, target);
      case Ast.Local l -> read(l.variable(), target);
      case Ast.UpvalueExpr o -> emit(Opcode.GETUPVAL, target, o.index());
      case Ast.Global g -> {
        line = g.line();
        emit(Opcode.GETGLOBAL, target, constant(g.name()));
      }
      case Ast.Index i -> index(i, prefix(i.table()), target);
      case Ast.Call c -> {
        int first = free;
        call(c, 1);
        if (first != target) {
          emit(Opcode.MOVE, target, first);
        }
      }
      case Ast.Binary b -> binary(b, target);
      case Ast.Unary u -> {
        int operand = anyRegister(u.operand());
        line = u.line();
        emit(u.opcode(), target, operand);
        nameOperands(OperandNames.of(u.operand()));
      }
      case Ast.Paren p -> into(p.inner(), target);
      case Ast.Constructor c -> constructor(c, target);
    }
    free = mark;
  }

  private void load(Object value, int target) {
    if (value == Nil.NIL) {
      emit(Opcode.LOADNIL, target, target);
    } else if (value instanceof Boolean b) {
      emit(Opcode.LOADBOOL, target, b ? 1 : 0);
    } else {
      emit(Opcode.LOADK, target, constant(value));
    }
  }

  private void read(Variable variable, int target) {
    if (variable.captured) {
      emit(Opcode.GETCAPTURED, target, variable.register);
    } else if (variable.register != target) {
      emit(Opcode.MOVE, target, variable.register);
    }
  }

  private void lambda(Ast.Lambda l, int target) {
    protos.add(nested(l.function()));
    line = l.line();
    emit(Opcode.CLOSURE, target, protos.size() - 1);
  }

  /** Evaluates what is indexed or called, as {@link #anyRegister} does. */
  private int prefix(Expr last) {
    Deque<Expr> suffixes = new ArrayDeque<>();
    Expr e = last;
    while (e instanceof Ast.Index || e instanceof Ast.Call) {
      suffixes.push(e);
      e = e instanceof Ast.Index i ? i.table() : ((Ast.Call) e).function();
    }
    int first = free;
    int value = anyRegister(e);
    for (Expr suffix : suffixes) {
      if (suffix instanceof Ast.Index i) {
        index(i, value, first);
      } else {
        call((Ast.Call) suffix, value, first, 1);
      }
      free = first;
      value = reserve(1);
    }
    return value;
  }

  private void index(Ast.Index i, int table, int target) {
    if (i.key() instanceof Ast.Constant c && c.value() instanceof LuaString name) {
      line = i.line();
      emit(Opcode.GETFIELD, target, table, constant(name));
    } else {
      int key = operand(i.key());
      line = i.line();
      emit(Opcode.GETTABLE, target, table, key);
    }
    nameOperands(OperandNames.of(i.table()));
  }

  /**
   * Compiles a call whose results start at the next free register. Returns the index of the
   * instruction.
   */
  int call(Ast.Call c, int results) {
    int first = free;
    return call(c, prefix(c.function()), first, results);
  }

  private int call(Ast.Call c, int callee, int first, int results) {
    LuaString method = c.method();
    String name;
    free = first;
    if (method == null) {
      reserve(1);
      if (callee != first) {
        emit(Opcode.MOVE, first, callee);
      }
      name = OperandNames.of(c.function());
    } else {
      reserve(2);
      line = c.line();
      emit(Opcode.SELF, first, callee, constant(method));
      nameOperands(OperandNames.of(c.function()));
      name = OperandNames.method(method);
    }
    boolean open = openExprs(c.args());
    line = c.line();
    int args = c.args().size() + (method == null ? 0 : 1);
    int at = emit(Opcode.CALL, first, open ? 0 : args + 1, results + 1);
    nameOperands(name);
    free = first;

    return at;
  }

  private void binary(Ast.Binary b, int target) {
    switch (b.op()) {
      case AND, OR -> {
        List<Ast.Binary> chain = chain(b, b.op()::equals);
        into(chain.getFirst().left(), target);
        for (Ast.Binary link : chain) {
          emit(Opcode.TEST, target, b.op() == Operator.OR ? 1 : 0);
          int end = jump();
          into(link.right(), target);
          patch(end);
        }
      }
      case CONCAT -> concat(b, target);
      case EQ, NE, LT, LE, GT, GE -> loadTruth(compare(b, leftOfComparison(b), true), target);
      default -> arithmetic(b, target);
    }
  }

  /** The operations of {@code a + b + c}, the innermost first. */
  private static List<Ast.Binary> chain(Ast.Binary last, Predicate<Operator> belongs) {
    List<Ast.Binary> chain = new ArrayList<>();
    for (Expr e = last; e instanceof Ast.Binary b && belongs.test(b.op()); e = b.left()) {
      chain.add(b);
    }
    return chain.reversed();
  }

  private void arithmetic(Ast.Binary last, int target) {
    List<Ast.Binary> chain = chain(last, Operator::isArithmetic);
    int mark = free;
    int left = operand(chain.getFirst().left());
    for (int i = 0; i < chain.size(); i++) {
      Ast.Binary b = chain.get(i);
      int right = operand(b.right());
      free = mark;
      int result = i == chain.size() - 1 ? target : reserve(1);
      line = b.line();
      emit(b.op().opcode, result, left, right);
      nameOperands(new String[] {OperandNames.of(b.left()), OperandNames.of(b.right())});
      left = result;
    }
  }

  private void concat(Ast.Binary b, int target) {
    List<String> names = new ArrayList<>();
    int first = free;
    Expr rest = b;
    while (rest instanceof Ast.Binary c && c.op() == Operator.CONCAT) {
      nextRegister(c.left());
      names.add(OperandNames.of(c.left()));
      rest = c.right();
    }
    nextRegister(rest);
    names.add(OperandNames.of(rest));
    line = b.line();
    emit(Opcode.CONCAT, target, first, free - 1);
    nameOperands(names.toArray(new String[0]));
  }

  private void constructor(Ast.Constructor c, int target) {
    long elements = c.items().stream().filter(i -> i.key() == null).count();
    long others = c.items().size() - elements;
    Ast.Item last = c.items().isEmpty() ? null : c.items().getLast();
    boolean open = last != null && last.key() == null && isOpen(last.value());
    line = c.line();
    int arraySize = (int) (open ? elements - 1 : elements);
    emit(Opcode.NEWTABLE, target, rounded(arraySize), rounded((int) others));
    int first = free;
    int done = 0;
    for (Ast.Item item : c.items()) {
      Expr key = item.key();
      if (key != null) {
        int mark = free;
        int k = operand(key);
        int v = operand(item.value());
        line = item.line();
        emit(Opcode.SETTABLE, target, k, v);
        free = mark;
      } else if (item == last && open) {
        open(item.value(), OPEN);
        setList(target, first, 0, done);
        free = first;
      } else {
        nextRegister(item.value());
        if (free - first == SET_AT_ONCE) {
          setList(target, first, SET_AT_ONCE, done);
          done += SET_AT_ONCE;
          free = first;
        }
      }
    }
    if (free > first) {
      setList(target, first, free - first, done);
    }
    free = first;
  }

  /**
   * Stores elements from the register {@code first} on. The instruction contains the register
   * before.
   */
  private void setList(int table, int first, int count, int done) {
    emit(Opcode.SETLIST, table, count, done);
    emit(Opcode.MOVE, first, 0); // operand of the instruction before
  }

  /** Rounds an initial size as the reference implementation encodes it. */
  private static int rounded(int size) {
    int exponent = 0;
    int x = size;
    while (x >= 16) {
      x = (x + 1) >> 1;
      exponent++;
    }
    return x << exponent;
  }

  // ---- conditions

  /**
   * Jumps if the truth value of an expression equals {@code when}; otherwise continues after the
   * jump.
   */
  void condition(Expr e, boolean when, List<Integer> jumps) {
    int mark = free;
    if (e instanceof Ast.Constant c) {
      if ((c.value() != Nil.NIL && c.value() != Boolean.FALSE) == when) {
        jumps.add(jump());
      }
    } else if (e instanceof Ast.Paren p && !isOpen(p.inner())) {
      condition(p.inner(), when, jumps);
    } else if (e instanceof Ast.Unary u && u.opcode() == Opcode.NOT) {
      condition(u.operand(), !when, jumps);
    } else if (e instanceof Ast.Binary b && (b.op() == Operator.AND || b.op() == Operator.OR)) {
      logical(b, when, jumps);
    } else if (e instanceof Ast.Binary b && b.op().isComparison()) {
      jumps.add(compare(b, leftOfComparison(b), when));
    } else {
      int value = anyRegister(e);
      emit(Opcode.TEST, value, when ? 1 : 0);
      jumps.add(jump());
    }
    free = mark;
  }

  private void logical(Ast.Binary b, boolean when, List<Integer> jumps) {
    boolean decides = b.op() == Operator.OR;
    List<Integer> skip = new ArrayList<>();
    List<Integer> decided = decides == when ? jumps : skip;
    List<Ast.Binary> chain = chain(b, b.op()::equals);
    condition(chain.getFirst().left(), decides, decided);
    for (Ast.Binary link : chain.subList(0, chain.size() - 1)) {
      condition(link.right(), decides, decided);
    }
    condition(b.right(), when, jumps);
    patch(skip);
  }

  /** Evaluates the left operand, which may be a chain of comparisons, as {@link #operand} does. */
  private int leftOfComparison(Ast.Binary last) {
    List<Ast.Binary> chain = chain(last, Operator::isComparison);
    int mark = free;
    int left = operand(chain.getFirst().left());
    for (Ast.Binary b : chain.subList(0, chain.size() - 1)) {
      int jump = compare(b, left, true);
      free = mark;
      left = reserve(1);
      loadTruth(jump, left);
    }
    return left;
  }

  /** Returns the jump that is taken if the result equals {@code when}. */
  private int compare(Ast.Binary b, int left, boolean when) {
    int right = operand(b.right());
    boolean swap = b.op() == Operator.GT || b.op() == Operator.GE;
    boolean sense = b.op() == Operator.NE ? !when : when;
    line = b.line();
    emit(b.op().opcode, sense ? 1 : 0, swap ? right : left, swap ? left : right);
    return jump();
  }

  /** Loads whether a jump was taken. */
  private void loadTruth(int jump, int target) {
    emit(Opcode.LOADBOOL, target, 0, 1);
    patch(jump);
    emit(Opcode.LOADBOOL, target, 1);
  }
}
