package io.countersign.device.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.TranscriptCheck;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that anyone can verify a ceremony from its transcript alone. */
class TranscriptIT {
  private static Simulation run;

  @BeforeAll
  static void runOne(@TempDir Path folder) {
    run = new Simulation(Fixture.plan(), folder, 5).run();
  }

  @Test
  void saysWhereACeremonyStandsThatIsNotOver() {
    TranscriptCheck.Report report = TranscriptCheck.check(run.plan, run.lines.subList(0, 10));

    assertThat(report.outcome()).isEmpty();
    assertThat(report.waitingFor().orElseThrow()).startsWith("agreed of ");
    assertThat(TranscriptCheck.check(run.plan, run.lines).waitingFor()).isEmpty();
  }

  @Test
  void findsEveryChangedOctet() {
    Random random = new Random(6);
    for (int i = 0; i < 400; i++) {
      int line = random.nextInt(run.lines.size() - 1);
      requireFound(line, random);
    }
    for (int i = 0; i < 5; i++) {
      requireFound(run.lines.size() - 1, random);
    }
  }

  private static void requireFound(int line, Random random) {
    byte[] octets = run.lines.get(line).getBytes(StandardCharsets.US_ASCII);
    int offset = random.nextInt(octets.length);
    octets[offset] ^= (byte) (1 << random.nextInt(7));
    List<String> changed = new ArrayList<>(run.lines);
    changed.set(line, new String(octets, StandardCharsets.US_ASCII));
    assertThatThrownBy(() -> TranscriptCheck.check(run.plan, changed))
        .as("line %d, octet %d", line, offset)
        .isInstanceOf(CeremonyException.class);
  }

  @Test
  void findsALineThatIsMissingOrAnotherCeremonys() {
    List<String> without = new ArrayList<>(run.lines);
    without.remove(3);

    assertThatThrownBy(() -> TranscriptCheck.check(run.plan, without))
        .hasMessageContaining("line 4 was changed");
    assertThatThrownBy(
            () -> TranscriptCheck.check(Fixture.plan(List.of("parallel", "serial")), run.lines))
        .hasMessageContaining("line 1 was changed");
  }
}
