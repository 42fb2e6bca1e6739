package io.countersign.device.ceremony;

import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The initial settings of a ceremony participant.
 *
 * @param plan the plan that its operator reviewed
 * @param name name of its party
 * @param identity the party's identity key; the caller keeps ownership
 * @param hello its first message
 */
public record SeatSetup(
    Plan plan, String name, IdentitySigner identity, CeremonyMessage.Hello hello) {

  /**
   * Creates the setup, including the hello message.
   *
   * @param agreement SubjectPublicKeyInfo of the party's agreement key, DER
   * @param tls its TLS certificate, DER
   * @param software SHA-256 of the software that this process runs
   * @param cards the cards of an approvers' node, in the plan's order; otherwise empty
   * @param secrets present for a device only
   * @param made as in {@link CeremonyMessage.Hello}
   * @throws IllegalArgumentException if the plan has no such party
   */
  public static SeatSetup of(
      Plan plan,
      String name,
      IdentitySigner identity,
      byte[] agreement,
      byte[] tls,
      Octets software,
      List<CeremonyMessage.Card> cards,
      Optional<SeatSecrets> secrets,
      List<String> made) {
    Plan.Seat seat =
        plan.seat(name)
            .orElseThrow(() -> new IllegalArgumentException("the plan has no party " + name));
    if (secrets.isPresent() != (seat.kind() == Role.DEVICE)) {
      throw new IllegalArgumentException(
          "ceremony secrets are required for a device and not allowed for others");
    }
    HexFormat hex = HexFormat.of();
    return new SeatSetup(
        plan,
        name,
        identity,
        new CeremonyMessage.Hello(
            CeremonyMessage.VERSION,
            plan.id(),
            name,
            seat.role(),
            seat.address(),
            hex.formatHex(identity.publicKey().spki()),
            hex.formatHex(agreement),
            hex.formatHex(tls),
            software.hex(),
            cards,
            secrets.map(SeatSetup::ceremonyKey).orElse(""),
            secrets.map(own -> own.commitment(plan, name)).orElse(""),
            made));
  }

  private static String ceremonyKey(SeatSecrets secrets) {
    try (var key = secrets.key()) {
      return HexFormat.of().formatHex(key.spki());
    }
  }
}
