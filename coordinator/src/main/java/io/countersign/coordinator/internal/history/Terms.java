package io.countersign.coordinator.internal.history;

import io.countersign.protocol.evidence.RingRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Maps an entry to the bits of its Bloom filter, and a filter of a search to the bits that an entry
 * must have. Texts contribute every run of up to three characters, so any part of them is found.
 * Changing this mapping needs a new {@link HistoryStore#VERSION}.
 */
final class Terms {
  static final int BITS = 4096;

  private static final int GRAM = 3;
  private static final int BITS_PER_GRAM = 2;
  private static final int BITS_PER_VALUE = 8;
  private static final List<Integer> PREFIXES = List.of(4, 8);
  private static final Pattern HASH_PREFIX = Pattern.compile("[0-9a-f]{4,}");

  private Terms() {}

  /** A condition that holds for an entry that has all bits of any one alternative. */
  record AnyOf(List<int[]> alternatives) {}

  static void of(HistoryEntry entry, IntConsumer bits) {
    value("key", entry.key(), bits);
    value("requester", entry.requester(), bits);
    value("state", entry.state(), bits);
    entry.approvers().forEach(name -> value("approver", name, bits));
    entry.hashes().forEach(hash -> prefixes(hash, bits));
    for (String text : entry.texts().map(HistoryQuery::folded).toList()) {
      for (int length = 1; length <= GRAM; length++) {
        grams(text, length, bits);
      }
    }
  }

  /** Returns the condition that a field has one of some values. */
  static AnyOf field(String field, Collection<String> values) {
    List<int[]> alternatives = new ArrayList<>();
    for (String value : values) {
      IntStream.Builder bits = IntStream.builder();
      value(field, value, bits);
      alternatives.add(bits.build().toArray());
    }
    return new AnyOf(alternatives);
  }

  /** Returns the condition that a folded word is part of a text, or the start of a hash. */
  static AnyOf word(String word) {
    IntStream.Builder bits = IntStream.builder();
    grams(word, Math.min(GRAM, word.length()), bits);
    List<int[]> alternatives = new ArrayList<>(List.of(bits.build().toArray()));
    // The titles of the ring's changes are not in the index.
    alternatives.addAll(field("key", List.of(RingRecord.SWA)).alternatives());
    if (isHashPrefix(word)) {
      alternatives.addAll(hash(word).alternatives());
    }
    return new AnyOf(alternatives);
  }

  static AnyOf hash(String prefix) {
    IntStream.Builder bits = IntStream.builder();
    prefixes(prefix, bits);
    return new AnyOf(List.of(bits.build().toArray()));
  }

  static boolean isHashPrefix(String word) {
    return HASH_PREFIX.matcher(word).matches();
  }

  private static void prefixes(String hash, IntConsumer bits) {
    for (int length : PREFIXES) {
      if (length <= hash.length()) {
        value("hash", hash.substring(0, length), bits);
      }
    }
  }

  private static void value(String field, String value, IntConsumer bits) {
    String term = field + "=" + value;
    spread(term, 0, term.length(), BITS_PER_VALUE, bits);
  }

  private static void grams(String text, int length, IntConsumer bits) {
    for (int end = length; end <= text.length(); end++) {
      spread(text, end - length, end, BITS_PER_GRAM, bits);
    }
  }

  /** FNV-1a over some characters, then SplitMix64 for each bit. */
  private static void spread(String text, int from, int to, int count, IntConsumer bits) {
    long hash = 0xcbf29ce484222325L;
    for (int at = from; at < to; at++) {
      hash = (hash ^ text.charAt(at)) * 0x100000001b3L;
    }
    for (int i = 0; i < count; i++) {
      hash += 0x9e3779b97f4a7c15L;
      long mixed = (hash ^ (hash >>> 30)) * 0xbf58476d1ce4e5b9L;
      mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
      bits.accept((int) (mixed >>> 40) & (BITS - 1));
    }
  }
}
