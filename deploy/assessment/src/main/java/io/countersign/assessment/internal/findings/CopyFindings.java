package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.AuthorityFacts;
import io.countersign.assessment.internal.facts.AuthorityFacts.Authority;
import io.countersign.assessment.internal.facts.Observed;
import io.countersign.protocol.internal.inventory.CopyStanding;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reports the findings from comparing a CA database with the devices' copies of its certificates,
 * such as lost certificates or devices that keep no copies.
 */
final class CopyFindings {
  private static final String RESTORED = "the coordinator was restored or replaced";

  private CopyFindings() {}

  /** Returns the finding while the database is being filled from the devices' copies. */
  static Optional<Finding> rebuilding(Authority authority) {
    return copies(authority)
        .doubt()
        .filter(text -> !copies(authority).rebuilding().isEmpty())
        .map(text ->
            Finding.of(
                FindingCause.CA_DATABASE_REBUILDING,
                AuthorityFindings.subject(authority.key()),
                State.UNKNOWN,
                text + "; searches are incomplete until that ends"));
  }

  /** Returns the finding if the devices' copies could not be compared with the database. */
  static Optional<Finding> unread(Authority authority) {
    return copies(authority)
        .doubt()
        .filter(text -> copies(authority).rebuilding().isEmpty())
        .map(text ->
            Finding.of(
                FindingCause.CA_COPIES_UNREAD,
                AuthorityFindings.subject(authority.key()),
                State.UNKNOWN,
                text));
  }

  static Optional<Finding> chainLost(Authority authority) {
    return joined(copies(authority).chainAt())
        .map(devices ->
            new Finding(
                FindingCause.CA_DATABASE_LOST,
                AuthorityFindings.subject(authority.key()),
                State.NEEDS_STEP,
                "the CA database has lost its certificate, and too few devices have a copy ("
                    + devices
                    + ")",
                importChain(authority.key())));
  }

  static List<Step> importChain(String key) {
    return List.of(
        Step.byHand("put a published copy of its certificate and its issuers' into CHAIN"),
        AuthorityFindings.signing(key, "ca", "import", "CHAIN", "--key", key));
  }

  /**
   * Returns the advice about certificates that the database lacks, or of which devices keep no
   * copy.
   */
  static List<Finding> gaps(Authority authority) {
    if (authority.chain().isEmpty() && !authority.terms().isSshOnly()) {
      return List.of();
    }
    String subject = AuthorityFindings.subject(authority.key());
    return Stream.of(
            copies(authority)
                .gap()
                .map(text ->
                    Finding.of(
                        FindingCause.CA_INVENTORY_PARTIAL,
                        subject,
                        State.ADVICE,
                        text,
                        listMissing(authority),
                        Step.byHand(
                            "enter each earlier certificate that you have, and the root last, which ends this advice: 'openssl asn1parse -in FILE -strparse 4 -noout -out FILE.tbs', then 'countersign sign FILE.tbs --key %s'"
                                .formatted(authority.key())))),
            copies(authority)
                .loss()
                .map(text ->
                    Finding.of(
                        FindingCause.CA_CERTIFICATES_MISSING,
                        subject,
                        State.ADVICE,
                        text,
                        Step.byHand(
                            "enter each again from its file, or revoke it with 'ca revoke --serial SERIAL --allow-unknown'"),
                        Step.byHand(
                            "to give up the rest, empty the directory ca-copies of that device while the coordinator runs"))),
            joined(copies(authority).failing())
                .map(devices ->
                    Finding.of(
                        FindingCause.CA_COPIES_FAILING,
                        subject,
                        State.ADVICE,
                        devices + " cannot keep copies of its certificates",
                        Step.byHand(
                            "there, free 256 MiB and let the node write to its directory ca-copies; delete a file in it that has reached 4 GiB"),
                        listMissing(authority).onlyIf(RESTORED))))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Step listMissing(Authority authority) {
    return Step.byHand(
        "list what is missing, from a copy of each device's audit log: 'countersign ca list --key %s%s --missing DIR'"
            .formatted(authority.key(), authority.terms().isSshOnly() ? " --ssh" : ""));
  }

  private static Optional<String> joined(List<String> devices) {
    return devices.isEmpty() ? Optional.empty() : Optional.of(String.join(", ", devices));
  }

  private static CopyStanding copies(Authority authority) {
    return authority
        .compared()
        .flatMap(Observed::value)
        .map(AuthorityFacts.Compared::copies)
        .orElse(CopyStanding.NONE);
  }
}
