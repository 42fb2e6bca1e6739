package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Compares the hand-written syntax checks with the regular expressions in the format specification.
 */
class SpellingTest {
  @Test
  void namesAndHexadecimalAreWhatTheirExpressionsSay() {
    for (char last = 0; last < 0x700; last++) {
      for (int before : new int[] {0, 1, 2, 3, 5, 31, 32}) {
        String text = "a".repeat(before) + last;
        assertThat(Name.isValid(text)).isEqualTo(text.matches("[a-z0-9-]{1,32}"));
        assertThat(Hex.spells(text, 1, 2)).isEqualTo(text.matches("([0-9a-f]{2}){1,2}"));
      }
    }
    assertThat(Name.isValid("")).isFalse();
    assertThat(Hex.spells("", 1, 2)).isFalse();
  }
}
