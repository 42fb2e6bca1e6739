package io.countersign.admin.internal.minutes;

import io.countersign.client.internal.openpgp.KeySignature;
import io.countersign.client.internal.openpgp.KeyStatement;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import java.util.Optional;

/**
 * Recognizes the signatures that must stay out of minutes, because having one gives power: the
 * revocation of a whole OpenPGP key, which up to release 0.8.0 was not sealed, and a JWS, which may
 * be a credential.
 */
final class SecretSignatures {
  /** The name that every release has given the request for a revocation certificate. */
  private static final String REVOCATION = KeySignature.NAME + "make a revocation certificate";

  private SecretSignatures() {}

  static boolean includes(SigningRequest request) {
    FileSubject subject = request.subject();
    return request.hasSeal()
        || includes(request.purpose(), request.name())
        || (subject != null && subject.format().equals("jws"))
        || statement(request).filter(said -> said.act() == KeyStatement.Act.REVOKE).isPresent();
  }

  /** Judges by the two fields that the excerpt of a device's log has. */
  static boolean includes(String purpose, String name) {
    return RequestKind.of(purpose) == RequestKind.JWS || name.startsWith(REVOCATION);
  }

  /** Returns what a signature over an OpenPGP key says, if its request carries the packets. */
  private static Optional<KeyStatement> statement(SigningRequest request) {
    return KeySignature.behind(request).flatMap(hashed -> KeyStatement.of(hashed.toByteArray()));
  }
}
