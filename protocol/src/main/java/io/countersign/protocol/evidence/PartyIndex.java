package io.countersign.protocol.evidence;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads, validates and indexes the parties of a record, for a {@link RingView}. */
final class PartyIndex {
  /** In record order. */
  final Map<String, Ring.Party> byName = new LinkedHashMap<>();

  final Map<Octets, Ring.Party> byTls = new LinkedHashMap<>();

  /** The parties with an entry that the record before did not have. */
  final Set<String> changed = new LinkedHashSet<>();

  /** Reuses unchanged entries, because parsing certificates and keys is slow. */
  PartyIndex(RingRecord record, @Nullable RingView last) {
    Map<String, Ring.Party> bySerial = new HashMap<>();
    for (int at = 0; at < record.parties().size(); at++) {
      RingRecord.PartyEntry entry = record.parties().get(at);
      Ring.Party party =
          last != null && has(last.record.parties(), at, entry)
              ? last.parties.get(entry.name())
              : null;
      if (party == null) {
        party = read(entry);
        changed.add(entry.name());
      }
      addParty(entry, party, bySerial.put(party.serial(), party));
    }
  }

  private static <T> boolean has(List<T> entries, int at, T entry) {
    return at < entries.size() && Objects.equals(entries.get(at), entry);
  }

  static Ring.Party read(RingRecord.PartyEntry entry) {
    Name.require("party", entry.name());
    return new Ring.Party(
        entry.name(),
        Role.ofLabel(entry.role()),
        entry.address(),
        RecordKeys.identity(entry.identity()),
        RecordKeys.agreement(entry.name(), entry.agreement()),
        RecordKeys.certificate(entry.name(), entry.tls()),
        entry.formerTls().isEmpty()
            ? Optional.empty()
            : Optional.of(RecordKeys.certificate(entry.name(), entry.formerTls())),
        entry.revoked());
  }

  /**
   * @param twin an earlier party with the same identity key
   */
  private void addParty(RingRecord.PartyEntry entry, Ring.Party party, Ring.@Nullable Party twin) {
    if (twin != null) {
      throw new EvidenceException(
          "ring-record", twin.name() + " and " + party.name() + " have the same identity key");
    }
    check(
        byName.put(party.name(), party) == null,
        () -> "party " + party.name() + " is listed twice");
    check(
        byTls.put(Octets.ofHex(entry.tls()), party) == null,
        () -> "the TLS certificate of " + party.name() + " is listed twice");
    if (!entry.formerTls().isEmpty()) {
      check(
          byTls.put(Octets.ofHex(entry.formerTls()), party) == null,
          () -> "the former TLS certificate of " + party.name() + " is listed twice");
    }
  }

  void checkMessageServers() {
    byName.values().stream()
        .filter(p -> p.role() == Role.MESSAGE_SERVER)
        .forEach(this::checkMessageServer);
  }

  private void checkMessageServer(Ring.Party server) {
    try {
      servedBy(byName, server);
    } catch (IllegalArgumentException e) {
      throw new EvidenceException(
          "ring-record",
          "a message server is named after its device, as amber"
              + Ring.MESSAGE_SERVER_SUFFIX
              + " is: "
              + e.getMessage());
    }
  }

  /**
   * @throws IllegalArgumentException if the party is not a message server
   */
  static Ring.Party servedBy(Map<String, Ring.Party> parties, Ring.Party messageServer) {
    String suffix = Ring.MESSAGE_SERVER_SUFFIX;
    String name = messageServer.name();
    if (messageServer.role() != Role.MESSAGE_SERVER || !name.endsWith(suffix)) {
      throw new IllegalArgumentException(name + " is not a message server");
    }
    String device = name.substring(0, name.length() - suffix.length());
    Ring.Party served = parties.get(device);
    if (served == null || served.role() != Role.DEVICE) {
      throw new IllegalArgumentException("there is no device " + device);
    }
    return served;
  }

  static boolean hasRole(Map<String, Ring.Party> parties, String name, Role role) {
    Ring.Party party = parties.get(name);
    return party != null && party.role() == role;
  }

  static void check(boolean holds, Supplier<String> detail) {
    if (!holds) {
      throw new EvidenceException("ring-record", detail.get());
    }
  }
}
