package io.countersign.deploy.ceremony;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.config.RingFileReader;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the shipped examples with keys of several owners on shared devices: only a key's own
 * approvers can use it, and only the devices that its owner chose hold its shares.
 */
@Tag("slow")
class OwnersIT {
  private final Map<String, Set<String>> holders = new TreeMap<>();

  @TempDir private Path folder = Path.of("");

  private RingTrial.Report rehearse(String example) throws IOException, InterruptedException {
    String text = Files.readString(ExampleRing.file(example)).replace("bits = 3072", "bits = 2048");
    Path file = Files.writeString(folder.resolve(example), text);
    Clock clock = Clock.systemUTC();
    Plan plan = RingFileReader.read(file, "ab".repeat(16), clock.instant());
    return new Rehearsal(line -> {}, clock)
        .run(
            plan,
            (home, same) -> {
              Optional<Fault> fault = CeremonyInOneProcess.make(home, same);
              for (Plan.Seat device : same.seats(Role.DEVICE)) {
                noteShares(RingFolder.of(home, same.ring()), device.name());
              }
              return fault;
            })
        .trial();
  }

  /** Records the keys of which a device has shares on disk. */
  private void noteShares(RingFolder ring, String device) throws IOException {
    try (Stream<Path> shares = Files.list(ring.node(device).path().resolve("shares"))) {
      shares
          .map(share -> share.getFileName().toString().replaceFirst("-.*", ""))
          .forEach(key -> holders.computeIfAbsent(key, k -> new TreeSet<>()).add(device));
    }
  }

  private static Map<String, Set<String>> people(List<RingTrial.Approved> approved) {
    return approved.stream()
        .collect(
            Collectors.groupingBy(
                RingTrial.Approved::key,
                LinkedHashMap::new,
                Collectors.mapping(RingTrial.Approved::agent, Collectors.toSet())));
  }

  @Test
  void aFerrysKeyOnAHarboursDevicesIsTheFerrysAlone() throws Exception {
    RingTrial.Report trial = rehearse("interlocking.conf");
    Set<String> harbour =
        Set.of("ada", "alan", "ben", "boris", "cleo", "dan", "edgar", "elsa", "felix", "fiona");
    Set<String> ferry =
        Set.of("gina", "georg", "hanna", "hugo", "ida", "igor", "jana", "jonas", "kira", "karl");
    Set<String> hosts = Set.of("amber", "basalt", "cobalt", "dolomite", "emerald");

    assertThat(trial.problems()).isEmpty();
    assertThat(people(trial.approved()))
        .isEqualTo(Map.of("swa", harbour, "harbour", harbour, "ferry", ferry));
    assertThat(people(trial.refused()).get("ferry"))
        .as("the harbour's people at the devices where the ferry is a guest")
        .isEqualTo(Set.of("ada", "alan", "ben", "boris", "cleo", "dan"));
    assertThat(people(trial.refused()).get("harbour"))
        .isEqualTo(Set.of("ida", "igor", "jana", "jonas", "kira", "karl"));
    assertThat(holders)
        .isEqualTo(
            Map.of(
                "swa", hosts,
                "harbour", hosts,
                "ferry", Set.of("fern", "flint", "amber", "basalt", "cobalt")));
    assertThat(trial.signed())
        .filteredOn(one -> one.key().equals("ferry"))
        .hasSize(5)
        .allMatch(one -> one.devices().contains("fern") || one.devices().contains("flint"));
  }

  @Test
  void aLeasedKeyIsOfNoUseToThoseOnWhoseDevicesItLies() throws Exception {
    RingTrial.Report trial = rehearse("leased.conf");
    Set<String> hosts = Set.of("ada", "alan", "ben", "boris", "cleo", "dan", "edgar", "elsa");

    assertThat(trial.problems()).isEmpty();
    assertThat(people(trial.approved()).get("notary"))
        .isEqualTo(Set.of("nina", "noah", "olga", "oskar", "paul", "petra", "rosa", "ruben"));
    assertThat(people(trial.refused()).get("notary")).isEqualTo(hosts);
    assertThat(trial.signed())
        .filteredOn(one -> one.key().equals("notary"))
        .as("it takes devices of both hosts")
        .hasSize(4)
        .allMatch(one -> one.devices().size() == 3);
  }
}
