package io.countersign.service.internal.ops;

import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.RingAccess;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.internal.policy.RequestAdvice;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.util.Optional;

/** The service as a requester of the ring. Calls throw {@link ClientException}. */
interface Requester {
  /** A signed request, and its end in seconds since 1970. */
  record Request(String id, String jws, long notAfter) {}

  String name();

  Optional<RSAPublicKey> publicKey(String key);

  /** Signs a request without sending it. */
  Request create(String key, ToBeSigned toBeSigned);

  /** Submits a request, which may be known already. The answer's signature is unverified. */
  Answer submit(Request request, Optional<Octets> content, Duration timeout)
      throws InterruptedException;

  Answer await(String id, Duration timeout) throws InterruptedException;

  /** Uses the client library. */
  record OfRing(RingAccess access) implements Requester {
    @Override
    public String name() {
      return access.requester();
    }

    @Override
    public Optional<RSAPublicKey> publicKey(String key) {
      return access
          .ring()
          .key(key)
          .filter(found -> !found.deleted() && found.family(Family.FROST).isEmpty())
          .map(Ring.KeySet::publicKey);
    }

    @Override
    public Request create(String key, ToBeSigned toBeSigned) {
      String purpose = RequestAdvice.purposeFor(access.keySet(key).record(), toBeSigned.content());
      SignedRequest signed =
          access.request(key, toBeSigned.withPurpose(purpose), SigningOptions.DEFAULT);
      return new Request(signed.id().hex(), signed.jws().text(), signed.request().notAfter());
    }

    @Override
    public Answer submit(Request request, Optional<Octets> content, Duration timeout)
        throws InterruptedException {
      SignedRequest signed = SignedRequest.verified(request.jws(), access.ring());
      return access.submitter().run(signed, content, Optional.empty(), timeout, seen -> {});
    }

    @Override
    public Answer await(String id, Duration timeout) throws InterruptedException {
      return access.submitter().await(id, timeout);
    }
  }
}
