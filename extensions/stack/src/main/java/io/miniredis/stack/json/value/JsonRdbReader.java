package io.miniredis.stack.json.value;

import io.miniredis.server.value.bytes.Slice;
import io.miniredis.server.value.module.ModuleInput;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reads a document in any of the layouts that Redis has used in RDB data. */
public final class JsonRdbReader {
  static final int TEXT_VERSION = 3; // Redis Stack
  private static final int TREE_VERSION = 0; // RedisJSON 1
  private static final int INDEXED_TEXT_VERSION = 2;
  private static final int CBOR_VERSION = 4; // Redis 8.8

  // the tags of a tree
  private static final int NULL = 0x1;
  private static final int STRING = 0x2;
  private static final int DOUBLE = 0x4;
  private static final int INTEGER = 0x8;
  private static final int BOOLEAN = 0x10;
  private static final int OBJECT = 0x20;
  private static final int ARRAY = 0x40;
  private static final int MEMBER = 0x80;

  private JsonRdbReader() {}

  public static JsonValue read(ModuleInput in) throws IOException {
    try {
      return new JsonValue(
          switch (in.version()) {
            case TREE_VERSION -> tree(in, 0);
            case INDEXED_TEXT_VERSION, TEXT_VERSION -> text(in);
            case CBOR_VERSION -> CborDecoder.decode(in.readString());
            default -> throw in.unsupported();
          });
    } catch (JsonException e) {
      throw in.corrupt("a malformed JSON document (" + e.line() + ")");
    }
  }

  private static JsonNode text(ModuleInput in) throws IOException {
    JsonNode document = JsonParser.parse(Slice.of(in.readString()));
    if (in.version() == INDEXED_TEXT_VERSION && in.readUnsigned() != 0) {
      in.readString(); // two names for an index, which Redis has dropped
      in.readString();
    }
    return document;
  }

  private static JsonNode tree(ModuleInput in, int depth) throws IOException {
    return switch (Math.clamp(in.readUnsigned(), 0, MEMBER)) {
      case NULL -> JsonNodes.NULL;
      case STRING -> JsonStrings.quoteChecked(in.readString());
      case DOUBLE -> JsonNodes.of(in.readDouble());
      case INTEGER -> JsonNodes.of(in.readSigned());
      case BOOLEAN -> JsonNodes.of(Slice.of(in.readString()).is("1"));
      case OBJECT -> object(in, JsonNode.checkDepth(depth + 1));
      case ARRAY -> array(in, JsonNode.checkDepth(depth + 1));
      default -> throw new JsonException("unknown tag");
    };
  }

  private static JsonNode object(ModuleInput in, int depth) throws IOException {
    Map<JsonNode, JsonNode> members = new LinkedHashMap<>();
    for (int left = in.readCount(); left > 0; left--) {
      if (in.readUnsigned() != MEMBER) {
        throw new JsonException("member without a name");
      }
      members.put(JsonStrings.quoteChecked(in.readString()), tree(in, depth));
    }
    return JsonNodes.object(members);
  }

  private static JsonNode array(ModuleInput in, int depth) throws IOException {
    JsonChunkList.Builder elements = new JsonChunkList.Builder();
    for (int left = in.readCount(); left > 0; left--) {
      elements.add(tree(in, depth));
    }
    return ChunkedJson.array(elements.build());
  }
}
