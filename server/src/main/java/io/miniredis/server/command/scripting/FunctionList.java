package io.miniredis.server.command.scripting;

import io.miniredis.protocol.ReplyWriter;
import io.miniredis.server.command.shared.ReplyMap;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.Command;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.scripting.FunctionLibrary;
import io.miniredis.server.scripting.LazyScripting;
import io.miniredis.server.scripting.LibraryFunction;
import io.miniredis.server.scripting.ScriptFlag;
import io.miniredis.server.value.bytes.GlobPattern;
import io.miniredis.server.value.bytes.Slice;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Replies with the libraries: name, engine, functions with their flags, and WITHCODE the source
 * code. LIBRARYNAME filters by a glob pattern that ignores case.
 */
final class FunctionList implements Command {
  private static final CommandError NO_NAME =
      CommandError.of("ERR library name argument was not given");

  private final LazyScripting scripting;

  FunctionList(LazyScripting scripting) {
    this.scripting = scripting;
  }

  static final CommandSpec FUNCTION_LIST =
      CommandSpec.scripting("FUNCTION LIST", -2, "[LIBRARYNAME library-name-pattern] [WITHCODE]")
          .flags(CommandFlag.NOSCRIPT)
          .tips("nondeterministic_output_order")
          .locksAll()
          .usesData()
          .docs(
              "7.0.0",
              "O(N) where N is the number of functions",
              "Lists the libraries and their functions.");

  @Override
  public void execute(Call call) {
    boolean withCode = false;
    int pattern = 0;
    for (OptionReader options = call.options(2); options.hasNext(); ) {
      if (!withCode && options.accept("WITHCODE")) {
        withCode = true;
      } else if (pattern == 0 && options.option("LIBRARYNAME")) {
        pattern = options.value();
      } else if (pattern == 0 && options.accept("LIBRARYNAME")) {
        throw NO_NAME;
      } else {
        throw CommandError.of("ERR Unknown argument " + options.word());
      }
    }
    ReplyWriter reply = call.reply();
    long list = reply.beginArray();
    int count = 0;
    for (FunctionLibrary library : scripting.get().libraries().all()) {
      if (pattern == 0 || matches(call.arg(pattern), library.name())) {
        write(reply, library, withCode);
        count++;
      }
    }
    reply.endArray(list, count);
  }

  private static boolean matches(Slice pattern, String name) {
    byte[] text = name.getBytes(StandardCharsets.US_ASCII);
    return GlobPattern.matches(
        pattern.array(), pattern.offset(), pattern.length(), text, 0, text.length, true);
  }

  private static void write(ReplyWriter reply, FunctionLibrary library, boolean withCode) {
    ReplyMap map = new ReplyMap(reply);
    map.put("library_name", library.name());
    map.put("engine", "LUA");
    map.key("functions").array(library.functions().size());
    for (LibraryFunction function : library.functions()) {
      write(reply, function);
    }
    if (withCode) {
      map.put("library_code", library.code().bytes());
    }
    map.end();
  }

  private static void write(ReplyWriter reply, LibraryFunction function) {
    ReplyMap map = new ReplyMap(reply);
    map.put("name", function.name());
    map.put("description", function.description());
    List<ScriptFlag> flags = function.flags().list();
    map.key("flags").set(flags.size());
    flags.forEach(flag -> reply.simple(flag.label()));
    map.end();
  }
}
