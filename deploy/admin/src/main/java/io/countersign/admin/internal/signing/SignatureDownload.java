package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.RequestOutcomes;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.Reply;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.client.Document;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The signature of an earlier request, which is verified against its evidence.
 *
 * @param first the request's state when it was found
 */
public record SignatureDownload(SigningSession session, String id, RequestView first) {
  /** A view has no purpose, so a slice is known by its name. */
  private static final Pattern SLICE_NAME =
      Pattern.compile("entries \\d+ to \\d+ of batch [0-9a-f]{64}");

  /** Finds a request for a signature by its id, or a unique prefix. */
  public static SignatureDownload of(SigningSession session, String request)
      throws InterruptedException {
    String id = session.requestId(request);
    RequestView first = RequestOutcomes.view(session.access().submitter().await(id, Duration.ZERO));
    if (session.ring().key(first.key()).filter(key -> key.record().unwraps()).isPresent()) {
      throw new AdminException(
          Reason.LOCAL,
          "request %s unwraps a secret for the process that made it, and has no signature: see it with 'countersign status'"
              .formatted(id));
    }
    if (List.of(RequestView.APPROVED, RequestView.COMPLETED).contains(first.state())) {
      throw new AdminException(
          Reason.LOCAL,
          "request "
              + id
              + " is a batch or grant, which has no signature itself: give the id of a request"
              + " under it, from 'countersign request list'");
    }
    if (SLICE_NAME.matcher(first.name()).matches()) {
      throw new AdminException(
          Reason.LOCAL,
          "request %s is a slice of a batch, with a signature for each entry: give an entry's id, from 'countersign request list --text %s'"
              .formatted(id, id));
    }
    return new SignatureDownload(session, id, first);
  }

  /**
   * Waits for the signature, verifies it and writes it.
   *
   * @param source the document that the request must be for
   * @param state the state from which the evidence starts, in place of record 0
   */
  public Reply run(
      Optional<DocumentSource> source, SignatureOutput target, Optional<Ring> state, Duration wait)
      throws IOException, InterruptedException {
    Subject subject = subject(source, first);
    Answer answer =
        session
            .access()
            .submitter()
            .follow(Answer.of(Json.write(first)), wait, session.requestProgress());
    Reply reply = Reply.of(answer, answer.isSigned());
    if (reply.isDone()) {
      VerifiedEvidence verified = VerifiedEvidence.fetch(session, subject, reply);
      if (!reply.id().equals(id) || !verified.findings().request().name().equals(first.name())) {
        throw new AdminException(
            Reason.INTEGRITY, "the coordinator shows another name than the request has");
      }
      if (source.isEmpty()
          && !KeyType.of(verified.findings().request().algorithm()).signsDigest()) {
        session
            .listener()
            .progress(
                "without the file, an Ed25519 signature rests on its devices' word: check it with 'countersign verify'");
      }
      Octets evidence = state.map(verified::from).orElse(verified.file());
      target.signature().write(reply.signature());
      if (target.evidence().isPresent()) {
        target.evidence().get().writePrivately(evidence);
      }
    }
    return reply;
  }

  /**
   * Returns the size and digest that the coordinator reports, after comparing the digest with the
   * user's copy if there is one. The evidence must then confirm them.
   */
  private static Subject subject(Optional<DocumentSource> source, RequestView view)
      throws IOException {
    Octets digest = Octets.ofHex(view.digest());
    if (source.isPresent()) {
      SignatureAlgorithm algorithm = SignatureAlgorithm.fromLabel(view.algorithm());
      Document own = source.get().read(List.of(algorithm.hashAlgorithm()));
      if (!own.digest(algorithm).equals(digest)) {
        throw new AdminException(
            Reason.INTEGRITY,
            "%s is not the document of request %s, which is for '%s': check the id and the file, or repeat 'sign' if it was made with --as"
                .formatted(source.get().argument(), view.id(), view.name()));
      }
      return new Subject(view.size(), wanted -> digest, own::content);
    }
    return new Subject(view.size(), wanted -> digest);
  }
}
