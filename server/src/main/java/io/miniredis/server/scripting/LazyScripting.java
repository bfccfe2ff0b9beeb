package io.miniredis.server.scripting;

import io.miniredis.server.engine.Engine;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Scripting} of a server, which is built for its first script or function. The caller
 * holds the locks of all shards, except for {@link #get}.
 */
public final class LazyScripting implements FunctionStore {
  private static final Logger LOG = LoggerFactory.getLogger(LazyScripting.class);

  private final Engine engine;
  private volatile @Nullable Scripting built;

  public LazyScripting(Engine engine) {
    this.engine = engine;
  }

  /** Builds the interpreter if there is none yet. Thread-safe. */
  public Scripting get() {
    Scripting scripting = built;
    return scripting != null ? scripting : build();
  }

  private synchronized Scripting build() {
    if (built == null) {
      built = new Scripting(engine);
    }
    return built;
  }

  @Override
  public List<byte[]> sources() {
    return built == null ? List.of() : get().libraries().sources();
  }

  @Override
  public void load(Slice source, boolean replace) throws IOException {
    get().libraries().load(source, replace);
  }

  @Override
  public void clear() {
    if (built != null) {
      get().libraries().clear();
    }
  }

  /** Undoes DEBUG SET-DISABLE-DENY-SCRIPTS, and what scripts have changed in Lua's libraries. */
  public void resetState() {
    if (built != null) {
      get().resetState();
    }
  }

  /** Removes all cached scripts. */
  public void clearScripts() {
    if (built != null) {
      get().flush();
    }
  }

  /** The sources of the cached scripts. */
  public List<byte[]> scripts() {
    return built == null ? List.of() : get().cache().sources();
  }

  /** Caches those of {@link #scripts} that are missing. */
  public void addScripts(List<byte[]> sources) {
    for (byte[] source : sources) {
      get().cache().loadIfAbsent(source);
    }
  }

  /** The sources of the scripts that SCRIPT LOAD has cached. */
  public List<byte[]> loadedScripts() {
    return built == null ? List.of() : get().cache().loadedSources();
  }

  /**
   * Caches a script from a log. Its clients can load it again, so a lack of memory is not a
   * failure.
   */
  public void addIfPossible(byte[] source) {
    try {
      get().cache().load(Slice.of(source));
    } catch (CommandError e) {
      LOG.warn("Could not cache a replicated script: {}", e.line());
    }
  }

  /** The memory of scripts and functions. */
  public ScriptingUsage usage() {
    return built == null ? ScriptingUsage.NONE : get().usage();
  }
}
