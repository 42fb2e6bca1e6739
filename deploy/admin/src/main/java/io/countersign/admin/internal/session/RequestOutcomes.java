package io.countersign.admin.internal.session;

import io.countersign.assessment.internal.BuildDifference;
import io.countersign.client.Outcome;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.Reply;
import io.countersign.coordinator.RequestView;
import io.countersign.protocol.evidence.Json;

/** The outcome of a signing request, in detail and as a sentence. */
public final class RequestOutcomes {
  private RequestOutcomes() {}

  /** Returns all that an answer says about its request. */
  public static RequestView view(Answer answer) {
    return Json.readIgnoringUnknown("api", answer.json().toByteArray(), RequestView.class);
  }

  /**
   * Returns the sentence that follows a {@link RequestProgress}, which has said what is missing.
   */
  public static String sentence(Reply reply, String document) {
    return sentence(view(reply.answer()), reply.outcome(), document);
  }

  public static String sentence(RequestView view, Outcome outcome, String document) {
    String id = "request " + view.id();
    if (outcome == Outcome.CANNOT_SUCCEED && !BuildDifference.reports(view).isEmpty()) {
      return id
          + " cannot be signed: a file differs from a site's build. Compare the two; then correct that build, or cancel the request";
    }
    return switch (outcome) {
      case DONE ->
          document
              + " is signed with key "
              + view.key()
              + ", "
              + view.mode()
              + ", by "
              + String.join(", ", view.signers());
      case PENDING -> id + " stays open. Run the same command again later";
      case CANNOT_SUCCEED ->
          id
              + " cannot be signed as things stand. It stays open and is signed when what it waits for returns; run the same command again then";
      case REFUSED -> id + " is " + view.state() + ": " + view.reason();
      case WRONG_SIGNATURE ->
          id + ": the coordinator's answer is not a signature of " + document + "; do not trust it";
    };
  }
}
