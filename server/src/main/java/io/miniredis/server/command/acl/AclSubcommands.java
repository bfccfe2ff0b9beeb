package io.miniredis.server.command.acl;

import io.miniredis.protocol.SharedReplies;
import io.miniredis.server.acl.AclCommandCatalog;
import io.miniredis.server.acl.AclFile;
import io.miniredis.server.acl.AclRuleException;
import io.miniredis.server.acl.SavedUsers;
import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
import io.miniredis.server.command.shared.ContainerErrors;
import io.miniredis.server.command.shared.CurrentMode;
import io.miniredis.server.command.shared.ReplicatedConfig;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.engine.AccessControl;
import io.miniredis.server.engine.Call;
import io.miniredis.server.engine.CommandTable;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.CommandFlag;
import io.miniredis.server.engine.spec.CommandGroup;
import io.miniredis.server.engine.spec.CommandSpec;
import io.miniredis.server.settings.ConfigException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The subcommands of ACL that neither describe users nor change their rules. */
final class AclSubcommands {
  private static final int USUAL_BITS = 256;
  private static final int MAX_BITS = 4096;
  private static final int BITS_PER_DIGIT = 4;
  private static final CommandError BITS =
      CommandError.of(
          "ERR ACL GENPASS argument must be the number of bits for the output password, a positive"
              + " number up to 4096");
  private static final String WARNING =
      " WARNING: ACL errors detected, no change to the previously active ACL rules was performed";
  private static final Logger LOG = LoggerFactory.getLogger(AclSubcommands.class);
  private static final CommandError DEFAULT_STAYS =
      CommandError.of("ERR The 'default' user cannot be removed");

  private static final CommandError NO_FILE =
      CommandError.of(
          "ERR This Redis instance is not configured to use an ACL file. You may want to specify"
              + " users via the ACL SETUSER command and then issue a CONFIG REWRITE (assuming you"
              + " have a Redis configuration file set) in order to store users in the Redis"
              + " configuration.");

  private final Config config;
  private final CommandTable commandTable;
  private final AccessControl access;
  private final Users users;
  private final CurrentMode cluster;

  AclSubcommands(
      Config config,
      CommandTable commandTable,
      AccessControl access,
      Users users,
      CurrentMode cluster) {
    this.config = config;
    this.commandTable = commandTable;
    this.access = access;
    this.users = users;
    this.cluster = cluster;
  }

  static final CommandSpec ACL_CAT =
      CommandSpec.server("ACL CAT", -2, "[category]")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.STALE)
          .docs(
              "6.0.0",
              "O(1), or O(N) where N is the number of commands",
              "Lists the categories of commands, or the commands of one.");

  /** Replies with the names of all categories of commands, or of the commands of one. */
  void categories(Call call) {
    AclCommandCatalog catalog = users.catalog();
    if (call.argc() > 3) {
      throw ContainerErrors.arguments(call);
    }
    if (call.argc() == 2) {
      call.reply().array(catalog.categories().size());
      catalog.categories().forEach(call.reply()::bulk);
      return;
    }
    BitSet ids = catalog.category(call.arg(2).toString().toLowerCase(Locale.ROOT));
    if (ids == null) {
      throw CommandError.of("ERR Unknown category '" + call.arg(2) + "'");
    }
    List<CommandTable.Row> rows =
        commandTable.allRows().stream()
            .filter(row -> call.version().has(row.spec()))
            .filter(row -> ids.get(row.id()))
            .toList();
    call.reply().array(rows.size());
    rows.forEach(row -> call.reply().bulk(listedName(row.spec())));
  }

  /** Redis's search module has its names in capitals. */
  private static String listedName(CommandSpec spec) {
    return spec.group() == CommandGroup.SEARCH
        ? spec.fullName().toUpperCase(Locale.ROOT)
        : spec.fullName();
  }

  private static int bits(Call call) {
    long bits = call.longArg(2);
    if (bits < 1 || bits > MAX_BITS) {
      throw BITS;
    }
    return (int) bits;
  }

  static final CommandSpec ACL_GENPASS =
      CommandSpec.server("ACL GENPASS", -2, "[bits]")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.STALE)
          .secretReply()
          .docs("6.0.0", "O(1)", "Generates a random password.");

  /**
   * Replies with a random password of the requested number of bits, 256 by default, in hexadecimal.
   */
  static void password(Call call) {
    if (call.argc() > 3) {
      throw ContainerErrors.arguments(call);
    }
    int bits = call.argc() == 2 ? USUAL_BITS : bits(call);
    int digits = (bits + BITS_PER_DIGIT - 1) / BITS_PER_DIGIT;
    byte[] random = new byte[(digits + 1) / 2];
    new SecureRandom().nextBytes(random);
    call.reply().bulk(HexFormat.of().formatHex(random).substring(0, digits));
  }

  static final CommandSpec ACL_WHOAMI =
      CommandSpec.server("ACL WHOAMI", 2, "")
          .flags(CommandFlag.LOADING, CommandFlag.NOSCRIPT, CommandFlag.STALE)
          .docs("6.0.0", "O(1)", "Returns the name of the connection's user.");

  /** Replies with the name of the user that the connection is authenticated as. */
  static void whoAmI(Call call) {
    call.reply().bulk(call.session().user().name().getBytes(StandardCharsets.ISO_8859_1));
  }

  static final CommandSpec ACL_LOAD =
      CommandSpec.server("ACL LOAD", 2, "")
          .admin()
          .locksAll()
          .changesConfig()
          .docs(
              "6.0.0", "O(N) where N is the number of users", "Loads the users from the ACL file.");

  /**
   * Replaces the users with those in {@code aclfile}. If the file has errors, nothing changes, and
   * the reply lists them all. With {@code requirepass}, an open default user is one. Clients are
   * ended whose user has gone, and those subscribed to channels that are not allowed any more. OK.
   */
  void load(Call call) {
    AclFile file = file();
    ReplicatedConfig group = cluster.get().replicatedConfig();
    if (group == null) {
      boolean hasRequirepass = !config.get(Settings.REQUIREPASS).isEmpty();
      users
          .replace(call.offload(() -> readOwn(file, hasRequirepass)))
          .forEach(user -> access.endClientsOf(user, call.session()));
      users.all().forEach(access::endForbiddenSubscribers);
    } else {
      group.loadUsers(call, hasRequirepass -> read(file, hasRequirepass).users());
    }
    call.reply().simple(SharedReplies.OK);
  }

  /** Reads the file of a single server, whose next start must agree with it. */
  private AclFile.Contents readOwn(AclFile file, boolean hasRequirepass) {
    AclFile.Contents contents = read(file, hasRequirepass);
    SavedUsers.warnIfNextStartFails(config, contents.users());
    return contents;
  }

  private static AclFile.Contents read(AclFile file, boolean hasRequirepass) {
    try {
      AclFile.Contents contents = file.read(hasRequirepass);
      if (!contents.errors().isEmpty()) {
        throw CommandError.of("ERR " + String.join(" ", contents.errors()) + WARNING);
      }
      contents.logWarnings();
      return contents;
    } catch (IOException e) {
      throw CommandError.of("ERR Error loading ACLs, opening file " + FileErrors.describe(e));
    }
  }

  static final CommandSpec ACL_SAVE =
      CommandSpec.server("ACL SAVE", 2, "")
          .admin()
          .tips("request_policy:all_nodes", "response_policy:all_succeeded")
          .docs("6.0.0", "O(N) where N is the number of users", "Saves the users to the ACL file.");

  /**
   * Writes the users to the ACL file (setting {@code aclfile}). The reply follows the fsync; other
   * clients do not wait for it. A member writes nothing, since its log has the users.
   */
  void save(Call call) {
    AclFile file = file();
    ReplicatedConfig group = cluster.get().replicatedConfig();
    if (group == null) {
      call.offload(Executors.callable(() -> write(file)));
    }
    call.reply().simple(SharedReplies.OK);
  }

  private void write(AclFile file) {
    try {
      file.save(config);
    } catch (ConfigException e) {
      throw CommandError.of("ERR The ACLs were not saved: " + e.getMessage());
    } catch (IOException e) {
      LOG.warn("ACL SAVE failed: {}", FileErrors.describe(e));
      throw CommandError.of(
          "ERR There was an error trying to save the ACLs. Please check the server logs for more"
              + " information");
    }
  }

  static final CommandSpec ACL_DELUSER =
      CommandSpec.server("ACL DELUSER", -3, "username [username ...]")
          .admin()
          .locksAll()
          .changesConfig()
          .tips("request_policy:all_nodes", "response_policy:all_succeeded")
          .secrets((index, args) -> index > 1)
          .docs(
              "6.0.0",
              "O(N+M) where N is the number of names and M that of clients",
              "Deletes users and closes their connections.");

  /**
   * Removes users and ends their connections; replies with how many there were. The default user
   * cannot be removed: then none is.
   */
  void delete(Call call) {
    List<String> names =
        IntStream.range(2, call.argc()).mapToObj(i -> call.arg(i).toString()).toList();
    if (names.contains(Users.DEFAULT)) {
      throw DEFAULT_STAYS;
    }
    ReplicatedConfig group = cluster.get().replicatedConfig();
    call.reply().integer(group == null ? deleteHere(call, names) : group.deleteUsers(call, names));
  }

  private int deleteHere(Call call, List<String> names) {
    int deleted = 0;
    for (String name : names) {
      User user = users.find(name);
      if (user != null && users.delete(name)) {
        access.endClientsOf(user, call.session());
        deleted++;
      }
    }
    return deleted;
  }

  static CommandError of(AclRuleException e) {
    return CommandError.of("ERR " + e.getMessage());
  }

  /** The file of users, or an error if none is configured. */
  AclFile file() {
    String file = config.path(Settings.ACLFILE);
    if (file.isEmpty()) {
      throw NO_FILE;
    }
    return new AclFile(users, Path.of(file));
  }
}
