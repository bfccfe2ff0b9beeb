package io.miniredis.server.command.set;

import io.miniredis.server.command.shared.ElementPicks;
import io.miniredis.server.command.shared.StatePropagation;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.changelog.Effects;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.set.SetValue;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Removes a random member and replies with it, nil if the key does not exist. With a count, removes
 * up to that many members and replies with a set of them.
 *
 * <p>Checked in this order: number of arguments, the count, the key's type.
 */
final class SPop implements Command {
  private static final KeyspaceEvent EVENT = KeyspaceEvent.set("spop");
  private static final int MEMBERS_PER_COMMAND = 1024; // of the effects, as in Redis

  static final CommandSpec SPOP =
      CommandSpec.set("SPOP", -2, "key [count]")
          .fast()
          .takesFrom(1)
          .tips("nondeterministic_output")
          .docs(
              "1.0.0",
              "O(N) for N members removed",
              "Removes and returns random members of a set.");

  @Override
  public void execute(Call call) {
    if (call.argc() > 3) {
      throw CommandError.SYNTAX;
    }
    if (call.argc() == 3) {
      popMany(call, call.longArg(2, 0, Long.MAX_VALUE, CommandError.MUST_BE_POSITIVE));
      return;
    }
    SetValue set = call.find(1, SetValue.TYPE);
    if (set == null) {
      call.reply().nil();
      return;
    }
    if (set.size(call.now()) == 0) {
      call.reply().nil();
      return;
    }
    Effects effect = beginPropagation(call);
    pop(call, set, ElementPicks.one(call, set), effect);
    end(effect);
    call.changed(1, EVENT);
  }

  /** The members are random, so they are propagated by name. */
  private static @Nullable Effects beginPropagation(Call call) {
    return call.propagation().isPropagated()
        ? call.propagation().effect("SREM").add(call.arg(1))
        : null;
  }

  private static void end(@Nullable Effects effect) {
    if (effect != null) {
      effect.end();
    }
  }

  private static void popMany(Call call, long count) {
    SetValue set = call.find(1, SetValue.TYPE);
    int size = set == null ? 0 : set.size(call.now());
    if (set == null || size == 0 || count == 0) {
      call.reply().set(0);
    } else if (count >= size && call.memory().mayDeliver(set.bytes(), 0)) {
      call.reply().set(size);
      SetReply.writeAll(call, set);
      call.delete(1);
      call.changed(1, EVENT, size);
      call.changed(1, KeyspaceEvent.DEL);
      StatePropagation.ofExpiry(call, 1);
    } else {
      long members = call.reply().beginSet();
      Effects effect = beginPropagation(call);
      IntSupplier picks = ElementPicks.toRemove(call, set, (int) Math.min(count, size));
      long n = 0;
      for (;
          n < Math.min(count, size) && (n == 0 || call.memory().mayDeliver(0));
          n++) { // a full server pops fewer
        if (n > 0 && n % MEMBERS_PER_COMMAND == 0) {
          end(effect);
          effect = beginPropagation(call);
        }
        pop(call, set, picks.getAsInt(), effect);
      }
      call.reply().endSet(members, n);
      end(effect);
      call.changed(1, EVENT, n);
    }
  }

  private static void pop(Call call, SetValue set, int p, @Nullable Effects effect) {
    Slice member = set.member(p, call.scratch());
    SetReply.write(call.reply(), member);
    if (effect != null) {
      effect.add(member);
    }
    set.removeAt(p);
  }
}
