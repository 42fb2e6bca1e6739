package io.countersign.admin.internal.session;

import io.countersign.client.Outcome;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.client.SigningOutcome;

/** The outcome of a signing request, as a value and as a sentence. */
public final class RequestOutcomes {
  private RequestOutcomes() {}

  public static Outcome of(SigningOutcome outcome) {
    if (outcome instanceof SigningOutcome.Signed) {
      return Outcome.DONE;
    }
    if (outcome instanceof SigningOutcome.Pending) {
      return Outcome.PENDING;
    }
    if (outcome instanceof SigningOutcome.CannotSucceed) {
      return Outcome.CANNOT_SUCCEED;
    }
    if (outcome instanceof SigningOutcome.Refused) {
      return Outcome.REFUSED;
    }
    return Outcome.WRONG_SIGNATURE;
  }

  public static String sentence(RequestView view, Outcome outcome, String document) {
    String id = "request " + view.id();
    return switch (outcome) {
      case DONE ->
          document
              + " is signed with key "
              + view.key()
              + ", "
              + view.mode()
              + ", by "
              + String.join(", ", view.signers());
      case PENDING ->
          id + " is accepted and waits: " + view.missing() + ". Run the same command again later";
      case CANNOT_SUCCEED ->
          id
              + " cannot be signed as things stand: "
              + view.missing()
              + ". It stays open and is signed when they return; run the same command again then";
      case REFUSED -> id + " is " + view.state() + ": " + view.reason();
      case WRONG_SIGNATURE ->
          id + ": the coordinator's answer is not a signature of " + document + "; do not trust it";
    };
  }
}
