package io.miniredis.lua;

import io.miniredis.lua.Ast.Expr;
import io.miniredis.lua.Ast.Stat;
import io.miniredis.lua.Ast.Target;
import io.miniredis.lua.Ast.Variable;
import java.util.ArrayList;
import java.util.List;

/** Compiles the statements of a function. */
final class Compiler extends ExpressionCompiler {
  private List<Integer> breaks = new ArrayList<>();

  private Compiler(String source) {
    super(source);
  }

  /**
   * Compiles a chunk.
   *
   * @param source its name with a prefix character: {@code @user_script}
   * @throws LuaError for a syntax error
   */
  static Proto compile(LuaString chunk, String source) {
    return compile(Parser.parse(chunk, source), source, true);
  }

  private static Proto compile(Ast.Function function, String source, boolean main) {
    Compiler c = new Compiler(source);

    Proto proto = c.proto;
    proto.isVararg = function.isVararg;
    proto.params = function.params.size() - (function.isVararg && !main ? 1 : 0);
    proto.hasArg = function.isVararg && !main;
    proto.needsArg = function.isVararg && !main && !function.usesVararg;
    proto.upvalues = new int[function.upvalues.size()];
    for (int i = 0; i < proto.upvalues.length; i++) {
      proto.upvalues[i] =
          function.upvalues.get(i) instanceof Variable v
              ? v.register
              : ~(Integer) function.upvalues.get(i);
    }
    c.line = function.line;
    for (Variable param : function.params) {
      param.register = c.reserve(1);
    }
    for (Variable param : function.params) {
      c.wrap(param);
    }
    c.block(function.body);
    c.line = function.lastLine;
    c.emit(Opcode.RETURN, 0, 1);
    c.finish();
    proto.maxStack += 2; // for calls of metamethods
    return proto;
  }

  @Override
  Proto nested(Ast.Function function) {
    return compile(function, proto.source, false);
  }

  private void block(List<Stat> stats) {
    int mark = free;
    for (Stat stat : stats) {
      statement(stat);
    }
    free = mark;
  }

  private void statement(Stat stat) {
    switch (stat) {
      case Ast.LocalStat s -> local(s);
      case Ast.LocalFunction s -> {
        s.variable().register = reserve(1);
        if (s.variable().captured) {
          emit(Opcode.LOADNIL, s.variable().register, s.variable().register);
          wrap(s.variable());
        }
        store(s.variable(), s.function());
      }
      case Ast.Assign s -> assign(s);
      case Ast.CallStat s -> {
        int mark = free;
        call(s.call(), 0);
        free = mark;
      }
      case Ast.Do s -> block(s.body());
      case Ast.While s -> whileLoop(s);
      case Ast.Repeat s -> repeatLoop(s);
      case Ast.If s -> ifThen(s);
      case Ast.NumericFor s -> numericFor(s);
      case Ast.GenericFor s -> genericFor(s);
      case Ast.Break _ -> breaks.add(jump());
      case Ast.Return s -> ret(s);
    }
  }

  private void wrap(Variable variable) {
    if (variable.captured) {
      emit(Opcode.NEWCAPTURED, variable.register, 0);
    }
  }

  private void local(Ast.LocalStat s) {
    line = s.line();
    int first = free;
    exprs(s.values(), s.variables().size());
    for (int i = 0; i < s.variables().size(); i++) {
      s.variables().get(i).register = first + i;
    }
    s.variables().forEach(this::wrap);
  }

  private void assign(Ast.Assign s) {
    int mark = free;
    if (s.targets().size() == 1 && s.values().size() == 1) {
      assignOne(s.targets().get(0), s.values().get(0), s.line());
    } else {
      List<int[]> places = new ArrayList<>();
      for (Target target : s.targets()) {
        places.add(place(target, true));
      }
      int first = free;
      exprs(s.values(), s.targets().size());
      line = s.line();
      for (int i = s.targets().size() - 1; i >= 0; i--) {
        store(s.targets().get(i), places.get(i), first + i);
      }
    }
    free = mark;
  }

  private void assignOne(Target target, Expr value, int at) {
    if (target instanceof Ast.Local local) {
      store(local.variable(), value);
      return;
    }
    int[] place = place(target, false);
    int from = target instanceof Ast.Index ? operand(value) : anyRegister(value);
    line = at;
    store(target, place, from);
  }

  private void store(Variable variable, Expr value) {
    int mark = free;
    if (variable.captured) {
      int v = operand(value);
      emit(Opcode.SETCAPTURED, variable.register, v);
    } else if (mayWriteEarly(value)) {
      int v = anyRegister(value);
      emit(Opcode.MOVE, variable.register, v);
    } else {
      into(value, variable.register);
    }
    free = mark;
  }

  /**
   * Whether the code of an expression may write to its target register before it has read all
   * variables.
   */
  private static boolean mayWriteEarly(Expr e) {
    return e instanceof Ast.Constructor
        || (e instanceof Ast.Binary b && (b.op() == Ast.Operator.AND || b.op() == Ast.Operator.OR))
        || (e instanceof Ast.Paren p && mayWriteEarly(p.inner()));
  }

  /** Evaluates the table and key of an assignment target. */
  private int[] place(Target target, boolean several) {
    if (target instanceof Ast.Index index) {
      int table = several ? nextRegister(index.table()) : anyRegister(index.table());
      int key =
          several && !(index.key() instanceof Ast.Constant)
              ? nextRegister(index.key())
              : operand(index.key());
      return new int[] {table, key};
    }
    return new int[0];
  }

  private void store(Target target, int[] place, int from) {
    switch (target) {
      case Ast.Local l ->
          emit(
              l.variable().captured ? Opcode.SETCAPTURED : Opcode.MOVE,
              l.variable().register,
              from);
      case Ast.UpvalueExpr o -> emit(Opcode.SETUPVAL, from, o.index());
      case Ast.Global g -> emit(Opcode.SETGLOBAL, from, constant(g.name()));
      case Ast.Index i -> {
        emit(Opcode.SETTABLE, place[0], place[1], from);
        nameOperands(OperandNames.of(i.table()));
      }
    }
  }

  private void whileLoop(Ast.While s) {
    int begin = pc;
    List<Integer> exits = new ArrayList<>();
    condition(s.condition(), false, exits);
    List<Integer> outer = breaks;
    breaks = exits;
    block(s.body());
    line = s.line();
    jumpTo(begin);
    patch(breaks);
    breaks = outer;
  }

  private void repeatLoop(Ast.Repeat s) {
    int begin = pc;
    List<Integer> outer = breaks;
    breaks = new ArrayList<>();
    int mark = free;
    for (Stat stat : s.body()) {
      statement(stat);
    }
    List<Integer> again = new ArrayList<>();
    condition(s.condition(), false, again);
    for (int jump : again) {
      patch(jump, begin);
    }
    free = mark;
    patch(breaks);
    breaks = outer;
  }

  private void ifThen(Ast.If s) {
    List<Integer> ends = new ArrayList<>();
    for (int i = 0; i < s.blocks().size(); i++) {
      List<Integer> otherwise = new ArrayList<>();
      if (i < s.conditions().size()) {
        condition(s.conditions().get(i), false, otherwise);
      }
      block(s.blocks().get(i));
      if (i + 1 < s.blocks().size()) {
        ends.add(jump());
      }
      patch(otherwise);
    }
    patch(ends);
  }

  private void numericFor(Ast.NumericFor s) {
    int mark = free;
    int base = free;
    nextRegister(s.from());
    nextRegister(s.to());
    Expr step = s.step();
    nextRegister(step == null ? new Ast.Constant(1.0) : step);
    line = s.doLine();
    int prepare = emit(Opcode.FORPREP, base, 0);
    s.variable().register = reserve(1);
    wrap(s.variable());
    List<Integer> outer = breaks;
    breaks = new ArrayList<>();
    block(s.body());
    patch(prepare);
    line = s.line();
    int loop = emit(Opcode.FORLOOP, base, 0);
    patch(loop, prepare + 1);
    patch(breaks);
    breaks = outer;
    free = mark;
  }

  private void genericFor(Ast.GenericFor s) {
    int mark = free;
    int base = free;
    exprs(s.values(), 3);
    int prepare = jump();
    int n = s.variables().size();
    int first = reserve(Math.max(n, 3)); // the iterator call takes three registers
    for (int i = 0; i < n; i++) {
      s.variables().get(i).register = first + i;
    }
    free = first + n;
    int begin = pc;
    s.variables().forEach(this::wrap);
    List<Integer> outer = breaks;
    breaks = new ArrayList<>();
    block(s.body());
    patch(prepare);
    line = s.line();
    emit(Opcode.TFORLOOP, base, 0, n);
    jumpTo(begin);
    patch(breaks);
    breaks = outer;
    free = mark;
  }

  private void ret(Ast.Return s) {
    int mark = free;
    List<Expr> values = s.values();
    if (values.size() == 1 && values.get(0) instanceof Ast.Call call) {
      int first = free;
      makeTail(call(call, OPEN));
      line = s.line();
      emit(Opcode.RETURN, first, 0);
    } else if (values.size() == 1 && !isOpen(values.get(0))) {
      int only = anyRegister(values.get(0));
      line = s.line();
      emit(Opcode.RETURN, only, 2);
    } else {
      int first = free;
      boolean open = openExprs(values);
      line = s.line();
      emit(Opcode.RETURN, first, open ? 0 : values.size() + 1);
    }
    free = mark;
  }
}
