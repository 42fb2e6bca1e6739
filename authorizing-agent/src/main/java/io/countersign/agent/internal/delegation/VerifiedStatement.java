package io.countersign.agent.internal.delegation;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.OwnHand;
import io.countersign.agent.internal.delegation.DelegationCalls.Matter;
import io.countersign.agent.internal.delegation.DelegationCalls.Outcome;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A delegate's verified statement on a verified request, and what it leads to. Pure. */
record VerifiedStatement(
    Ring ring, Instant now, Copy copy, SignedRequest signed, Statement said, Matter matter) {

  /**
   * Checks certificate, signer, time and keys, and for an approval the request and its document.
   *
   * @throws EvidenceException with the reason
   */
  static VerifiedStatement verified(
      Ring ring, Instant now, Copy copy, String statement, Matter matter) {
    SignedRequest signed = SignedRequest.verified(matter.request(), ring);
    signed.requireValidAt(now);
    VerifiedStatement motion =
        new VerifiedStatement(ring, now, copy, signed, Statement.read(statement), matter);
    OwnHand hand = motion.unsigning(statement);
    if (motion.approves()) {
      if (matter.validFor() < 1) {
        throw new EvidenceException("delegation", "validFor must be positive");
      }
      motion.check(hand);
    } else {
      hand.requireDissent(signed, motion.said.act(), matter.reason());
    }
    return motion;
  }

  boolean approves() {
    return said.act().equals(Statement.APPROVE);
  }

  /**
   * Returns the statements that count together, the caller's first, up to the number needed.
   *
   * @param ready false for a delegate whose piece of the key is missing
   */
  List<String> statements(DelegateStatements ballot, Predicate<String> ready) {
    return Stream.concat(Stream.of(said.agent()), copy.people(ring).stream())
        .distinct()
        .filter(ready)
        .flatMap(name -> ballot.statement(name, said.act()).stream())
        .filter(this::counts)
        .limit(copy.need())
        .toList();
  }

  static List<String> signers(List<String> statements) {
    return statements.stream().map(text -> Statement.read(text).agent()).toList();
  }

  /** A waiting statement no longer counts if its signer was revoked or has approved another way. */
  private boolean counts(String statement) {
    try {
      OwnHand hand = unsigning(statement);
      if (approves()) {
        check(hand);
      }
      return true;
    } catch (EvidenceException lapsed) {
      return false;
    }
  }

  /** Returns the answer while statements, or the pieces that go with them, are missing. */
  Outcome waiting(List<String> statements, DelegateStatements ballot, Predicate<String> ready) {
    List<String> others = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    for (String name : copy.people(ring)) {
      Optional<String> given = ballot.statement(name, said.act());
      if (given.isEmpty() && ballot.statement(name, Dissent.REFUSE).isEmpty()) {
        others.add(name);
      } else if (!ready.test(name) && given.filter(this::counts).isPresent()) {
        others.add(name);
        notes.add(
            "%s has signed, but must do so again to count: the node lacks their piece of the key, which does not outlast a restart"
                .formatted(name));
      }
    }
    int missing = copy.need() - statements.size();
    return new Outcome(signers(statements), missing, others, List.of(), notes, List.of());
  }

  /** Signs the approvals and unlock answers, valid for the shortest time asked, or the dissent. */
  Outcome sign(ApproverCard key, List<String> statements, DelegateStatements ballot) {
    Via via = new Via(copy.certificate(), statements);
    Acting acting = via.verified(copy.principal(), said.act(), signed, ring, now).orElseThrow();
    OwnHand hand = OwnHand.onBehalf(ring, acting, via, key, () -> now);
    List<String> made = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    if (approves()) {
      Duration validFor =
          Duration.ofSeconds(
              acting.names().stream()
                  .mapToLong(name -> ballot.validFor().getOrDefault(name, Long.MAX_VALUE))
                  .reduce(matter.validFor(), Math::min));
      hand.approveAll(signed.id(), matter.request(), content(), matter.chains(), validFor)
          .forEach(approval -> made.add(approval.jws().text()));
      made.addAll(
          hand.answers(signed.id(), matter.request(), content(), matter.offers(), notes::add));
    } else {
      made.add(
          hand.dissent(signed.id(), matter.request(), said.act(), matter.reason()).jws().text());
    }
    return Outcome.done(acting.names(), made, notes);
  }

  private OwnHand unsigning(String statement) {
    Via via = new Via(copy.certificate(), List.of(statement));
    Acting acting =
        via.verifiedSoFar(copy.principal(), said.act(), signed, ring, now).orElseThrow();
    return OwnHand.checking(ring, acting, () -> now);
  }

  private void check(OwnHand hand) {
    var _ = hand.predecessors(signed.id(), matter.request(), content(), matter.chains());
  }

  private @Nullable Octets content() {
    return signed.request().form().equals(SigningRequest.FORM_CONTENT) ? matter.content() : null;
  }
}
