package io.countersign.admin.internal.minutes;

import io.countersign.client.internal.openpgp.KeySignature;
import io.countersign.client.internal.openpgp.KeyStatement;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.RequestKind;

/**
 * Recognizes the signatures that must stay out of {@link Minutes}, which may be published, because
 * having one gives power: the revocation of a whole OpenPGP key, which up to release 0.8.0 was not
 * sealed, and a JWS, which may be a credential.
 */
final class SecretSignatures {
  /** The name that every release has given the request for a revocation certificate. */
  private static final String REVOCATION = KeySignature.NAME + "make a revocation certificate";

  private SecretSignatures() {}

  static boolean includes(SigningRequest request) {
    FileSubject subject = request.subject();
    return request.hasSeal()
        || RequestKind.of(request) == RequestKind.JWS
        || (subject != null && subject.format().equals("jws"))
        || revokesKey(request);
  }

  /**
   * Goes by the packets that an Ed25519 request carries. The evidence of an RSA key has only their
   * digest, so there the name decides. A false name can withhold the signature's value, but never
   * the request or its approvals.
   */
  private static boolean revokesKey(SigningRequest request) {
    if (KeyType.of(request.algorithm()).signsDigest()) {
      return request.subject() == null && request.name().startsWith(REVOCATION);
    }
    return KeySignature.behind(request)
        .flatMap(hashed -> KeyStatement.of(hashed.toByteArray()))
        .filter(said -> said.act() == KeyStatement.Act.REVOKE)
        .isPresent();
  }
}
