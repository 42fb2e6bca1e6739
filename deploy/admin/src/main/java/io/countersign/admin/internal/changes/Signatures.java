package io.countersign.admin.internal.changes;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.session.RequestOutcomes;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.ClientException;
import io.countersign.client.Outcome;
import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.Reply;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.internal.survival.AcceptedLoss;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.client.internal.RequestSpecs;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.form.Remarks;
import io.countersign.protocol.evidence.internal.key.AdminKey;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The signatures of the ring's keys on the documents of a change. Asking again repeats the request.
 */
public final class Signatures {
  /**
   * The validity of a key's agreement to a change. It is long enough for the admin key's approvals
   * too, because a repeated command finds the first signature by its request.
   */
  private static final Duration AGREEMENT = Duration.ofDays(14);

  private final Session session;
  private final LaterSteps laterSteps;
  private final Duration timeout;
  private final String note;
  private final Clock clock;
  private final List<PendingRequests.Spec> obtained = new ArrayList<>();
  private String loseKeys = "";
  private String signedNote;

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

  Signatures(Session session, LaterSteps laterSteps, Duration timeout, String note, Clock clock) {
    this.session = session;
    this.laterSteps = laterSteps;
    this.timeout = timeout;
    this.note = note;
    this.signedNote = note;
    this.clock = clock;
  }

  /** Has the requests of the current change say that these keys may be lost. */
  void losing(List<String> keys) {
    boolean signed = Feature.SURVIVAL_PROOFS.in(session.ring().formatVersion());
    loseKeys = signed ? String.join(",", keys) : "";
    signedNote = note;
    if (signed || keys.isEmpty()) {
      return;
    }
    try {
      signedNote = Remarks.typed("note", AcceptedLoss.inNote(String.join(",", keys), note));
    } catch (IllegalArgumentException tooLong) {
      throw new AdminException(
          AdminException.Reason.LOCAL, "with the keys that may be lost, " + tooLong.getMessage());
    }
  }

  LaterSteps laterSteps() {
    return laterSteps;
  }

  /** Describes a request for a document of the admin key. */
  public PendingRequests.Spec ofAdminKey(
      String name, byte[] document, String purpose, Duration validity) throws IOException {
    SignatureAlgorithm algorithm = AdminKey.of(session.ring()).algorithm();
    return RequestSpecs.of(
            document(document, algorithm),
            name,
            session.key(RingRecord.SWA),
            algorithm,
            "parallel",
            validity,
            purpose)
        .withNote(signedNote)
        .withLoseKeys(purpose.equals(Purposes.ADMIN) ? loseKeys : "");
  }

  /** Describes a request by which a key agrees to a change that concerns it. */
  public PendingRequests.Spec agreement(
      String key, String name, byte[] document, SignatureAlgorithm algorithm) throws IOException {
    return RequestSpecs.of(
            document(document, algorithm),
            name,
            session.key(key),
            algorithm,
            SigningRequest.MODE_ANY,
            AGREEMENT,
            Purposes.ADMIN)
        .withNote(signedNote)
        .withLoseKeys(loseKeys);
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
  public List<Octets> obtain(List<PendingRequests.Spec> specs)
      throws IOException, InterruptedException {
    Instant deadline = clock.instant().plus(timeout);
    if (specs.size() > 1) {
      for (PendingRequests.Spec spec : specs) {
        submit(spec);
        announce(spec);
      }
    }
    List<Octets> signatures = new ArrayList<>();
    for (PendingRequests.Spec spec : specs) {
      laterSteps.await(spec);
      signatures.add(await(spec, deadline));
    }
    return signatures;
  }

  /**
   * Submits a record with the consents that the coordinator attaches to it, and waits until the
   * record is signed. The coordinator ends the record if a consent fails.
   *
   * @throws Unsigned for the record if it has ended, and otherwise for the first request that waits
   */
  void obtainTogether(List<PendingRequests.Spec> consents, PendingRequests.Spec record)
      throws IOException, InterruptedException {
    Instant deadline = clock.instant().plus(timeout);
    laterSteps.await(record);
    Map<String, PendingRequests.Spec> open = new LinkedHashMap<>();
    for (PendingRequests.Spec consent : consents) {
      String id = announce(consent);
      if (ask(consent, Duration.ZERO).outcome().isUnfinished()) {
        open.put(id, consent);
      }
    }
    announce(record);
    try {
      await(record, deadline);
    } catch (Unsigned e) {
      if (e.outcome().isUnfinished()) {
        for (PendingRequests.Spec consent : open.values()) {
          await(consent, Instant.EPOCH);
        }
      } else {
        withdraw(open);
      }
      throw e;
    } catch (ApiException e) {
      if (e.refused()) {
        withdraw(open);
      }
      throw e;
    }
    obtained.addAll(consents);
    withdraw(open); // The record may carry a consent from an earlier request.
  }

  /**
   * Cancels and forgets the requests that are not signed, so that a repeated command asks again.
   */
  private void withdraw(Map<String, PendingRequests.Spec> byId)
      throws IOException, InterruptedException {
    for (Map.Entry<String, PendingRequests.Spec> one : byId.entrySet()) {
      if (!session.api().cancel(one.getKey()).state().equals(RequestView.SIGNED)) {
        session.requests().forget(one.getValue());
      }
    }
  }

  private String announce(PendingRequests.Spec spec) throws IOException {
    String id = session.requests().of(spec).id().hex();
    session.listener().progress("request " + id + " is for " + spec.name());
    return id;
  }

  private void submit(PendingRequests.Spec spec) throws IOException, InterruptedException {
    var _ =
        session.api().submit(session.requests().of(spec).jws().text(), spec.content().orElse(null));
  }

  /** Like {@link #obtain(List)}, for one request. */
  public Octets obtain(PendingRequests.Spec spec) throws IOException, InterruptedException {
    return obtain(List.of(spec)).get(0);
  }

  private Octets await(PendingRequests.Spec spec, Instant deadline)
      throws IOException, InterruptedException {
    Duration left = Duration.between(clock.instant(), deadline);
    Reply reply = ask(spec, left.isNegative() ? Duration.ZERO : left);
    if (!reply.isDone()) {
      if (!reply.outcome().isUnfinished()) {
        laterSteps.end(reply.outcome());
      }
      throw new Unsigned(reply.outcome(), reply.id(), RequestOutcomes.sentence(reply, spec.name()));
    }
    obtained.add(spec);
    return reply.signature();
  }

  private Reply ask(PendingRequests.Spec spec, Duration wait)
      throws IOException, InterruptedException {
    try {
      return session.operation(spec).ask(wait, session.requestProgress());
    } catch (ClientException e) {
      throw ApiException.of(e);
    }
  }

  /** Forgets the signed requests, once their results are safe. */
  public void forgetObtained() throws IOException {
    for (PendingRequests.Spec spec : obtained) {
      session.requests().forget(spec);
    }
    obtained.clear();
    loseKeys = "";
    signedNote = note;
  }
}
