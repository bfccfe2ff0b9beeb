package io.miniredis.search.text;

import io.miniredis.search.argument.Utf8;
import io.miniredis.search.config.SearchSettings;
import io.miniredis.server.config.Config;
import io.miniredis.server.value.HeapSize;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.commons.codec.language.DoubleMetaphone;
import org.jspecify.annotations.Nullable;
import org.tartarus.snowball.SnowballStemmer;

/**
 * Derives the terms that are indexed beside a word: {@code +stem}, {@code <SOUND} and {@code
 * ~synonymGroup}. A query is expanded to the same terms. Any thread may use it, but {@link
 * #synonymGroups} needs all shards locked, as changes of synonyms do.
 */
public final class TermVariants {
  /** The first character of a stem's term. */
  public static final String STEM = "+";

  /** An entry of the map with its set, and two strings without their characters. */
  private static final long SYNONYM_BYTES = 320;

  private static final long COPIES_AT_LOAD = 2; // in the data of the file, and as text

  /** Stemmers need quadratic time for some texts, and no language has longer words. */
  private static final int MAX_WORD_LENGTH = 256;

  private static final int CACHED_STEMS = 1 << 12;
  private static final int MAX_CACHED_LENGTH = 16;

  /** A {@link Stem} with two strings of the greatest cached length. */
  private static final int CACHED_STEM_BYTES = 176;

  private static final Stem[] NO_CACHE = {};

  private record Stem(String word, Language language, String stem) {}

  private final Map<Language, SnowballStemmer> stemmers = new EnumMap<>(Language.class);
  private final Map<String, Set<String>> synonymGroups = new LinkedHashMap<>();
  private final Config config;
  private long synonymBytes;
  private @Nullable Stem[] stemCache = NO_CACHE; // by the hash of the word; the last one wins
  private volatile long stemCacheBytes;

  public TermVariants(Config config) {
    this.config = config;
  }

  /** The variants of a word in a document. */
  public List<String> of(String word, Language language, boolean stemmed, boolean phonetic) {
    List<String> variants = new ArrayList<>(synonyms(word));
    if (stemmed && Utf8.encode(word).length >= config.integer(SearchSettings.SEARCH_MIN_STEM_LEN)) {
      String stem = stem(word, language);
      if (!stem.equals(word)) {
        variants.add(STEM + stem);
      }
    }
    if (phonetic && word.length() >= config.integer(SearchSettings.SEARCH_MIN_PHONETIC_TERM_LEN)) {
      variants.addAll(sounds(word));
    }
    return variants;
  }

  /** Turns the cache of recent stems on for the build of an index, or frees it. */
  public synchronized void cacheStems(boolean on) {
    stemCache = on ? new Stem[CACHED_STEMS] : NO_CACHE;
    stemCacheBytes = (long) Integer.BYTES * stemCache.length;
  }

  /** An estimate of the heap that the cache of stems takes. */
  public long stemCacheBytes() {
    return stemCacheBytes;
  }

  public synchronized String stem(String word, Language language) {
    if (stemCache.length == 0 || word.length() > MAX_CACHED_LENGTH) {
      return computeStem(word, language);
    }
    int slot = word.hashCode() & (CACHED_STEMS - 1);
    Stem cached = stemCache[slot];
    if (cached == null || cached.language != language || !cached.word.equals(word)) {
      stemCacheBytes = stemCacheBytes + (cached == null ? CACHED_STEM_BYTES : 0);
      cached = new Stem(word, language, computeStem(word, language));
      stemCache[slot] = cached;
    }
    return cached.stem;
  }

  private String computeStem(String word, Language language) {
    SnowballStemmer stemmer = stemmers.computeIfAbsent(language, Stemmers::of);
    if (stemmer == null || word.length() > MAX_WORD_LENGTH) {
      return word;
    }
    stemmer.setCurrent(word);
    stemmer.stem();
    return stemmer.getCurrent();
  }

  /** The term of a word's Double Metaphone code; none for a word without sound, as a number. */
  public List<String> sounds(String word) {
    String code =
        new DoubleMetaphone()
            .doubleMetaphone(word.substring(0, Math.min(word.length(), MAX_WORD_LENGTH)));
    return code == null || code.isEmpty() ? List.of() : List.of("<" + code);
  }

  /** The terms of a word's synonym groups. */
  public synchronized List<String> synonyms(String word) {
    Set<String> groups = synonymGroups.get(word);
    return groups == null ? List.of() : groups.stream().map(group -> "~" + group).toList();
  }

  /** The other words of a word's synonym groups. */
  public synchronized List<String> synonymousWords(String word) {
    Set<String> groups = synonymGroups.get(word);
    return groups == null
        ? List.of()
        : synonymGroups.entrySet().stream()
            .filter(other ->
                !other.getKey().equals(word) && !Collections.disjoint(groups, other.getValue()))
            .map(Map.Entry::getKey)
            .toList();
  }

  public synchronized void addSynonyms(String group, List<String> words) {
    for (String word : words) {
      Set<String> groups =
          synonymGroups.computeIfAbsent(Tokenizer.fold(word), w -> new LinkedHashSet<>());
      if (groups.add(group)) {
        synonymBytes +=
            SYNONYM_BYTES + COPIES_AT_LOAD * (HeapSize.ofText(word) + HeapSize.ofText(group));
      }
    }
  }

  /** The groups of each word that has synonyms. */
  public Map<String, Set<String>> synonymGroups() {
    return Collections.unmodifiableMap(synonymGroups);
  }

  /** An estimate of the heap that the synonyms take. */
  public long synonymBytes() {
    return synonymBytes;
  }
}
