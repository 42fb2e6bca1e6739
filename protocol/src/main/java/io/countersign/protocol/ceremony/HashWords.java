package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a hash as pronounceable words for comparing aloud: proquints (Wilkerson 2009, arXiv
 * 0901.4016), 16 bits each as consonant, vowel, consonant, vowel, consonant. They need no word list
 * and no common language.
 */
public final class HashWords {
  private static final String CONSONANTS = "bdfghjklmnprstvz";
  private static final String VOWELS = "aiou";

  private HashWords() {}

  /**
   * Returns one word for every two bytes.
   *
   * @param hash an even number of bytes
   */
  public static List<String> of(Octets hash) {
    byte[] octets = hash.toByteArray();
    List<String> words = new ArrayList<>();
    for (int i = 0; i < octets.length; i += 2) {
      int bits = (octets[i] & 0xff) << 8 | octets[i + 1] & 0xff;
      words.add(
          new String(
              new char[] {
                CONSONANTS.charAt(bits >> 12),
                VOWELS.charAt(bits >> 10 & 3),
                CONSONANTS.charAt(bits >> 6 & 15),
                VOWELS.charAt(bits >> 4 & 3),
                CONSONANTS.charAt(bits & 15)
              }));
    }
    return words;
  }

  /** Returns the words that a card's holder reads aloud, so that others can check its enrolment. */
  public static String of(Enrolment enrolment) {
    return String.join(" ", of(enrolment.fingerprint()));
  }
}
