package io.countersign.admin.internal.minutes;

import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.minutes.Minutes.Entry;
import io.countersign.admin.internal.minutes.Minutes.Proof;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.openpgp.KeySignature;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.offline.Findings;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.Review;
import io.countersign.sheets.internal.documents.KeySignatureReview;
import io.countersign.sheets.internal.evidence.ReleaseEvidence;
import io.countersign.sheets.internal.evidence.SplitEvidence;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Verifies the evidence in a folder of {@link Minutes}, and keeps an entry for each request that it
 * proves. A request's evidence is the signed request with its approvals and the ring's signature.
 */
final class EvidenceProofs {
  private final List<String> keys;
  private final RingHistory rings;
  private final Consumer<String> faults;
  private final Map<String, Entry> proven = new LinkedHashMap<>();
  private final Set<String> secret = new HashSet<>();
  private final Set<String> keysThatSigned = new HashSet<>();

  /**
   * @param keys those that the minutes are about
   * @param faults is told of each evidence that does not verify
   */
  EvidenceProofs(List<String> keys, RingHistory rings, Consumer<String> faults) {
    this.keys = keys;
    this.rings = rings;
    this.faults = faults;
  }

  void read(MinutesFolder folder) throws IOException {
    for (int number = 1; Files.exists(folder.evidence(number)); number++) {
      ReleaseEvidence file = EvidenceFiles.readRelease(folder.evidence(number));
      file.paths().forEach(label -> take(file, label));
    }
  }

  Collection<Entry> entries() {
    return proven.values();
  }

  boolean proves(String request) {
    return proven.containsKey(request);
  }

  /** Returns true if minutes leave out the signature of this proven request on purpose. */
  boolean isSecret(String request) {
    return secret.contains(request);
  }

  /** Returns true if a signature has verified against nothing but this public key. */
  boolean hasSignatureOf(String key) {
    return keysThatSigned.contains(key);
  }

  /** Verifies the evidence of one request, and notes either its entry or a fault. */
  private void take(ReleaseEvidence file, String label) {
    try {
      SplitEvidence evidence = file.get(label);
      int records = evidence.file().records().size();
      if (records < 1 || records > rings.rings().size()) {
        throw new EvidenceException(
            "evidence:missing", "the minutes lack its configuration record");
      }
      Entry entry = verified(evidence, rings.rings().get(records - 1));
      if (keys.contains(entry.request().key())) {
        proven.put(entry.request().id(), entry);
      }
    } catch (EvidenceException | CheckFailed e) {
      faults.accept("the evidence of %s does not verify: %s".formatted(label, e.getMessage()));
    }
  }

  /**
   * Verifies evidence under the ring as it was then, and returns its entry. Evidence without the
   * devices' partial signatures proves only the approvals.
   */
  private Entry verified(SplitEvidence evidence, Ring ring) {
    SigningRequest asked = evidence.request();
    boolean hasValues =
        evidence.file().signers().stream().anyMatch(signer -> signer.y().length() > 0);
    // An Ed25519 key signs the hash of a key signature's packets.
    Optional<Octets> message =
        KeySignature.behind(asked)
            .map(packets -> DocumentDigests.hash("SHA-512", packets.toByteArray()));
    EvidenceReport report =
        hasValues
            ? evidence.report(
                ring,
                new Subject(asked.size(), _ -> asked.dochash(), () -> message),
                Optional.empty())
            : EvidenceCheck.approvalUnder(evidence.file(), evidence.list(), ring);
    Findings found = report.findings();
    if (hasValues && (message.isPresent() || KeyType.of(asked.algorithm()).signsDigest())) {
      keysThatSigned.add(asked.key());
    }
    if (SecretSignatures.includes(asked)) {
      secret.add(found.requestId().hex());
    }
    FileSubject subject = asked.subject();
    return new Entry(
        new LogExcerpt.Request(
            found.requestId().hex(),
            asked.key(),
            asked.purpose(),
            asked.requester(),
            asked.name(),
            asked.digest(),
            subject == null || message.isPresent() ? "" : subject.sha256(),
            report.cover().map(EvidenceReport.Cover::request).orElse(""),
            report
                .cover()
                .filter(cover -> RequestKind.of(cover.kind()) == RequestKind.GRANT)
                .isPresent()),
        found.at().getEpochSecond(),
        hasValues ? Proof.SIGNED : Proof.APPROVED,
        message
            .flatMap(
                signed -> KeySignatureReview.of(ring, asked, signed, new Page(/* full= */ false)))
            .flatMap(Review::headline)
            .map(Headline::sentence)
            .orElse(""),
        report.approvers().values().stream()
            .flatMap(List::stream)
            .map(EvidenceProofs::who)
            .distinct()
            .sorted()
            .toList(),
        found.devices().stream().map(Findings.Device::name).sorted().toList());
  }

  private static String who(EvidenceReport.Approver one) {
    return one.via().map(via -> String.join(" and ", via.by()) + " for ").orElse("")
        + one.name()
        + (one.kind() == AgentKind.MACHINE ? " (machine)" : "");
  }
}
