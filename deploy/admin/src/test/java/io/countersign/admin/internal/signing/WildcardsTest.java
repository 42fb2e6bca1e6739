package io.countersign.admin.internal.signing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WildcardsTest {
  private static String pieces(Random random, List<String> pieces) {
    return random
        .ints(1 + random.nextInt(5), 0, pieces.size())
        .mapToObj(pieces::get)
        .collect(Collectors.joining());
  }

  @Test
  void itSelectsWhatJavasGlobsSelect() {
    Random random = new Random(8);
    List<String> parts =
        List.of(
            "a", "b", ".", "/", "*", "*", "**", "**/", "?", "[a-b]", "[!a]", "[-.]", "[a-]", "[^b]",
            "[\\]", "\\?", "-", "]");
    int matched = 0;
    for (int i = 0; i < 3000; i++) {
      String glob = pieces(random, parts);
      PathMatcher java =
          FileSystems.getDefault().getPathMatcher("glob:" + glob.replace("**/", "{**/,}"));
      for (int j = 0; j < 30; j++) {
        Path path =
            Path.of(pieces(random, List.of("a", "b", "a/", "b/", ".", "-", "?", "^", "\\")));
        boolean matches = new Wildcards(glob).matches(path.toString());
        assertThat(matches).as("%s on %s", glob, path).isEqualTo(java.matches(path));
        matched += matches ? 1 : 0;
      }
    }
    assertThat(matched).isGreaterThan(1000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"*a", "**a", "*?", "**/*a"})
  void manyStarsTakeNoTime(String piece) {
    Wildcards glob = new Wildcards(piece.repeat(25) + "*b");

    assertThat(glob.matches("a".repeat(100))).isFalse();
    assertThat(glob.matches("a/".repeat(100) + "a")).isFalse();
    assertThat(glob.matches("a".repeat(100) + "b")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"[a", "[]", "[!]", "[z-a]", "[a/b]", "a\\"})
  void aMalformedGlobIsRefused(String glob) {
    assertThatIllegalArgumentException().isThrownBy(() -> new Wildcards(glob));
  }
}
