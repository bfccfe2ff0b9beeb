package io.miniredis.server.persistence.rdb;

/** The numbers of the value types and their encodings. */
public final class RdbType {
  public static final int STRING = 0;
  static final int LIST = 1;
  static final int SET = 2;
  static final int ZSET_TEXT = 3;
  static final int HASH = 4;
  static final int ZSET = 5;
  static final int MODULE_PRE_GA = 6;
  static final int MODULE = 7;
  static final int HASH_ZIPMAP = 9;
  static final int LIST_ZIPLIST = 10;
  static final int SET_INTSET = 11;
  static final int ZSET_ZIPLIST = 12;
  static final int HASH_ZIPLIST = 13;
  static final int LIST_QUICKLIST = 14;
  static final int STREAM = 15;
  static final int HASH_LISTPACK = 16;
  static final int ZSET_LISTPACK = 17;
  static final int LIST_QUICKLIST_2 = 18;
  static final int STREAM_2 = 19;
  static final int SET_LISTPACK = 20;
  static final int STREAM_3 = 21;
  static final int HASH_WITH_TTL_PRE_GA = 22;
  static final int HASH_LISTPACK_WITH_TTL_PRE_GA = 23;
  static final int HASH_WITH_TTL = 24;
  static final int HASH_LISTPACK_WITH_TTL = 25;

  /** A stream with idempotent producers (Redis 8.6). */
  static final int STREAM_4 = 26;

  /** A stream whose groups have released entries (Redis 8.8). */
  static final int STREAM_5 = 27;

  static final int ARRAY = 28;
  static final int HASH_TEMPLATE_LISTPACK = 29;
  static final int HASH_TEMPLATE_LISTPACK_REFERENCE = 30;
  static final int HASH_TEMPLATE = 31;
  static final int HASH_TEMPLATE_REFERENCE = 32;
  static final int BITMAP = 33;
  static final int SET_LISTPACK_WITH_TTL = 34;
  static final int SET_WITH_TTL = 35;
  static final int RATE_LIMIT = 36;

  /** Valkey's own types. The header of the file decides between them and Redis's. */
  static final int HASH_WITH_TTL_OF_VALKEY = 22;

  static final int PATH_HASH_OF_VALKEY = 23;

  private RdbType() {}

  /** The name of a packed encoding in Redis's log; "Value" for other types. */
  public static String name(int type) {
    return switch (type) {
      case HASH_ZIPMAP -> "Zipmap";
      case HASH_ZIPLIST -> "Hash ziplist";
      case HASH_LISTPACK, HASH_LISTPACK_WITH_TTL -> "Hash listpack";
      case LIST_ZIPLIST, LIST_QUICKLIST -> "Ziplist";
      case LIST_QUICKLIST_2 -> "Listpack";
      case SET_INTSET -> "Intset";
      case SET_LISTPACK -> "Set listpack";
      case ZSET_ZIPLIST -> "Zset ziplist";
      case ZSET_LISTPACK -> "Zset listpack";
      case STREAM, STREAM_2, STREAM_3, STREAM_4, STREAM_5 -> "Stream listpack";
      default -> "Value";
    };
  }
}
