package io.countersign.admin.internal.change;

import io.countersign.admin.internal.session.RequestOutcomes;
import io.countersign.admin.internal.session.RequestProgress;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.Outcome;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.client.Requests;
import io.countersign.deploy.client.Signing;
import io.countersign.deploy.client.SigningOutcome;
import io.countersign.protocol.evidence.AdminDocument;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Asks the ring's keys to sign the documents of a change. Asking again repeats the request. */
public final class Signatures {
  /**
   * The validity of a key's agreement to a change. It is long enough for the admin key's approvals
   * too, because a repeated command finds the first signature by its request.
   */
  private static final Duration AGREEMENT = Duration.ofDays(14);

  private final Session session;
  private final Duration timeout;
  private final Clock clock;
  private final List<Requests.Wish> obtained = new ArrayList<>();

  /** A request that is not signed, or not yet. */
  public static final class Unsigned extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Outcome outcome;
    private final String request;

    private Unsigned(Outcome outcome, String request, String sentence) {
      super(sentence);
      this.outcome = outcome;
      this.request = request;
    }

    public Outcome outcome() {
      return outcome;
    }

    /** Returns the request's id. */
    public String request() {
      return request;
    }
  }

  Signatures(Session session, Duration timeout, Clock clock) {
    this.session = session;
    this.timeout = timeout;
    this.clock = clock;
  }

  /** Describes a request for a document of the admin key. */
  public Requests.Wish ofAdminKey(String name, byte[] document, String purpose, Duration validity)
      throws IOException {
    return new Requests.Wish(
        document(document, AdminDocument.ALGORITHM),
        name,
        session.key(RingRecord.SWA),
        AdminDocument.ALGORITHM,
        "parallel",
        validity,
        purpose);
  }

  /** Describes a request by which a key agrees to a change that concerns it. */
  public Requests.Wish agreement(
      String key, String name, byte[] document, SignatureAlgorithm algorithm) throws IOException {
    return new Requests.Wish(
        document(document, algorithm),
        name,
        session.key(key),
        algorithm,
        SigningRequest.MODE_ANY,
        AGREEMENT,
        Purposes.ADMIN);
  }

  private static Document document(byte[] content, SignatureAlgorithm algorithm)
      throws IOException {
    return Document.read(new ByteArrayInputStream(content), List.of(algorithm.hashAlgorithm()));
  }

  /**
   * Submits all requests, so that approvers see them together, and waits for their signatures.
   *
   * @throws Unsigned for the first that is refused or still waits when the time is up
   */
  public List<Octets> obtain(List<Requests.Wish> wishes) throws IOException, InterruptedException {
    Instant deadline = clock.instant().plus(timeout);
    if (wishes.size() > 1) {
      for (Requests.Wish wish : wishes) {
        RequestView view =
            session
                .api()
                .submit(
                    session.requests().of(wish).jws().text(),
                    wish.document().content().orElse(null));
        session.listener().progress("request " + view.id() + " is for " + wish.name());
      }
    }
    List<Octets> signatures = new ArrayList<>();
    for (Requests.Wish wish : wishes) {
      Duration left = Duration.between(clock.instant(), deadline);
      signatures.add(obtain(wish, left.isNegative() ? Duration.ZERO : left));
    }
    return signatures;
  }

  /** Like {@link #obtain(List)}, for one request. */
  public Octets obtain(Requests.Wish wish) throws IOException, InterruptedException {
    return obtain(wish, timeout);
  }

  private Octets obtain(Requests.Wish wish, Duration wait)
      throws IOException, InterruptedException {
    SigningOutcome outcome =
        new Signing(
                session.api(),
                session.requests(),
                clock,
                new RequestProgress(session.listener()::progress))
            .run(wish, wait);
    if (outcome instanceof SigningOutcome.Signed signed) {
      obtained.add(wish);
      return signed.signature();
    }
    Outcome state = RequestOutcomes.of(outcome);
    throw new Unsigned(
        state, outcome.view().id(), RequestOutcomes.sentence(outcome.view(), state, wish.name()));
  }

  /** Forgets the signed requests, once their results are safe. */
  public void forgetObtained() throws IOException {
    for (Requests.Wish wish : obtained) {
      session.requests().ended(wish);
    }
    obtained.clear();
  }
}
