package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.config.RingFileReader;
import io.countersign.protocol.ceremony.HashWords;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RoomScriptTest {
  private final Plan plan =
      RingFileReader.read(
          ExampleRing.file(), "ab".repeat(16), Instant.ofEpochSecond(1_800_000_000));

  @Test
  void everyPartyHasItsCommandAndEveryAgentHisCard() {
    String script = String.join("\n", RoomScript.of(plan, true, "ring.plan", List.of()));

    assertThat(script)
        .contains("key swa: RSA-3072 for admin, any 3 of amber, basalt, cobalt, dolomite");
    plan.seats().forEach(seat -> assertThat(script).contains("--seat " + seat.name() + " "));
    plan.agents()
        .forEach(a ->
            assertThat(script)
                .contains(a.name() + " (card in " + a.node() + ", for swa and main)"));
  }

  @Test
  void thePlanIsComparedByItsWords() {
    String first = HashWords.of(Octets.ofHex(plan.id())).get(0);

    assertThat(String.join("\n", RoomScript.of(plan, true, "ring.plan", List.of())))
        .contains("   " + first + " ");
    assertThat(String.join("\n", RoomScript.of(plan, false, "ring.plan", List.of())))
        .doesNotContain(first);
  }

  /** The key is read on the lead device's machine, so its operator must be told. */
  @Test
  void aKeyThatExistsIsSaidToBeRead(@TempDir Path folder) throws IOException {
    String text =
        Files.readString(ExampleRing.file())
            .replace("name = main,", "name = main, import = own.key,");
    Path file = Files.writeString(folder.resolve("ring.conf"), text);
    Plan importing =
        RingFileReader.read(file, "ab".repeat(16), Instant.ofEpochSecond(1_800_000_000));

    assertThat(String.join("\n", RoomScript.of(importing, true, "ring.plan", List.of())))
        .contains("EXISTS ALREADY, IN " + folder.resolve("own.key") + " AT amber");
    assertThat(String.join("\n", RoomScript.of(plan, true, "ring.plan", List.of())))
        .doesNotContain("EXISTS ALREADY");
  }
}
