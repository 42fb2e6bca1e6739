package io.countersign.deploy.simulate.internal.life;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;

/** One request of a {@link Life}, with its document. */
record Errand(SignedRequest signed, Octets content) {
  static final SignatureAlgorithm ALGORITHM = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;

  Octets id() {
    return signed.id();
  }

  String key() {
    return signed.request().key();
  }

  String name() {
    return signed.request().name();
  }
}
