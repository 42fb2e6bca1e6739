package io.countersign.sheets.internal.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PolicyReviewTest {
  private static final Octets OLD = bytes("a\nb\nc\nd\ne\nf\n");
  private static final Octets NEW = bytes("a\nb\nc\nd\ne\n\u001b[2J" + "x".repeat(90) + "\n");

  private static Octets bytes(String text) {
    return Octets.of(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String hash(Octets text) {
    return text.sha256().hex();
  }

  private static Review review(Map<String, Octets> texts) {
    Services.Domain domain = new Services.Domain("main", false, "unwrap", hash(OLD), 1);
    return PolicyReview.between(
            Services.NONE.with(domain), Services.NONE.with(domain.withPolicy(hash(NEW), 2)))
        .addTo(new Page(false).finish("record", "record 2", List.of()), texts);
  }

  @Test
  void changedLinesAreShownSafelyWithTheirSurroundings() {
    Review review = review(Map.of(hash(OLD), OLD, hash(NEW), NEW));

    assertThat(review.warnings()).isEmpty();
    assertThat(review.body().subList(1, 5))
        .containsExactly("     3 c", "     4 d", "     5 e", "-    6 f");
    assertThat(review.body().subList(5, review.body().size()))
        .hasSize(2)
        .allMatch(row -> row.startsWith("+") && !row.contains("\u001b"));
  }

  @Test
  void aNewTextThatIsMissingOrForgedBlocksTheApproval() {
    for (Map<String, Octets> texts : List.of(Map.of(hash(OLD), OLD), Map.of(hash(NEW), OLD))) {
      assertThat(review(texts).kind()).isEqualTo(PolicyReview.UNSEEN);
      assertThat(review(texts).body()).isEmpty();
    }
  }

  @Test
  void withoutTheOldTextAllOfTheNewOneIsShown() {
    Review review = review(Map.of(hash(OLD), NEW, hash(NEW), NEW));

    assertThat(review.kind()).isEqualTo("record");
    assertThat(review.body()).contains("+    1 a");
    assertThat(review.warnings()).singleElement().asString().contains("earlier policy");
  }

  @Test
  void bothTextsCanBeRebuiltFromTheDifference() {
    Random random = new Random(1);
    for (int round = 0; round < 500; round++) {
      int size = round == 0 ? 3000 : 0; // Too long to compare line by line.
      List<String> before = lines(random, size + random.nextInt(9));
      List<String> after = lines(random, size + random.nextInt(9));
      List<LineDiff.Line> all = LineDiff.lines(before, after);

      assertThat(without('+', all)).isEqualTo(before);
      assertThat(without('-', all)).isEqualTo(after);
    }
  }

  private static List<String> lines(Random random, int count) {
    return random.ints(count, 0, 3).mapToObj(Integer::toString).toList();
  }

  private static List<String> without(char sign, List<LineDiff.Line> all) {
    return all.stream().filter(line -> line.sign() != sign).map(LineDiff.Line::text).toList();
  }
}
