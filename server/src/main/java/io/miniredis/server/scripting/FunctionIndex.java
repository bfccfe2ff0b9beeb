package io.miniredis.server.scripting;

import io.miniredis.server.engine.spec.CommandError;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A set of function libraries with unique function names. The caller holds the locks of all shards,
 * unless a method says otherwise.
 */
final class FunctionIndex {
  private final Map<String, FunctionLibrary> libraries = new LinkedHashMap<>();
  private final Map<String, LibraryFunction> functions = new ConcurrentHashMap<>();
  private volatile int count;
  private volatile long heapBytes;

  Collection<FunctionLibrary> libraries() {
    return Collections.unmodifiableCollection(libraries.values());
  }

  @Nullable FunctionLibrary library(String name) {
    return libraries.get(name);
  }

  /** Returns a function by its name in lower case. Thread-safe. */
  @Nullable LibraryFunction function(String name) {
    return functions.get(name);
  }

  /** The number of libraries. Thread-safe. */
  int count() {
    return count;
  }

  /** The number of functions. Thread-safe. */
  int functionCount() {
    return functions.size();
  }

  /** The approximate heap size of the libraries. Thread-safe. */
  long heapBytes() {
    return heapBytes;
  }

  /**
   * Checks whether libraries can be added, replacing those with the same names.
   *
   * @throws CommandError if two functions would have the same name
   */
  void checkAddable(Collection<FunctionLibrary> others) {
    Set<String> going = new HashSet<>();
    for (FunctionLibrary other : others) {
      FunctionLibrary library = libraries.get(other.name());
      if (library != null) {
        going.addAll(library.byName().keySet());
      }
    }
    for (FunctionLibrary other : others) {
      other
          .byName()
          .forEach((name, function) -> {
            if (functions.containsKey(name) && !going.contains(name)) {
              throw CommandError.of("ERR Function " + function.name + " already exists");
            }
          });
    }
  }

  /** Adds a library that is {@linkplain #checkAddable addable}, and whose name is free. */
  void add(FunctionLibrary library) {
    libraries.put(library.name(), library);
    functions.putAll(library.byName());
    count = libraries.size();
    heapBytes += library.heapBytes();
  }

  /** Removes a library by its name. Returns it, or null. */
  @Nullable FunctionLibrary remove(String name) {
    FunctionLibrary library = libraries.remove(name);
    if (library != null) {
      functions.keySet().removeAll(library.byName().keySet());
      count = libraries.size();
      heapBytes -= library.heapBytes();
    }
    return library;
  }
}
