package io.countersign.admin.internal.hosts;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.PartyFiles;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.record.RingSites;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates the cards of machine approvers on a site's approvers' node, and the {@link MachineOffer}
 * that enrols them.
 */
public record SiteMachines(String site, RingFolder.NodeFolder folder) {
  /** Returns empty for a node that is no site's approvers' node. */
  public static Optional<SiteMachines> of(Ring ring, RingFolder.NodeFolder folder) {
    return RingSites.names(ring).stream()
        .filter(site -> RingSites.approvers(ring, site).equals(Optional.of(folder.name())))
        .reduce((older, newer) -> newer)
        .map(site -> new SiteMachines(site, folder));
  }

  /** Makes the cards that the node lacks, and writes their offer for an administrator. */
  public OutputFile offer(MachineOffer.Duty duty, int count)
      throws IOException, InterruptedException {
    OutputFile output =
        OutputFile.of(site + "." + duty.label(), OutputFile.Existing.forced(true), List.of());
    MachineOffer offer = new MachineOffer(MachineOffer.VERSION, site, hostCards(duty, count));
    try (IdentitySigner identity = PartyFiles.identity(folder.path().resolve("keys"))) {
      output.write(
          Octets.of((offer.sign(duty, identity) + "\n").getBytes(StandardCharsets.US_ASCII)));
    }
    return output;
  }

  /**
   * Creates any missing cards, adds them to {@code node.conf}, and returns their enrolments. The
   * node leaves a card unused until a record lists it.
   */
  public List<String> hostCards(MachineOffer.Duty duty, int count) throws IOException {
    MachineCards cards = new MachineCards(folder.path().resolve("keys"));
    ConfigFile config = new ConfigFile(folder.config());
    Map<String, String> hosted = config.objects("cards", "agent");
    List<String> enrolments = new ArrayList<>();
    for (int number = 1; number <= count; number++) {
      String name = duty.machine(site, number);
      enrolments.add(cards.enrol(name, Clock.systemUTC().instant()).jws());
      hosted.putIfAbsent(name, MachineCards.entry(name, "keys/" + name));
    }
    config.set("cards", List.copyOf(hosted.values()));
    config.save();
    return enrolments;
  }
}
