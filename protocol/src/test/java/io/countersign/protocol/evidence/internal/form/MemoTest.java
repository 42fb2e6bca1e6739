package io.countersign.protocol.evidence.internal.form;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MemoTest {
  private final List<String> computed = new ArrayList<>();
  private final Memo<String, Integer> memo =
      new Memo<>(
          1,
          text -> {
            computed.add(text);
            return Integer.parseInt(text, 36);
          });

  @Test
  void computesOnceAndNeverAnswersForAnotherOfTheSameHash() {
    assertThat("Aa").hasSameHashCodeAs("BB");

    assertThat(Stream.of("Aa", "Aa", "BB", "Aa").map(memo::of)).containsExactly(370, 370, 407, 370);
    assertThat(computed).containsExactly("Aa", "BB", "Aa");
  }

  @Test
  void forgetsTheOldestAndOnlyWhenFull() {
    Memo<String, Boolean> two = new Memo<>(2, computed::add);

    Stream.of("Aa", "BB", "Aa", "BB", "c", "BB", "Aa").forEach(two::of);

    assertThat(computed).containsExactly("Aa", "BB", "c", "Aa");
  }

  @Test
  void whatFailedFailsAgain() {
    assertThat(memo.of("1")).isOne();
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> memo.of("?")).isInstanceOf(NumberFormatException.class);
    }
  }
}
