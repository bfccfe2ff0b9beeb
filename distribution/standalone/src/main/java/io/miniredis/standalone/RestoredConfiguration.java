package io.miniredis.standalone;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.miniredis.server.acl.AclRuleException;
import io.miniredis.server.acl.InitialUsers;
import io.miniredis.server.acl.User;
import io.miniredis.server.acl.Users;
import io.miniredis.server.acl.UsersOfFiles;
import io.miniredis.server.cluster.spi.BusSecrets;
import io.miniredis.server.config.AtomicFileWriter;
import io.miniredis.server.config.Config;
import io.miniredis.server.config.ConfigDirective;
import io.miniredis.server.config.ConfigFile;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.SurrogateEscape;
import io.miniredis.server.config.type.TextFile;
import io.miniredis.server.engine.memory.HeapLimits;
import io.miniredis.server.persistence.backup.StoredBackup;
import io.miniredis.server.wiring.AllCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The users and settings of a backup, compared with those of the server to restore. A group keeps
 * the difference in its log. A single server has only its {@code aclfile} and its configuration
 * file, so the difference must go there.
 */
final class RestoredConfiguration {
  private static final String WAY_OUT = ", or restore the keys alone with --data-only";

  private final Config config;
  private final Map<String, String> aclLines; // by user
  private final Set<String> returning = new TreeSet<>(); // only the backup has them
  private final Set<String> replaced = new TreeSet<>(); // the files define them differently
  private final Set<String> closed = new TreeSet<>(); // the files have no password for them
  private final boolean restrictsAccess;
  private final Map<Setting<?>, String> settings; // those that differ

  RestoredConfiguration(StoredBackup backup, Config config) throws IOException {
    this.config = config;
    Users configured =
        AllCommands.offline(config.copy(), HeapLimits.ofWholeHeap()).engine().users();
    if (aclFile() == null || Files.exists(aclFile())) {
      InitialUsers.load(config, configured);
    }
    Map<String, String> defined = new HashMap<>();
    configured.defined().forEach(user -> defined.put(user.name(), user.toLine()));
    boolean hasDefaultLine = defined.containsKey(Users.DEFAULT);
    String defaultUser = configured.defaultUser().toLine();
    if (!config.get(Settings.REQUIREPASS).isEmpty()) {
      defined.put(Users.DEFAULT, defaultUser);
    }
    Map<String, String> ofBackup = backup.users();
    Map<String, String> users;
    try {
      users = UsersOfFiles.afterRestore(configured, ofBackup, defined);
      for (String line : users.values()) {
        configured.parseStrictly(line);
      }
    } catch (AclRuleException e) {
      throw new IOException("a user of the backup is invalid here: " + e.getMessage(), e);
    }
    users.forEach((name, line) -> {
      User own = configured.find(name);
      if (own == null || !line.equals(own.toLine())) {
        (defined.containsKey(name) ? closed : returning).add(name);
      } else if (!line.equals(ofBackup.getOrDefault(name, line))) {
        replaced.add(name);
      }
    });
    aclLines = new TreeMap<>(users);
    if (!hasDefaultLine) { // a line would override every later requirepass
      aclLines.remove(Users.DEFAULT, defaultUser);
    }
    restrictsAccess = !users.values().stream().allMatch(configured.unconfiguredLine()::equals);
    settings = new LinkedHashMap<>(backup.settings());
    settings.entrySet().removeIf(each -> each.getValue().equals(config.text(each.getKey())));
  }

  private boolean usersDiffer() {
    return !returning.isEmpty() || !closed.isEmpty();
  }

  private @Nullable Path aclFile() {
    String file = config.path(Settings.ACLFILE);
    return file.isEmpty() ? null : Path.of(file);
  }

  /** Says what will be other than in the server's configuration. */
  void describe(Consumer<String> out) {
    if (!returning.isEmpty()) {
      out.accept(
          "These users come back from the backup, since the configuration does not define them: "
              + returning
              + ". Delete any that you have revoked since");
    }
    if (!closed.isEmpty()) {
      out.accept(
          "These users have no password in the configuration, and stay protected as in the backup: "
              + closed);
    }
    if (!replaced.isEmpty()) {
      out.accept(
          "These users get the passwords and rights of the configuration, not those of the backup: "
              + replaced);
    }
    if (!settings.isEmpty()) {
      out.accept("The backup's settings replace the configured ones: " + options(settings));
    }
  }

  private static String options(Map<Setting<?>, String> settings) {
    return lines(settings).map(line -> "--" + line).collect(Collectors.joining(" "));
  }

  private static Stream<String> lines(Map<Setting<?>, String> settings) {
    return settings.entrySet().stream()
        .map(each -> StoredBackup.line(each.getKey(), each.getValue()));
  }

  /** Checks that a member with this configuration may have the users. */
  void requireClosedBus() throws IOException {
    if (restrictsAccess && BusSecrets.of(config).isOpen()) {
      throw new IOException(
          "a member with a password or an ACL user needs cluster-secret. Set it here and on all"
              + " nodes"
              + WAY_OUT);
    }
  }

  /** Checks that a single server with this configuration would read what {@link #write} writes. */
  void requirePersistable() throws IOException {
    if (usersDiffer() && aclFile() == null) {
      throw new IOException(
          "the backup has other users than this configuration, and a single server keeps them in"
              + " a file. Add --aclfile FILE here and to the server"
              + WAY_OUT);
    }
    Map<Setting<?>, String> stuck = new LinkedHashMap<>(settings);
    if (config.file() != null) {
      List<Setting<?>> overridden = new ArrayList<>();
      config.directives().stream()
          .filter(ConfigDirective::overridesFile)
          .forEach(option -> overridden.add(Settings.find(option.name())));
      stuck.keySet().retainAll(overridden);
    }
    if (!stuck.isEmpty()) {
      throw new IOException(
          "the backup has settings that this server would not start with. Add "
              + options(stuck)
              + " here and to the server"
              + (config.file() == null ? ", name a configuration file for them" : "")
              + WAY_OUT);
    }
  }

  /** The existing files that {@link #write} changes. */
  List<Path> changedFiles() {
    List<Path> files = new ArrayList<>();
    Path aclFile = aclFile();
    if (usersDiffer() && aclFile != null && Files.exists(aclFile)) {
      files.add(aclFile);
    }
    if (!settings.isEmpty() && config.file() != null) {
      files.add(config.file());
    }
    return files;
  }

  /** Writes the files of a single server, and keeps copies of the old ones with this suffix. */
  void write(String suffix, Consumer<String> out) throws IOException {
    for (Path file : changedFiles()) {
      Path copy = Path.of(file + "." + suffix);
      AtomicFileWriter.replaceOwnerOnly(copy, Files.readAllBytes(file));
      out.accept("Kept a copy of " + file + " as " + copy);
    }
    Path aclFile = aclFile();
    if (aclFile != null && (usersDiffer() || !Files.exists(aclFile))) {
      AtomicFileWriter.replaceOwnerOnly(
          aclFile, (String.join("\n", aclLines.values()) + "\n").getBytes(ISO_8859_1));
    }
    Path file = config.file();
    if (!settings.isEmpty() && file != null) {
      String added = lines(settings).collect(Collectors.joining("\n", "\n# Restored\n", "\n"));
      ConfigFile.write(
          file, SurrogateEscape.encode(SurrogateEscape.decode(TextFile.read(file)) + added));
    }
  }
}
