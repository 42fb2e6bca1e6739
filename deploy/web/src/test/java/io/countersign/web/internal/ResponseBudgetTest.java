package io.countersign.web.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that clients that do not read their responses cannot exhaust memory. */
class ResponseBudgetTest {
  private static final int MEBIBYTE = 1 << 20;

  private final ResponseBudget answers = new ResponseBudget(IllegalStateException::new);

  @Test
  void boundsWhatIsNotReadYetOfEachCallerAndOfAll() {
    List<Reply> unread = new ArrayList<>();
    for (int i = 0; i < 24; i++) {
      unread.add(answers.bounded(of(MEBIBYTE), "greedy"));
    }
    assertBusy("greedy");
    assertThat(answers.bounded(of(100), "greedy")).isEqualTo(of(100));
    for (int i = 0; i < 8; i++) {
      unread.add(answers.bounded(of(MEBIBYTE), "other"));
    }
    assertBusy("other");

    Body first = unread.get(0).content();
    assertThat(first.length()).hasValue(MEBIBYTE);
    assertThat(first.read(MEBIBYTE, Duration.ofMinutes(1)).join()).isEqualTo(new byte[MEBIBYTE]);
    first.source().close();
    first.source().close();

    assertThat(answers.bounded(of(MEBIBYTE), "other").status()).isEqualTo(200);
    assertBusy("other");
  }

  @Test
  void keepsNothingOfAnAnswerThatHasEnded() {
    BodySource pieces = answers.bounded(of(MEBIBYTE), "reader").content().source();
    ByteBuffer waiting = pieces.next().join().orElseThrow();
    pieces.close();

    assertThat(waiting.isReadOnly()).as("a view of the body would be read-only").isFalse();
    assertThat(pieces.next()).isCompletedExceptionally();
  }

  private void assertBusy(String caller) {
    assertThatIllegalStateException().isThrownBy(() -> answers.bounded(of(MEBIBYTE), caller));
  }

  private static Reply of(int octets) {
    return Reply.ok(Reply.BYTES, new byte[octets]);
  }
}
