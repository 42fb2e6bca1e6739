package io.countersign.protocol.ceremony;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.internal.manufacturer.ManufacturerChain;
import io.countersign.protocol.internal.x509.RingExtensions;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/**
 * A verified manufacturer's attestation of a device or card; see {@link ManufacturerChain}.
 *
 * @param manufacturer the manufacturer's name in the plan
 * @param model a model that the plan approves
 * @param serial the unit's serial number; empty if the certificate has none
 * @param unitKey SubjectPublicKeyInfo of the key that the manufacturer certified; no two parties or
 *     approvers may share it
 */
record Attestation(String manufacturer, String model, String serial, Octets unitKey) {
  private static final String CHECK = "ceremony:manufacturer";

  /** The kinds of hardware that can be attested. */
  enum Kind {
    DEVICE,
    CARD;

    boolean isDevice() {
      return this == DEVICE;
    }

    /** Returns the plural noun used in messages. */
    String label() {
      return isDevice() ? "devices" : "cards";
    }

    List<String> models(Plan.Manufacturer manufacturer) {
      return isDevice() ? manufacturer.devices() : manufacturer.cards();
    }
  }

  /** Returns true if the plan requires attestation for this kind of hardware. */
  static boolean isWanted(Plan plan, Kind kind) {
    return plan.manufacturers().stream().anyMatch(one -> !kind.models(one).isEmpty());
  }

  /**
   * Verifies a key's certificate chain against the plan's manufacturers.
   *
   * @param whose the owner's name, for messages
   * @param spki SubjectPublicKeyInfo of the key
   * @param chain certificates as DER in hex, from the key's own to the one that the manufacturer
   *     signed
   * @return empty if the plan requires no attestation and none is presented
   * @throws EvidenceException {@code ceremony:manufacturer}
   */
  static Optional<Attestation> check(
      Plan plan, Kind kind, String whose, Octets spki, List<String> chain) {
    if (!isWanted(plan, kind)) {
      require(chain.isEmpty(), whose + " shows a manufacturer's certificate, and none is wanted");
      return Optional.empty();
    }
    List<ManufacturerChain.Maker> makers =
        plan.manufacturers().stream()
            .map(
                one -> new ManufacturerChain.Maker(one.name(), one.certificate(), kind.models(one)))
            .toList();
    ManufacturerChain.Unit unit =
        new ManufacturerChain(CHECK, makers, Instant.ofEpochSecond(plan.issued()))
            .verify(whose, spki, chain);
    return Optional.of(
        new Attestation(unit.manufacturer(), unit.model(), unit.serial(), unit.key()));
  }

  /**
   * Records the owner, and rejects hardware that already has one, so that one card cannot count as
   * several people.
   *
   * @param made attestations by device or approver name
   * @throws EvidenceException {@code ceremony:manufacturer}
   */
  void addTo(Map<String, Attestation> made, String whose) {
    made.forEach((other, known) ->
        require(
            !known.unitKey().equals(unitKey),
            "%s and %s present the same %s".formatted(other, whose, this)));
    made.put(whose, this);
  }

  /** Returns these facts as an extension of the owner's temporary certificate. */
  Extension extension() {
    return RingExtensions.HARDWARE.of(
        new DERUTF8String(manufacturer),
        new DERUTF8String(model),
        new DERUTF8String(serial),
        SubjectPublicKeyInfo.getInstance(unitKey.toByteArray()));
  }

  /** Returns a text such as {@code Acme HSM 2 (serial 17)}. */
  @Override
  public String toString() {
    String number = serial.isEmpty() ? "" : " (serial " + Name.printable(serial) + ")";
    return manufacturer + " " + Name.printable(model) + number;
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new EvidenceException(CHECK, otherwise);
    }
  }
}
