package io.miniredis.server.command.server;

import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import java.nio.charset.StandardCharsets;

/**
 * Replies with a random picture and the version of Redis. {@code VERSION n} is accepted without
 * effect; the columns and rows of the picture may follow.
 */
final class Lolwut implements Command {
  private static final int COLUMNS = 66;
  private static final int ROWS = 12;
  private static final int MAX_COLUMNS = 250;
  private static final int MAX_ROWS = 100;

  static final CommandSpec LOLWUT =
      CommandSpec.server("LOLWUT", -1, "[VERSION version [columns [rows]]]")
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .docs(
              "5.0.0",
              "O(N) for a picture of N characters",
              "Shows a random picture, and the version of Redis.");

  @Override
  public void execute(Call call) {
    int columns = COLUMNS;
    int rows = ROWS;
    if (call.argc() > 2 && call.argIs(1, "VERSION")) {
      call.longArg(2);
      columns = call.argc() > 3 ? size(call, 3, MAX_COLUMNS) : COLUMNS;
      rows = call.argc() > 4 ? size(call, 4, MAX_ROWS) : ROWS;
    }
    String text =
        LolwutPicture.draw(columns, rows, call.randomness().generator())
            + "\nTwo stones in a pond. Redis ver. "
            + call.version().text()
            + "\n";
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    call.reply().verbatim("txt", bytes, 0, bytes.length);
  }

  private static int size(Call call, int arg, int max) {
    return (int) Math.clamp(call.longArg(arg), 1, max);
  }
}
