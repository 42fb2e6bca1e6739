package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.quorum.DissentV2;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A refusal or withdrawal with its JWS. An instance from {@link #verified} was signed for exactly
 * that request by a registered, unexpired, unrevoked agent of that device. An expired card is
 * accepted only for a {@link Renewal}.
 */
public record SignedDissent(Jws jws, Dissent dissent) {
  /** Maximum length of a dissent that its approver gave in person. */
  public static final int MAX_CHARS = 4 * 1024;

  /** Signs with a card's RSA user key. */
  public static SignedDissent sign(Dissent dissent, String agentSerial, Jws.Signer card) {
    return new SignedDissent(
        Jws.sign("RS256", Dissent.TYPE, agentSerial, Json.write(dissent), card), dissent);
  }

  /**
   * Signs a dissent that others gave in the approver's name.
   *
   * @param agentSerial serial of the signing card: for a plain delegation, the delegate's
   */
  public static SignedDissent sign(Dissent dissent, Via via, String agentSerial, Jws.Signer card) {
    byte[] payload = Json.write(via.equals(Via.NONE) ? dissent : DissentV2.of(dissent, via));
    return new SignedDissent(Jws.sign("RS256", Dissent.TYPE, agentSerial, payload, card), dissent);
  }

  /**
   * Parses a dissent without verifying it.
   *
   * @throws EvidenceException {@code jws} or {@code dissent} if it is malformed
   */
  public static SignedDissent again(String text) {
    Jws jws = Jws.parse(text, Dissent.TYPE, Via.MAX_CARRIER_CHARS);
    byte[] payload = jws.payload().toByteArray();
    Optional<DissentV2> extension = DissentV2.of(payload);
    extension.map(DissentV2::via).orElse(Via.NONE).requireLength(jws, MAX_CHARS);
    return new SignedDissent(
        jws,
        extension
            .map(DissentV2::dissent)
            .orElseGet(() -> Json.read("dissent", payload, Dissent.class)));
  }

  /** Returns the proof that others gave this dissent, or {@link Via#NONE}. */
  public Via via() {
    return DissentV2.of(jws.payload().toByteArray()).map(DissentV2::via).orElse(Via.NONE);
  }

  /** Returns the delegates or the role's holder who gave this dissent, if the approver did not. */
  public Optional<Acting> acting() {
    return via().acting(dissent.agent());
  }

  /**
   * Parses a dissent and verifies it for one request.
   *
   * @throws EvidenceException {@code jws} or {@code dissent} if it is malformed; {@code
   *     dissent:request} if it is for another request; {@code dissent:agent} if the signer is not
   *     registered at that device; {@code dissent:signature}; {@code dissent:revoked}; {@code
   *     dissent:expired} if the card has expired; {@code dissent:clock} if it is dated in the
   *     future; {@code delegation} and its subcodes
   */
  public static SignedDissent verified(String text, SignedRequest request, Ring ring, Instant now) {
    SignedDissent read = again(text);
    Dissent dissent = read.dissent();
    check(
        dissent.request().equals(request.id().hex())
            && dissent.digest().equals(request.request().digest()),
        "dissent:request",
        "is for request " + dissent.request() + ", not for " + request.id().hex());
    Ring.Agent agent =
        ring.agent(dissent.agent(), dissent.device())
            .orElseThrow(() ->
                new EvidenceException(
                    "dissent:agent",
                    "'" + dissent.agent() + "' is not a registered agent of " + dissent.device()));
    Via via = read.via();
    via.verifyCarrier(read.jws(), agent, ring, "dissent:signature");
    check(!ring.revokes(agent), "dissent:revoked", agent.name() + " is revoked");
    long seconds = now.getEpochSecond();
    check(
        seconds <= Renewal.cardEnd(agent, request.request()),
        "dissent:expired",
        "the card of " + agent.name() + " has expired");
    check(
        dissent.issued() <= seconds + SignedRequest.CLOCK_SKEW_SECONDS,
        "dissent:clock",
        "says that it was signed at "
            + Instant.ofEpochSecond(dissent.issued())
            + ": set the clock");
    via.verified(agent.name(), dissent.act(), request, ring, now);
    return read;
  }

  /**
   * Returns true if this verified dissent ends the request: it is a refusal, the key allows a veto
   * or the request is a grant, and its signer is a person who could approve the request.
   */
  public boolean vetoes(SigningRequest request, Ring ring) {
    return whyNoVeto(request, ring).isEmpty();
  }

  /**
   * Requires that {@link #vetoes} is true.
   *
   * @throws EvidenceException {@code dissent:veto}
   */
  public void requireVeto(SigningRequest request, Ring ring) {
    Optional<String> reason = whyNoVeto(request, ring);
    if (reason.isPresent()) {
      throw new EvidenceException("dissent:veto", reason.get());
    }
  }

  private Optional<String> whyNoVeto(SigningRequest request, Ring ring) {
    if (!dissent.act().equals(Dissent.REFUSE)) {
      return Optional.of("a withdrawal is not a veto");
    }
    if (!ring.settings(request.key()).veto()
        && RequestKind.of(request).approvers() != RequestKind.Approvers.IN_ADVANCE) {
      return Optional.of("key " + request.key() + " allows no veto");
    }
    if (ring.policy().kind(dissent.agent()) != AgentKind.PERSON) {
      return Optional.of(dissent.agent() + " is a machine, and only people have a veto");
    }
    for (String name : acting().map(Acting::names).orElse(List.of())) {
      if (Quorum.isOwn(ring, request, name)) {
        return Optional.of(name + " controls the requester, and so has no veto");
      }
    }
    // A refusal applies to all of a person's devices, whichever one it names.
    boolean entitled =
        ring.registrations(dissent.agent()).stream()
            .anyMatch(agent -> Quorum.of(ring, request, agent.device()).isEntitled(agent));
    return entitled
        ? Optional.empty()
        : Optional.of(dissent.agent() + " may not approve this request, and so has no veto");
  }

  private static void check(boolean holds, String check, String detail) {
    if (!holds) {
      throw new EvidenceException(check, detail);
    }
  }
}
