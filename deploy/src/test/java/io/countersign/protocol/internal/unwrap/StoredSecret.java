package io.countersign.protocol.internal.unwrap;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.thresholdrsa.Capsule;
import io.countersign.protocol.thresholdrsa.CapsuleOpening;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.util.List;

/** Lets the compatibility tests open a wrapped secret without a running ring. */
public final class StoredSecret {
  private StoredSecret() {}

  /** Opens it with all shares of an n-of-n sharing, which has one row. */
  public static byte[] open(WrappedSecret secret, PublicRecord sharing, List<KeyShare> shares) {
    CapsuleOpening opening =
        new CapsuleOpening(
            sharing,
            new Capsule(secret.capsule(), secret.proof()),
            UnwrapDocument.label(secret.key(), secret.requester(), secret.what()),
            Engines.best());
    return secret.open(
        opening.root(
            shares.stream().map(share -> opening.parts(share, Octets.EMPTY).get(0)).toList()));
  }
}
