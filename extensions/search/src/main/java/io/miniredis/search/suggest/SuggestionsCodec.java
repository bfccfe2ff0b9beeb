package io.miniredis.search.suggest;

import io.miniredis.search.argument.Utf8;
import io.miniredis.server.value.bytes.ByteSource;
import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.module.ModuleInput;
import io.miniredis.server.value.module.ModuleOutput;
import io.miniredis.server.value.module.ModuleValue;
import java.io.IOException;
import java.util.Collection;

/** Suggestions in RDB data: a count, then text, score and payload of each. Strings end with NUL. */
public final class SuggestionsCodec {
  static final int VERSION = 1;

  /** Redis 8.8 adds a number of documents, which is 0 for a suggestion. */
  private static final int WITH_COUNTS = 2;

  private SuggestionsCodec() {}

  static void write(Collection<Suggestion> suggestions, ModuleOutput out) {
    out.writeUnsigned(suggestions.size());
    for (Suggestion suggestion : suggestions) {
      writeText(suggestion.text(), out);
      out.writeDouble(suggestion.score());
      writeText(suggestion.payload(), out);
    }
  }

  private static void writeText(String text, ModuleOutput out) {
    out.writeString(sink -> {
      ByteSource.of(text, Utf8::encode).writeTo(sink);
      sink.write(new byte[1]);
    });
  }

  public static ModuleValue read(ModuleInput in) throws IOException {
    in.requireVersion(VERSION, WITH_COUNTS);
    SuggestionsValue value = new SuggestionsValue();
    for (int left = in.readCount(); left > 0; left--) {
      Suggestion suggestion = new Suggestion(readText(in), (float) in.readDouble(), readText(in));
      if (in.version() == WITH_COUNTS) {
        in.readUnsigned();
      }
      if (Float.isNaN(suggestion.score())) {
        throw in.corrupt("a suggestion whose score is not a number");
      }
      value.put(suggestion);
    }
    return value;
  }

  private static String readText(ModuleInput in) throws IOException {
    byte[] text = in.readString();
    if (text.length == 0 || text[text.length - 1] != 0) {
      throw in.corrupt("a suggestion without terminator");
    }
    return Utf8.decode(new Slice().wrap(text, 0, text.length - 1));
  }
}
