package io.miniredis.search.index;

import io.miniredis.search.argument.SearchOptions;
import io.miniredis.search.argument.Utf8;
import io.miniredis.search.schema.IndexDefinition;
import io.miniredis.server.engine.spec.CommandError;
import io.miniredis.server.engine.spec.OptionReader;
import io.miniredis.server.value.bytes.ByteSink;
import io.miniredis.server.value.bytes.ByteSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes indexes, synonyms, aliases and dictionaries for a snapshot. The format is a sequence of
 * records, each with a kind, a name and arguments. A record is a count followed by that many
 * length-prefixed strings; numbers have 32 bits, big-endian.
 */
final class DefinitionCodec {
  /**
   * One saved definition, such as an index, an alias or a dictionary. Each argument is a String or
   * a byte[].
   */
  private record Entry(String kind, String name, List<?> arguments) {}

  private final List<Entry> entries = new ArrayList<>();

  /**
   * Captures the current index definitions, synonyms, aliases and dictionaries for a snapshot,
   * without copying their strings. Returns null if there are none.
   */
  static @Nullable ByteSource encode(Indexes indexes) {
    DefinitionCodec codec = new DefinitionCodec();
    for (SearchIndex index : indexes.all()) {
      codec.add(index.definition());
      index
          .variants()
          .synonymGroups()
          .forEach((word, groups) ->
              groups.forEach(group -> codec.add("synonym", index.name(), List.of(group, word))));
    }
    indexes.aliases().forEach((alias, index) -> codec.add("alias", index.name(), List.of(alias)));
    indexes.dictionaries().forEach((name, terms) -> codec.add("dictionary", name, terms));
    return codec.entries.isEmpty() ? null : codec::writeTo;
  }

  void add(IndexDefinition definition) {
    List<List<byte[]>> sources = definition.sources();
    for (int i = 0; i < sources.size(); i++) {
      add(i == 0 ? "index" : "fields", definition.name(), sources.get(i));
    }
  }

  void addAll(DefinitionCodec other) {
    entries.addAll(other.entries);
  }

  byte[] toBytes() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    writeTo(bytes::write);
    return bytes.toByteArray();
  }

  void add(String kind, String name, Collection<?> arguments) {
    entries.add(new Entry(kind, name, List.copyOf(arguments)));
  }

  private void writeTo(ByteSink sink) {
    for (Entry entry : entries) {
      writeInt(2 + entry.arguments.size(), sink);
      writeString(entry.kind, sink);
      writeString(entry.name, sink);
      entry.arguments.forEach(argument -> writeString(argument, sink));
    }
  }

  private static void writeString(Object argument, ByteSink sink) {
    ByteSource source =
        argument instanceof byte[] bytes
            ? target -> target.write(bytes)
            : ByteSource.of((String) argument, Utf8::encode);
    int[] length = {0};
    source.writeTo((piece, offset, n) -> length[0] += n);
    writeInt(length[0], sink);
    source.writeTo(sink);
  }

  private static void writeInt(int value, ByteSink sink) {
    sink.write(ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
  }

  static void decode(byte[] data, Indexes into) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(data);
    Map<String, SearchIndex> created = new HashMap<>();
    try {
      while (in.hasRemaining()) {
        apply(readRecord(in), into, created);
      }
    } catch (BufferUnderflowException e) {
      throw new IOException("a truncated definition of a search index", e);
    } catch (CommandError e) {
      throw new IOException("an invalid definition of a search index: " + e.line(), e);
    }
  }

  private static void apply(List<byte[]> record, Indexes into, Map<String, SearchIndex> created)
      throws IOException {
    OptionReader args = SearchOptions.reader(record);
    String kind = args.next();
    String name = args.next();
    List<byte[]> rest = record.subList(2, record.size());
    switch (kind) {
      case "index" -> created.put(name, into.create(new IndexDefinition(name, rest, true)));
      case "fields" -> defined(created, name).definition().addFields(rest, true);
      case "synonym" -> defined(created, name).addSynonyms(args.next(), args.rest(), false);
      case "alias" -> into.aliases().put(args.next(), defined(created, name));
      case "dictionary" -> into.dictionaries().add(name, args.rest());
      default -> throw new IOException("search data of the unknown kind " + kind);
    }
  }

  private static SearchIndex defined(Map<String, SearchIndex> created, String name)
      throws IOException {
    SearchIndex index = created.get(name);
    if (index == null) {
      throw new IOException("a reference to the undefined search index " + name);
    }
    return index;
  }

  private static List<byte[]> readRecord(ByteBuffer in) {
    List<byte[]> record = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      int length = in.getInt();
      if (length < 0 || length > in.remaining()) {
        throw new BufferUnderflowException();
      }
      record.add(new byte[length]);
      in.get(record.getLast());
    }
    return record;
  }
}
