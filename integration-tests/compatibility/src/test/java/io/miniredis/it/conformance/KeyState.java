package io.miniredis.it.conformance;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A state into which {@link EveryWriteReplaysTest} puts the existing keys before a write. In all
 * but {@link #UNTOUCHED}, every key has an expiry and is protected from eviction.
 *
 * <p>The <i>named</i> elements of a hash, set or sorted set are those among the arguments of the
 * write, or else its first one.
 */
enum KeyState {
  UNTOUCHED("do return end"),
  PROTECTED(""),
  /** A write that removes elements then empties its key. */
  ONLY_NAMED_ELEMENTS("remove(key, others)"),
  EXPIRING_ELEMENTS("expire(key, named, LONG) expire(key, others, LONG + 1)"),
  NAMED_ELEMENTS_EXPIRED("expire(key, named, 1)"),
  OTHER_ELEMENTS_EXPIRED("expire(key, others, 1)"),
  ALL_ELEMENTS_EXPIRED("expire(key, named, 1) expire(key, others, 1)"),
  FIRST_KEY_EXPIRED("if key == KEYS[1] then redis.call('PEXPIRE', key, 1) end"),
  LAST_KEY_EXPIRED("if key == KEYS[#KEYS] then redis.call('PEXPIRE', key, 1) end");

  /** The time that must pass after the {@link #script} until keys and elements have expired. */
  static final Duration DELAY = Duration.ofMillis(2);

  /** Copies all keys to names that start with a tilde, which no state changes. */
  static final List<String> SAVE =
      List.of(
          "EVAL",
          "for _, key in ipairs(redis.call('KEYS', '*')) do redis.call('COPY', key, '~' .. key) end",
          "0");

  /** Replaces all keys with the copies that {@link #SAVE} has made. */
  static final List<String> RESTORE =
      List.of(
          "EVAL",
          """
          for _, key in ipairs(redis.call('KEYS', '[^~]*')) do redis.call('DEL', key) end
          for _, key in ipairs(redis.call('KEYS', '~*')) do redis.call('RENAME', key, key:sub(2)) end
          """,
          "0");

  private static final int LONGEST_ELEMENT = 200;

  private static final String SCRIPT =
      """
      local LONG = 1000000000
      local LISTING = {hash = {'HKEYS'}, set = {'SMEMBERS'}, zset = {'ZRANGE', 0, -1}}
      local REMOVAL = {hash = 'HDEL', set = 'SREM', zset = 'ZREM'}
      local EXPIRY = {hash = {'HPEXPIRE', 'FIELDS'}, set = {'SPEXPIRE', 'MEMBERS'}}

      local function typeOf(key) return redis.call('TYPE', key).ok end

      local function partition(key)
        local listing, arguments, named, others = LISTING[typeOf(key)], {}, {}, {}
        for _, word in ipairs(ARGV) do arguments[word] = true end
        for _, element in ipairs(listing and redis.call(listing[1], key, unpack(listing, 2)) or {}) do
          table.insert(arguments[element] and named or others, element)
        end
        if #named == 0 then named[1] = table.remove(others, 1) end
        return named, others
      end

      local function remove(key, elements)
        if typeOf(key) == 'list' then redis.call('LTRIM', key, 0, 0) end
        for _, element in ipairs(elements) do redis.call(REMOVAL[typeOf(key)], key, element) end
      end

      local function expire(key, elements, millis)
        local words = EXPIRY[typeOf(key)]
        for _, element in ipairs(words and elements or {}) do
          redis.call(words[1], key, millis, words[2], 1, element)
        end
      end

      for i, key in ipairs(redis.call('KEYS', '[^~]*')) do
        local named, others = partition(key)
        %s
        redis.call('PEXPIRE', key, LONG + i, 'NX')
        redis.call('BLESS', 'SET', key, 'NO-EVICT')
      end
      """;

  private final String source;

  KeyState(String change) {
    source = SCRIPT.formatted(change);
  }

  /** The command that establishes this state for a write with these keys and words. */
  List<String> script(List<String> keys, List<String> write) {
    List<String> words = new ArrayList<>(List.of("EVAL", source, "" + keys.size()));
    Stream.concat(keys.stream(), write.stream().filter(word -> word.length() <= LONGEST_ELEMENT))
        .forEach(words::add);
    return words;
  }
}
