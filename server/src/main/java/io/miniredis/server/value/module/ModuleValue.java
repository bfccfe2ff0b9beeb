package io.miniredis.server.value.module;

import io.miniredis.server.value.Value;
import io.miniredis.server.value.ValueType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A value of a module type. */
public abstract class ModuleValue extends Value {
  /** Returns a type that has no empty value, since its values need parameters. */
  protected static <T extends ModuleValue> ValueType<T> typeOf(String name, Class<T> valueClass) {
    return new ValueType<>(
        name,
        valueClass,
        limits -> {
          throw new UnsupportedOperationException(name + " needs parameters");
        });
  }

  /**
   * The name that identifies the type in RDB data: nine letters, digits, hyphens or underscores,
   * such as {@code ReJSON-RL}.
   */
  public String moduleName() {
    return type().name();
  }

  /** The version of the layout that {@link #write} uses, from 0 to 1023. */
  public abstract int encodingVersion();

  /** Serializes the value, without changing it. */
  public abstract void write(ModuleOutput out);

  /** Writes the content for DEBUG DIGEST. Values with equal content must write the same. */
  public void digest(ModuleOutput out) {
    write(out);
  }

  /** Adds the content for CLUSTER VERIFY, as records that begin with a seed. */
  public void hash(Hasher out, long seed) {
    digest(out.begin(seed));
    out.end();
  }

  /** The value that DUMP serializes: this one, or a copy without its links to other keys. */
  public ModuleValue forDump() {
    return this;
  }

  /**
   * The labels by which {@code Databases.labeled} finds the key; null if the type has none. The
   * list must be immutable, and its elements must be usable as keys of a map.
   */
  public @Nullable List<?> indexedLabels() {
    return null;
  }

  @Override
  public String encoding() {
    return "raw";
  }

  @Override
  public boolean isEmpty() {
    return false;
  }
}
