package io.countersign.admin.internal.hosts;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.changes.party.MailedFile;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * The enrolments of the machine approvers that a site offers as validators or rebuilders. The
 * site's approvers' node signs the offer with a key that the ring lists, so people need not compare
 * words.
 *
 * @param v version, 1
 * @param enrolments a compact JWS for each card
 */
public record MachineOffer(int v, String site, List<String> enrolments) {
  public static final int VERSION = 1;
  private static final String CHECK = "join";
  private static final int MAX_CHARS = 256 * 1024;

  /** The job of the offered machines: validating ACME challenges, or comparing builds. */
  public enum Duty {
    VALIDATOR("acme", "ca acme validator"),
    REBUILDER("build", "node configure --builds");

    private final String infix;
    private final String command;

    Duty(String infix, String command) {
      this.infix = infix;
      this.command = command;
    }

    /** Returns the extension of the offer's file, without a dot. */
    String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    String machine(String site, int number) {
      return site + "-" + infix + "-" + number;
    }

    private String type() {
      return "countersign-" + label() + "+jws";
    }
  }

  public String sign(Duty duty, IdentitySigner node) {
    return Jws.sign("ES256", duty.type(), node.publicKey().serial(), Json.write(this), node::sign)
        .text();
  }

  /** Reads a file, and refuses it unless the site's own node has signed it. */
  public static MachineOffer read(Duty duty, Path file, Ring ring) throws IOException {
    try {
      Jws jws = Jws.parse(MailedFile.compact(file, MAX_CHARS), duty.type(), MAX_CHARS);
      MachineOffer offer = parse(duty, jws.payload().toByteArray());
      Ring.Party node = offer.node(ring);
      jws.verify("ES256", node.serial(), node::verify, "join:signature");
      return offer;
    } catch (EvidenceException | IllegalArgumentException e) {
      throw new AdminException(
          Reason.INTEGRITY,
          "%s is not from a %s of ring %s (%s): get the file that 'countersign %s' wrote"
              .formatted(file, duty.label(), ring.name(), e.getMessage(), duty.command));
    }
  }

  /**
   * Parses an offer, and requires its cards to be named after the site. A ring never reuses a name,
   * so a site must not take another's.
   */
  public static MachineOffer parse(Duty duty, byte[] payload) {
    Json.version(CHECK, payload, VERSION);
    MachineOffer offer = Json.read(CHECK, payload, MachineOffer.class);
    int number = 0;
    for (EnrolmentFile card : offer.cards()) {
      number++;
      if (number > KeyRecord.MAX_QUORUM
          || !card.name().equals(duty.machine(offer.site(), number))) {
        throw new EvidenceException(CHECK, card.name() + " is not the name of a site's machine");
      }
    }
    return offer;
  }

  public Ring.Party node(Ring ring) {
    return RingSites.approvers(ring, site)
        .filter(node -> !ring.revokes(site))
        .flatMap(ring::party)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "it has no site '" + Name.printable(site) + "' with an approvers' node"));
  }

  public List<EnrolmentFile> cards() {
    return enrolments.stream().map(jws -> new EnrolmentFile(jws, Enrolment.verified(jws))).toList();
  }
}
