package io.countersign.client.internal;

import io.countersign.client.Outcome;
import io.countersign.client.RequestStatus;
import io.countersign.client.SigningResult;
import io.countersign.client.ToBeSigned;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.security.PublicKey;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The outcome of a request, with the coordinator's answers that it follows from.
 *
 * @param answers one for each signed item, or else the one that describes the request
 */
public record Reply(Outcome outcome, List<Answer> answers) {
  public Reply {
    answers = List.copyOf(answers);
  }

  public Reply(Outcome outcome, Answer answer) {
    this(outcome, List.of(answer));
  }

  /** Classifies the answer to a request for a signature, which counts only if it verifies. */
  public static Reply verified(Answer answer, Predicate<Octets> verifies) {
    if (!answer.isSigned()) {
      return of(answer, /* done= */ false);
    }
    return new Reply(
        verifies.test(answer.signature()) ? Outcome.DONE : Outcome.WRONG_SIGNATURE, answer);
  }

  /** As {@link #verified(Answer, Predicate)}, for a signature of these bytes under this key. */
  public static Reply verified(Answer answer, PublicKey key, ToBeSigned toBeSigned) {
    return verified(answer, signature -> toBeSigned.isSignedBy(key, signature));
  }

  /**
   * Classifies an answer, and verifies nothing.
   *
   * @param done true if the request has reached its goal, as a grant has once it is approved
   */
  public static Reply of(Answer answer, boolean done) {
    return new Reply(done ? Outcome.DONE : whyNotDone(answer.status()), answer);
  }

  /** Returns the outcome of a request that has not reached its goal. */
  public static Outcome whyNotDone(RequestStatus status) {
    if (status.hasEnded()) {
      return Outcome.REFUSED;
    }
    return status.canSucceed() ? Outcome.PENDING : Outcome.CANNOT_SUCCEED;
  }

  public boolean isDone() {
    return outcome == Outcome.DONE;
  }

  /** Returns the first answer, which is usually the only one. */
  public Answer answer() {
    return answers.get(0);
  }

  /** Returns the request's id. */
  public String id() {
    return answer().status().id();
  }

  /** Returns the signature of a request that is done. */
  public Octets signature() {
    if (!isDone()) {
      throw new IllegalStateException("request " + id() + " has no signature: it is " + outcome);
    }
    return answer().signature();
  }

  /** Returns the signatures of all answers, one after another. */
  public Octets signatures() {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.writeBytes(signature().toByteArray());
    answers.stream().skip(1).forEach(one -> all.writeBytes(one.signature().toByteArray()));
    return Octets.of(all.toByteArray());
  }

  /**
   * Returns this reply in the form of the public API.
   *
   * @throws ClientException with code {@code bad-signature} if the signature does not verify
   */
  public SigningResult result() {
    if (outcome == Outcome.WRONG_SIGNATURE) {
      throw Answer.badSignature();
    }
    return new SigningResult(
        answer().status(), isDone() ? Optional.of(signature()) : Optional.empty());
  }
}
