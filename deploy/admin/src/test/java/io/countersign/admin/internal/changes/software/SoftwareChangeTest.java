package io.countersign.admin.internal.changes.software;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.evidence.Software;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SoftwareChangeTest {
  private static final Software.Build A = build("a", "1.9");
  private static final Software.Build B = build("b", "1.10");
  private static final Software.Build C = build("c", "2.0");

  private static Software.Build build(String digit, String version) {
    return new Software.Build(digit.repeat(64), version, "0".repeat(64), 1);
  }

  private static RunningBuilds running(String amber, String birch) {
    return new RunningBuilds(new TreeMap<>(Map.of("amber", amber, "birch", birch)))
        .completed(List.of());
  }

  private static List<Software.Build> begin(
      Software now, Software.Build next, RunningBuilds running) {
    return SoftwareChange.begin(now, next, running, List.of()).builds();
  }

  @Test
  void theFirstBuildKeepsWhatNodesRun() {
    assertThat(begin(Software.NONE, B, running(A.hash(), "aaaaaaaa")))
        .containsExactly(B, Software.Build.running(A.hash()));
    assertThat(begin(Software.NONE, A, running(A.hash(), ""))).containsExactly(A);
    assertThatThrownBy(() -> begin(Software.NONE, B, running(A.hash(), "cccccccc")))
        .hasMessageContaining("birch")
        .hasMessageContaining("--keep");
  }

  @Test
  void aLaterBuildKeepsOnlyNamedBuildsThatMayBeInUse() {
    Software now = Software.of(B, List.of(A));

    assertThat(begin(now, C, running(B.hash(), "d".repeat(64)))).containsExactly(C, B);
    assertThat(begin(now, C, running(A.hash(), A.hash()))).containsExactly(C, B, A);
    assertThat(begin(now, C, running(B.hash(), ""))).containsExactly(C, B, A);
    assertThat(begin(now, B, running(B.hash(), B.hash()))).as("a repetition").containsExactly(B, A);
  }

  @Test
  void anUpdateIsNotFinishedWhileANodeRunsTheFormerBuild() {
    Software now = Software.of(B, List.of(A));
    RunningBuilds half = running(B.hash(), A.hash());

    assertThatThrownBy(() -> SoftwareChange.finish(now, half, false))
        .hasMessageContaining(": birch.");
    Software forced = SoftwareChange.finish(now, half, true);
    assertThat(half.lines(forced))
        .containsExactly(
            "bbbbbbbb current 1.10: amber",
            "aaaaaaaa NOT IN THE RECORD, so it does not arm: birch");
    assertThat(SoftwareChange.finish(now, running(B.hash(), B.hash()), false).builds())
        .containsExactly(B);
  }

  @Test
  void aBuildThatCannotRunBesideThisReleaseIsRefused() {
    SoftwareChange.requireCompatible(build("a", "0.8.0-SNAPSHOT"));
    SoftwareChange.requireCompatible(build("a", "0.10.0"));
    assertThatThrownBy(() -> SoftwareChange.requireCompatible(build("a", "0.7.0-SNAPSHOT")))
        .hasMessageContaining("go back to 0.8.0 first");
  }

  @Test
  void anOlderVersionIsRefused() {
    SoftwareChange.requireNotOlder(B, A.version());
    assertThatThrownBy(() -> SoftwareChange.requireNotOlder(A, B.version()))
        .hasMessageContaining("--allow-older");
  }
}
