package io.countersign.agent;

import io.countersign.agent.internal.Builds;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.Rebuilders;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.wire.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Checks that each file of a request matches the site's own build, before a rebuilder approves. A
 * rebuilder is a machine approver with that duty; for other machines the list of files is empty.
 *
 * @param comment the comment for the approval; empty unless these files are all that is signed
 */
record BuildCheck(
    ApprovalPolicy.VerifiedRequest verified, List<Builds.Wanted> files, String comment) {
  private static final long RETRY_MILLIS = 500;

  static BuildCheck of(ApprovalPolicy.VerifiedRequest verified) {
    Ring.Agent agent = verified.agent();
    if (!Rebuilders.isRebuilder(
        verified.ring().policy(), agent.name(), verified.signed().request().key())) {
      return new BuildCheck(verified, List.of(), "");
    }
    List<Builds.Wanted> all = documents(verified);
    List<Builds.Wanted> files =
        all.stream().filter(one -> Rebuilders.PURPOSES.contains(one.request().purpose())).toList();
    return new BuildCheck(
        verified, files, files.size() == all.size() ? Rebuilders.COMMENT + agent.node() : "");
  }

  private static List<Builds.Wanted> documents(ApprovalPolicy.VerifiedRequest verified) {
    SigningRequest request = verified.signed().request();
    if (RequestKind.of(request) != RequestKind.BATCH) {
      return List.of(new Builds.Wanted(request, verified.content()));
    }
    Mandate batch = Mandate.of(verified.signed(), verified.content().orElseThrow());
    List<Batch.Entry> entries = ((Batch) batch.terms()).entries();
    return IntStream.range(0, entries.size())
        .mapToObj(
            slot -> new Builds.Wanted(batch.entries().get(slot), entries.get(slot).enclosed()))
        .toList();
  }

  /**
   * Returns why the machine cannot approve yet; empty if all files match. Even a difference is not
   * final, because the builder may still be writing.
   */
  Optional<Refusal> objection(Builds builds) {
    if (files.isEmpty()) {
      return Optional.empty();
    }
    Ring.KeySet key = verified.ring().key(verified.signed().request().key()).orElseThrow();
    Builds.Finding found =
        builds.look(
            new Builds.Question(
                verified.agent().name(),
                verified.signed().id(),
                key.verificationKey(),
                verified.ring().added(key),
                files,
                verified.now()));
    return switch (found.state()) {
      case MATCHES -> Optional.empty();
      case COMPARING -> Optional.of(Refusal.busy(found.detail(), RETRY_MILLIS));
      case MISSING ->
          Optional.of(Refusal.of(Refusal.Code.NOT_READY, Rebuilders.MISSING, found.detail()));
      case DIFFERS ->
          Optional.of(Refusal.of(Refusal.Code.NOT_AUTHORIZED, Rebuilders.DIFFERS, found.detail()));
    };
  }

  /** Returns what the machine has seen once it has no {@link #objection}. */
  Seen seen() {
    return comment.isEmpty() ? Seen.NOTHING : Seen.MATCHED;
  }

  /**
   * Returns true if an objection belongs in the audit log. A difference does; waiting for a builder
   * is routine.
   */
  static boolean isLogged(Refusal objection) {
    return objection.check().equals(Rebuilders.DIFFERS);
  }
}
