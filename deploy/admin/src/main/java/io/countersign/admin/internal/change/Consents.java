package io.countersign.admin.internal.change;

import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.PendingRequests;
import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.internal.ConsentVotes;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Obtains the consents of the keys to which a change widens access. */
final class Consents {
  private Consents() {}

  /** Returns them by key, as a record of this version carries them. */
  static Map<String, Octets> obtain(
      Session session, Signatures signatures, Configuration content, int version)
      throws IOException, InterruptedException {
    List<OwnerConsent> needed = OwnerConsent.needed(session.ring(), content, version);
    List<PendingRequests.Spec> wishes = new ArrayList<>();
    for (OwnerConsent consent : needed) {
      session
          .listener()
          .progress(
              "the approvers of key %s must consent first: %s"
                  .formatted(consent.key(), String.join("; ", consent.reasons())));
      wishes.add(
          signatures.agreement(
              consent.key(), consent.title(), consent.unsigned().octets(), consent.algorithm()));
    }
    List<Octets> signed = signatures.obtain(wishes);
    Map<String, Octets> byKey = new LinkedHashMap<>();
    for (int i = 0; i < needed.size(); i++) {
      byKey.put(
          needed.get(i).key(),
          !Feature.VOTED_CONSENTS.in(version)
              ? signed.get(i)
              : OwnerConsent.proof(signed.get(i), votes(session, wishes.get(i))));
    }
    return byKey;
  }

  private static ConsentVotes votes(Session session, PendingRequests.Spec signed)
      throws IOException, InterruptedException {
    EvidenceFile evidence =
        EvidenceFile.parse(session.api().evidence(session.requests().of(signed).id().hex()));
    return new ConsentVotes(
        evidence.signedRequest(),
        evidence.attempt(),
        evidence.mode(),
        evidence.row(),
        evidence.signers().stream()
            .sorted(Comparator.comparingInt(EvidenceFile.Signer::device))
            .map(signer -> new ConsentVotes.Vote(signer.device(), signer.vote()))
            .toList());
  }
}
