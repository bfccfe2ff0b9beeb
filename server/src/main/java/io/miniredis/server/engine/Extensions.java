package io.miniredis.server.engine;

import io.miniredis.server.acl.AbsentCommands;
import io.miniredis.server.config.table.Setting;
import io.miniredis.server.config.table.SettingSource;
import io.miniredis.server.engine.keyspace.ServerConditions;
import io.miniredis.server.engine.keyspace.Shards;
import io.miniredis.server.engine.spec.KeyspaceEvent;
import io.miniredis.server.engine.spec.RedisModule;
import io.miniredis.server.value.bytes.ByteSource;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.module.ModuleType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The extensions on the class path, and the states of those that a server has used. */
public final class Extensions implements KeyChanges.Listener {
  private static final int MAX_NAME_LENGTH = 32;

  private static final List<Extension> INSTALLED = load();

  private final Engine engine;

  /** The states that were created so far. Writers lock all shards, so a reader needs only one. */
  private final Map<Extension, Extension.State> states = new LinkedHashMap<>();

  private final AtomicLong changes = new AtomicLong();

  Extensions(Engine engine) {
    this.engine = engine;
  }

  // Loops, here and below: each stream and lambda would cost the first start a class.
  private static List<Extension> load() {
    List<Extension> found = new ArrayList<>();
    for (Extension extension :
        ServiceLoader.load(Extension.class, Extension.class.getClassLoader())) {
      found.add(extension);
    }
    return List.copyOf(found);
  }

  /** The commands of each extension. */
  public List<CommandSource> commands() {
    List<CommandSource> sources = new ArrayList<>();
    for (Extension extension : INSTALLED) {
      sources.add(new Source(extension, engine, extension.prefixes()));
    }
    return sources;
  }

  private record Source(Extension extension, Engine engine, List<String> prefixes)
      implements CommandSource {
    @Override
    public List<CommandDefinition> commands() {
      return extension.commands(engine);
    }
  }

  /** The modules of Redis that the extensions stand for. */
  public static Set<RedisModule> modules() {
    Set<RedisModule> modules = EnumSet.noneOf(RedisModule.class);
    for (Extension extension : INSTALLED) {
      RedisModule module = extension.module();
      if (module != null) {
        modules.add(module);
      }
    }
    return modules;
  }

  /** Finds a module type by its name in RDB data; null if no extension has it. */
  public static @Nullable ModuleType type(String name) {
    return Types.BY_NAME.get(name);
  }

  /**
   * Holds the value types of all extensions by name. It is initialized on first use, so that
   * startup does not load their classes.
   */
  private static final class Types {
    static final Map<String, ModuleType> BY_NAME =
        INSTALLED.stream()
            .flatMap(extension -> extension.types().stream())
            .collect(Collectors.toMap(ModuleType::name, type -> type));
  }

  /** Adds the settings of all extensions to the table of settings. */
  public static final class InstalledSettings implements SettingSource {
    @Override
    public List<Setting<?>> settings() {
      List<Setting<?>> all = new ArrayList<>();
      for (Extension extension : INSTALLED) {
        all.addAll(extension.settings());
      }
      return all;
    }
  }

  /** Calls {@link Extension#beforeRename} of all extensions. */
  public static void beforeRename(Call call) {
    for (Extension extension : INSTALLED) {
      extension.beforeRename(call);
    }
  }

  /**
   * Returns a suffix for the "unknown command" error that names the Maven artifact which provides
   * the command. Empty unless that artifact is missing from the class path.
   */
  public static String hintFor(Slice command) {
    String name =
        command.length() > MAX_NAME_LENGTH ? "" : command.toString().toLowerCase(Locale.ROOT);
    String artifact = AbsentCommands.artifactOf(name);
    return artifact == null
            || INSTALLED.stream().flatMap(e -> e.prefixes().stream()).anyMatch(name::startsWith)
        ? ""
        : " (it needs " + artifact + " on the class path; mini-redis-embedded has all commands)";
  }

  public static List<Extension> installed() {
    return INSTALLED;
  }

  public static @Nullable Extension named(String name) {
    for (int i = 0; i < INSTALLED.size(); i++) { // no stream: each search looks up its state
      if (INSTALLED.get(i).name().equals(name)) {
        return INSTALLED.get(i);
      }
    }
    return null;
  }

  /** The state of an installed extension. All shards must be locked. */
  public Extension.State state(String name) {
    return states.computeIfAbsent(Objects.requireNonNull(named(name), name), this::start);
  }

  private Extension.State start(Extension extension) {
    Extension.State state = extension.newState(engine);
    engine.memory().include(state::heapBytes);
    return state;
  }

  /**
   * Records that a command has changed an extension's state, so that the command is propagated and
   * counts toward save points.
   */
  public void changed(Call call) {
    call.propagation().changedBeyondKeys();
    engine.shards().at(0).changes++;
    updateCondition();
  }

  /** A number that grows whenever {@link #definitions} may have changed. It needs no lock. */
  public long version() {
    return changes.get();
  }

  /** The definitions of all states, each with its state. All shards must be locked. */
  public Map<List<String>, Extension.State> definitions() {
    Map<List<String>, Extension.State> all = new LinkedHashMap<>();
    states.values().forEach(state -> state.definitions().forEach(each -> all.put(each, state)));
    return all;
  }

  private void updateCondition() {
    changes.incrementAndGet();
    engine
        .conditions()
        .update(
            ServerConditions.INDEXED,
            () -> states.values().stream().anyMatch(Extension.State::listens));
  }

  @Override
  public void keyChanged(int database, Slice key, KeyspaceEvent event) {
    for (Extension.State state : states.values()) {
      state.keyChanged(database, key, event);
    }
  }

  @Override
  public void emptying(int database) {
    for (Extension.State state : states.values()) {
      state.emptying(database);
      updateCondition();
    }
  }

  @Override
  public void swapping(int a, int b) {
    states.values().forEach(state -> state.swapping(a, b));
  }

  /** The data for a snapshot, by the extensions' names. All shards must be locked. */
  public Map<String, ByteSource> save() {
    Map<String, ByteSource> data = new LinkedHashMap<>();
    states.forEach(
        (extension, state) -> data.compute(extension.name(), (name, none) -> state.save()));
    return data;
  }

  /**
   * The data that extensions could rebuild, but save to load faster, by the extensions' names. All
   * shards must be locked.
   */
  public Map<String, Extension.DerivedData> saveDerived() {
    Map<String, Extension.DerivedData> data = new LinkedHashMap<>();
    states.forEach((extension, state) -> data.put(extension.name(), state.saveDerived()));
    return data;
  }

  /**
   * Completes when the extensions have rebuilt their states after a load. No thread may wait for it
   * with a shard locked.
   */
  public CompletableFuture<Void> rebuilt() {
    List<CompletableFuture<Void>> all = new ArrayList<>();
    engine.shards().exclusively(() -> states.values().forEach(state -> all.add(state.rebuilt())));
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Passes each extension its saved data after a snapshot has been loaded. Locks all shards
   * meanwhile.
   *
   * @throws IOException if the data is invalid
   */
  public void loaded(Map<Extension, byte[]> data, Map<Extension, List<byte[]>> derived)
      throws IOException {
    Shards shards = engine.shards();
    shards.lock(shards.all());
    try {
      data.keySet().forEach(extension -> state(extension.name()));
      for (Map.Entry<Extension, Extension.State> entry : states.entrySet()) {
        entry
            .getValue()
            .loaded(
                data.getOrDefault(entry.getKey(), new byte[0]),
                derived.getOrDefault(entry.getKey(), List.of()));
      }
    } finally {
      updateCondition();
      shards.unlock(shards.all());
    }
  }

  /** The lines for INFO modules. All shards must be locked. */
  public Map<String, Long> info() {
    Map<String, Long> lines = new LinkedHashMap<>();
    states.values().forEach(state -> state.info(lines));
    return lines;
  }
}
