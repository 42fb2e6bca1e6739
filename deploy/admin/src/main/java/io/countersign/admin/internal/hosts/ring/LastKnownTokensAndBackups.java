package io.countersign.admin.internal.hosts.ring;

import io.countersign.admin.internal.hosts.KeptReceipts;
import io.countersign.admin.internal.hosts.survey.SeenTokens;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.DeviceToken;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Recalls which HSMs and backups the nodes had when they last answered, so that the advice for
 * replacing a lost host sets them up again.
 */
public record LastKnownTokensAndBackups(RingFolder folder, Ring ring) {
  /** Returns what this machine knows without a coordinator. */
  public TokensAndBackups offline() {
    return new TokensAndBackups(
        ring, remembered().toList(), Optional.of(new KeptReceipts(folder, ring).read()));
  }

  /** Returns the reported tokens, and the remembered ones of the devices that are down. */
  public List<DeviceToken> tokens(Facts facts) {
    Set<String> reporting = new HashSet<>();
    facts.deviceTokens().forEach(token -> reporting.add(token.device()));
    facts.reports().stream()
        .flatMap(reports -> reports.status().devices().stream())
        .filter(device -> !device.state().equals("down"))
        .forEach(device -> reporting.add(device.name()));
    return Stream.concat(
            facts.deviceTokens().stream(),
            remembered().filter(token -> !reporting.contains(token.device())))
        .toList();
  }

  private Stream<DeviceToken> remembered() {
    return ring.inForce(Role.DEVICE).stream()
        .map(Ring.Party::name)
        .filter(new SeenTokens(folder).with(List.of())::contains)
        .map(device -> TokensAndBackups.token(device, DeviceToken.UNKNOWN));
  }
}
