package io.miniredis.server.scripting;

import io.miniredis.lua.LuaString;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.persistence.rdb.DumpPayload;
import io.miniredis.server.persistence.rdb.RdbInput;
import io.miniredis.server.persistence.rdb.RdbOpcodes;
import io.miniredis.server.persistence.rdb.RdbOutput;
import io.miniredis.server.persistence.snapshot.FunctionStore;
import io.miniredis.server.value.bytes.Slice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The function libraries (FUNCTION LOAD), which are saved with the data. To change them or to
 * iterate, hold the locks of all shards; other methods are thread-safe.
 */
public final class FunctionLibraries implements FunctionStore {
  /** The policies of FUNCTION RESTORE for existing libraries. */
  public enum Policy {
    /** Removes existing libraries. */
    FLUSH,
    /** Keeps existing libraries. A duplicate name is an error. */
    APPEND,
    /** Keeps existing libraries, except those with the same names. */
    REPLACE
  }

  private static final int DUMP_VERSION = 10; // the first RDB version with libraries

  private final LibraryLoader loader;
  private final FunctionIndex index = new FunctionIndex();
  private @Nullable LibraryFunction last; // last called function: a one-entry cache

  FunctionLibraries(LibraryLoader loader) {
    this.loader = loader;
  }

  // ---- queries

  public Collection<FunctionLibrary> all() {
    return index.libraries();
  }

  public int count() {
    return index.count();
  }

  public int functionCount() {
    return index.functionCount();
  }

  /** The approximate heap size of source and compiled code. */
  public long heapBytes() {
    return index.heapBytes();
  }

  /** The flags of a function, or null if it does not exist. */
  public @Nullable ScriptFlags flags(Slice name) {
    LibraryFunction function = index.function(name.toString().toLowerCase(Locale.ROOT));
    return function == null ? null : function.flags;
  }

  /**
   * Finds a function by its name, in any case; null if it does not exist. The caller holds the
   * locks of all shards.
   */
  @Nullable LibraryFunction find(Slice name) {
    LibraryFunction function = last;
    if (function != null && name.contentEquals(function.nameBytes)) {
      return function;
    }
    function = index.function(name.toString().toLowerCase(Locale.ROOT));
    last = function;
    return function;
  }

  // ---- changes

  /**
   * Loads a library. A failure changes nothing.
   *
   * @param replace whether to replace a library with the same name
   * @param limited whether the code has a time limit
   * @return the library's name
   * @throws CommandError if the code is invalid, or a name is in use
   */
  public String load(Slice code, boolean replace, boolean limited) {
    FunctionLibrary library =
        load(LuaString.of(code.toBytes()), name -> !replace && hasLibrary(name), limited);
    replaceBy(List.of(library));
    return library.name();
  }

  private boolean hasLibrary(String name) {
    return index.library(name) != null;
  }

  private FunctionLibrary load(LuaString code, Predicate<String> inUse, boolean limited) {
    LibraryHeader header = LibraryHeader.of(code.toString());
    if (inUse.test(header.name())) {
      throw CommandError.of("ERR Library '" + header.name() + "' already exists");
    }
    return loader.load(header, code, limited);
  }

  /** Adds libraries, replacing those with the same names. On failure the new ones are released. */
  private void replaceBy(Collection<FunctionLibrary> added) {
    try {
      index.checkAddable(added);
    } catch (CommandError e) {
      added.forEach(loader::forget);
      throw e;
    }
    for (FunctionLibrary library : added) {
      remove(library.name());
    }
    added.forEach(index::add);
  }

  private boolean remove(String name) {
    FunctionLibrary library = index.remove(name);
    if (library == null) {
      return false;
    }
    last = null;
    loader.forget(library);
    return true;
  }

  /** Removes a library by its name. Returns false if it does not exist. */
  public boolean delete(Slice name) {
    return remove(name.toString());
  }

  @Override
  public void clear() {
    List.copyOf(index.libraries()).forEach(library -> remove(library.name()));
  }

  // ---- dump and restore

  @Override
  public List<byte[]> sources() {
    return index.libraries().stream().map(library -> library.code().bytes()).toList();
  }

  @Override
  public void load(Slice source, boolean replace) throws IOException {
    try {
      load(source, replace, false);
    } catch (CommandError e) {
      throw new IOException("a library of functions: " + e.line(), e);
    }
  }

  /**
   * Serializes all libraries for {@link #restore}, also of Redis 7.0 and newer.
   *
   * @param reserve gets the size of the result before it is allocated
   */
  public byte[] dump(LongConsumer reserve) {
    List<byte[]> sources = sources();
    return DumpPayload.sealLarge(out -> write(sources, out), DUMP_VERSION, reserve);
  }

  private static void write(List<byte[]> sources, RdbOutput out) {
    for (byte[] source : sources) {
      out.writeByte(RdbOpcodes.FUNCTION);
      out.writeString(source, 0, source.length);
    }
  }

  /**
   * Restores the libraries of a dump, all or none.
   *
   * @param limited whether the code has a time limit
   * @throws CommandError if the dump is invalid, or a name is in use
   */
  public void restore(Slice dump, Policy policy, boolean limited) {
    RdbInput in = DumpPayload.open(dump);
    if (in == null) {
      throw CommandError.of("ERR DUMP payload version or checksum are wrong");
    }
    List<FunctionLibrary> restored = new ArrayList<>();
    boolean read = false;
    try {
      readAll(in, restored, limited);
      if (policy == Policy.APPEND) {
        checkAreNew(restored);
      }
      read = true;
    } finally {
      if (!read) {
        restored.forEach(loader::forget);
      }
    }
    if (policy == Policy.FLUSH) {
      clear();
    }
    replaceBy(restored);
  }

  private void readAll(RdbInput in, List<FunctionLibrary> restored, boolean limited) {
    FunctionIndex read = new FunctionIndex();
    while (in.remaining() > 0) {
      FunctionLibrary library = load(source(in), name -> read.library(name) != null, limited);
      restored.add(library);
      read.checkAddable(List.of(library));
      read.add(library);
    }
  }

  private static LuaString source(RdbInput in) {
    int type;
    try {
      type = in.readByte();
      if (type == RdbOpcodes.FUNCTION) {
        Slice source = in.readString(new Slice());
        return LuaString.of(source.toBytes());
      }
    } catch (IOException e) {
      throw CommandError.of("ERR Failed loading library payload");
    }
    throw CommandError.of(
        type == RdbOpcodes.FUNCTION_PRE_GA
            ? "ERR Pre-GA function format not supported"
            : "ERR given type is not a function");
  }

  private void checkAreNew(List<FunctionLibrary> restored) {
    for (FunctionLibrary library : restored) {
      if (index.library(library.name()) != null) {
        throw CommandError.of("ERR Library " + library.name() + " already exists");
      }
    }
  }
}
