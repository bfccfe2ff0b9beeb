package io.miniredis.server.command.list;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.value.list.ListEnd;
import io.miniredis.server.value.list.ListValue;

/**
 * LPUSH, RPUSH, LPUSHX and RPUSHX: add elements one after the other to an end of a list, and reply
 * with its length.
 *
 * <p>Checked: the type.
 *
 * @param onlyIfExists whether an absent list stays absent; the reply is 0 then
 */
record ListPush(ListEnd end, boolean onlyIfExists) implements Command {
  static final CommandSpec LPUSH =
      spec("LPUSH", "1.0.0", "Adds elements at the head of a list, which is created if absent.");

  static final CommandSpec RPUSH =
      spec("RPUSH", "1.0.0", "Adds elements at the tail of a list, which is created if absent.");

  static final CommandSpec LPUSHX =
      spec("LPUSHX", "2.2.0", "Adds elements at the head of a list, if it exists.");

  static final CommandSpec RPUSHX =
      spec("RPUSHX", "2.2.0", "Adds elements at the tail of a list, if it exists.");

  private static final int FIRST_ELEMENT = 2;

  private static CommandSpec spec(String name, String since, String summary) {
    return CommandSpec.list(name, -3, "key element [element ...]")
        .insertsInto(1)
        .flags(CommandFlag.DENYOOM, CommandFlag.FAST)
        .docs(since, "O(1) for each element added", summary);
  }

  @Override
  public void execute(Call call) {
    ListValue list =
        onlyIfExists ? call.find(1, ListValue.TYPE) : call.findOrCreate(1, ListValue.TYPE);
    if (list == null) {
      call.reply().integer(0);
      return;
    }
    int argc = call.argc();
    long bytes = 0;
    for (int i = FIRST_ELEMENT; i < argc; i++) {
      bytes += call.arg(i).length();
    }
    list.announce(bytes, argc - FIRST_ELEMENT);
    for (int i = FIRST_ELEMENT; i < argc; i++) {
      list.add(end, call.arg(i));
    }
    call.reply().integer(list.size());
    call.changed(1, ListEnds.pushEvent(end), argc - FIRST_ELEMENT);
  }
}
