package io.countersign.protocol.evidence.internal;

import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.OwnerConsent;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.Contributions;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.ed25519.NonceCommitment;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.util.Arrays;
import java.util.List;

/**
 * The votes of the t devices that signed an {@link OwnerConsent}. The signature alone does not show
 * that it was approved as a consent, because a key that signs digests makes the same one for any
 * request with that digest. A vote covers the request, and so its purpose, which no batch or grant
 * can have.
 *
 * @param request the requester's JWS
 * @param mode that of the attempt, as are {@code attempt} and {@code row}
 * @param votes in the order of the devices' indices
 */
public record ConsentVotes(String request, int attempt, String mode, int row, List<Vote> votes) {
  /**
   * One device's vote.
   *
   * @param device its index in the key
   */
  public record Vote(int device, Octets signature) {}

  public ConsentVotes {
    votes = List.copyOf(votes);
  }

  /**
   * Requires that t unrevoked devices of the key voted to sign this document as a consent.
   *
   * @throws EvidenceException {@code ring-record:consent}
   */
  public void require(Ring ring, Ring.KeySet key, byte[] document) {
    try {
      SignedRequest signed = SignedRequest.verified(request, ring);
      SigningRequest asked = signed.request();
      check(
          asked.key().equals(key.name()) && RequestKind.of(asked) == RequestKind.ADMIN,
          "it was not requested as a consent");
      signed.requireContent(document);
      SessionHeader header = header(key, signed);
      for (Vote vote : votes) {
        Ring.Party voter = ring.party(key.device(vote.device()).name()).orElseThrow();

        check(
            !voter.revoked()
                && Contributions.isVote(
                    key,
                    voter,
                    header.hash(),
                    vote.device(),
                    vote.signature(),
                    NonceCommitment.BYTES),
            voter.name() + " has no valid vote for it");
      }
    } catch (EvidenceException | CheckFailed e) {
      throw new EvidenceException(
          OwnerConsent.CHECK,
          "the consent of key %s does not count: %s".formatted(key.name(), e.getMessage()));
    }
  }

  private SessionHeader header(Ring.KeySet key, SignedRequest signed) {
    List<Integer> signers = votes.stream().map(Vote::device).toList();
    check(
        signers.size() == key.record().threshold()
            && signers.stream().allMatch(index -> index >= 1 && index <= key.n())
            && attempt >= 1
            && row >= 0,
        "it needs the votes of " + key.record().threshold() + " of the key's devices");
    SigningMode planned =
        Arrays.stream(SigningMode.values())
            .filter(one -> one.label().equals(mode) && key.sharing(one).isPresent())
            .findAny()
            .orElseThrow(() -> new EvidenceException("votes", "the key has no such mode"));
    PublicRecord sharing = key.sharing(planned).orElseThrow();
    SessionHeader header =
        new AttemptPlan(
                attempt,
                planned,
                sharing.keyId(),
                sharing.epoch(),
                sharing.phf().number(row),
                signers)
            .header(key, signed.request(), signed.id());
    sharing.checkHeader(header);
    return header;
  }

  private static void check(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException("votes", detail);
    }
  }
}
