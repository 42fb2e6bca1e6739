package io.countersign.protocol.evidence.internal.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The search for the most approvals that share no person, against trying every subset. */
class DisjointTest {
  private static boolean areDisjoint(List<Set<String>> sets) {
    return sets.stream().flatMap(Set::stream).distinct().count()
        == sets.stream().mapToInt(Set::size).sum();
  }

  private static List<Set<String>> subset(List<Set<String>> sets, int mask) {
    return IntStream.range(0, sets.size())
        .filter(i -> (mask >> i & 1) == 1)
        .mapToObj(sets::get)
        .toList();
  }

  private static List<Set<String>> draw(Random random, int count, int people, int least) {
    return Stream.generate(() ->
            Set.copyOf(
                random
                    .ints(0, people)
                    .distinct()
                    .limit(least + random.nextInt(3))
                    .mapToObj(String::valueOf)
                    .toList()))
        .limit(count)
        .toList();
  }

  @Test
  void findsAsManyAsAnySubsetHas() {
    Random random = new Random(1);
    for (int round = 0; round < 40; round++) {
      List<Set<String>> sets = draw(random, 6, 7, 1);
      int most =
          IntStream.range(0, 1 << sets.size())
              .mapToObj(mask -> subset(sets, mask))
              .filter(DisjointTest::areDisjoint)
              .mapToInt(List::size)
              .max()
              .orElseThrow();
      assertThat(Disjoint.most(sets, Function.identity()))
          .hasSize(most)
          .matches(found -> areDisjoint(List.copyOf(found)));
    }
  }

  @Test
  void endsOnAnInputWhoseFullSearchWouldNot() {
    List<Set<String>> found = Disjoint.most(draw(new Random(1), 150, 150, 2), Function.identity());
    assertThat(found).isNotEmpty();
    assertThat(areDisjoint(found)).isTrue();
  }
}
