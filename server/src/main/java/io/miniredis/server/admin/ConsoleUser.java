package io.miniredis.server.admin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
import io.miniredis.server.console.ConsolePermissions;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.PermissionCheck;
import io.miniredis.server.engine.spec.Arguments;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.engine.spec.KeyFinder;
import io.miniredis.server.value.bytes.Slice;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The permissions of the user of a name. A user that does not exist has none. */
final class ConsoleUser implements ConsolePermissions {
  private static final Pattern DROPPED_ARGUMENTS =
      Pattern.compile("\\.{3} \\(\\d+ more arguments\\)");

  private final Users users;
  private final CommandTable commands;
  private final String name;
  private final int[] readers;

  ConsoleUser(Users users, CommandTable commands, String name) {
    this.users = users;
    this.commands = commands;
    this.name = name;
    this.readers = commands.keyReaders();
  }

  @Override
  public boolean accepts(@Nullable String password) {
    return password == null
        ? !users.needPassword()
        : users.authenticate(slice(name), slice(password)) != null;
  }

  @Override
  public boolean mayRun(List<String> command) {
    User user = users.find(name);
    Arguments args = arguments(command);
    CommandTable.Row row = rowOf(commands, args);
    return user != null && row != null && new PermissionCheck().check(user, row, args) == null;
  }

  @Override
  public boolean mayWriteSomeKey(List<String> command) {
    User user = users.find(name);
    CommandTable.Row row = rowOf(commands, arguments(command));
    return user != null && row != null && user.mayWriteSomeKey(row.id());
  }

  @Override
  public boolean mayRead(String key) {
    User user = users.find(name);
    return user != null && user.hasPatternToRead(slice(key), readers);
  }

  @Override
  public boolean mayReadAllKeys() {
    User user = users.find(name);
    return user != null && user.hasPatternToReadAnyKey(readers);
  }

  @Override
  public boolean mayObserve(List<String> command) {
    if (mayReadAllKeys()) {
      return true;
    }
    Arguments args = arguments(command);
    CommandTable.Row row = rowOf(commands, args);
    if (row == null || row.spec().runsScripts || isCut(command)) {
      return false;
    }
    KeyFinder keys = new KeyFinder();
    keys.find(row.spec(), args);
    return keys.fits()
        && keys.count() > 0
        && IntStream.range(0, keys.count()).allMatch(i -> mayRead(command.get(keys.index(i))))
        && !namesFurtherKeys(row.spec());
  }

  /** The slow log and the journal drop arguments. The keys of XREAD are then in other places. */
  private static boolean isCut(List<String> command) {
    return DROPPED_ARGUMENTS.matcher(command.get(command.size() - 1)).matches();
  }

  /** The patterns of SORT and the option DEADLETTER of a queue name keys that no key spec finds. */
  private static boolean namesFurtherKeys(CommandSpec spec) {
    return Set.of("sort", "sort_ro", "q.create", "q.alter", "q.apply").contains(spec.fullName());
  }

  /** The first key of a command; null if it has none, or is not valid. */
  static @Nullable String firstKey(CommandTable commands, List<String> command) {
    Arguments args = arguments(command);
    CommandTable.Row row = rowOf(commands, args);
    if (row == null) {
      return null;
    }
    KeyFinder keys = new KeyFinder();
    keys.find(row.spec(), args);
    return keys.fits() && keys.count() > 0 ? command.get(keys.index(0)) : null;
  }

  private static CommandTable.@Nullable Row rowOf(CommandTable commands, Arguments args) {
    CommandTable.Row row = args.argc() == 0 ? null : commands.find(args);
    return row != null && row.spec().acceptsCount(args.argc()) ? row : null;
  }

  private static Slice slice(String text) {
    return Slice.of(text.getBytes(ISO_8859_1));
  }

  private static Arguments arguments(List<String> command) {
    return Arguments.of(command.stream().map(word -> word.getBytes(ISO_8859_1)).toList());
  }
}
