package io.countersign.admin.internal.signing;

import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.Reply;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.time.Duration;

/**
 * One raw RSA signature. Its request is kept in the requester's directory, not in a pending file.
 *
 * <p>{@link RawJob} signs several files, or under a grant, and resumes from a file beside each
 * output. The two stay apart because released commands have left unfinished requests in both
 * places, and repeating such a command must find its approvals.
 *
 * @param bundle true to write the partial signatures, for combining offline
 */
public record RawSigning(
    Session session, PendingRequests.Spec spec, SignatureOutput target, boolean bundle) {

  /** Submits or resumes the request, waits, and writes the result. */
  public Reply run(Duration wait) throws IOException, InterruptedException {
    if (bundle || target.evidence().isPresent()) {
      VerifiedEvidence.requireAvailable(session);
    }
    target.requireReplaceable(content -> !bundle && spec.isSignedBy(content));
    return session.operation(spec).run(wait, session.requestProgress(), this::deliver);
  }

  private void deliver(Reply signed) throws InterruptedException {
    boolean delivered = false;
    try {
      if (bundle) {
        target.signature().writePrivately(evidence(signed));
      } else {
        target.signature().write(signed.signature(), spec::isSignedBy);
        if (target.evidence().isPresent()) {
          target.evidence().get().writePrivately(evidence(signed));
        }
      }
      delivered = true;
    } finally {
      if (!delivered) {
        session
            .listener()
            .progress(
                "request "
                    + signed.id()
                    + " is signed, but the output could not be written. Its approvals are kept:"
                    + " fix the cause, and then repeat the command");
      }
    }
  }

  private Octets evidence(Reply signed) throws InterruptedException {
    Subject subject = new Subject(spec.size(), algorithm -> spec.digest(), spec::content);
    return VerifiedEvidence.fetch(session, subject, signed).file();
  }
}
