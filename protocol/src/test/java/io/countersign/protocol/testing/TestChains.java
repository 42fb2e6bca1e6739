package io.countersign.protocol.testing;

import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.internal.chain.ChainApproval;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.security.PublicKey;
import java.util.List;
import java.util.Optional;

/** Approves chains with the key main of a {@link TestRing}. */
public final class TestChains {
  private TestChains() {}

  public static KeyChain approved(TestRing made, long issued, List<Octets> certificates) {
    PublicKey key = made.ring().key(TestRing.MAIN).orElseThrow().verificationKey();
    Jws.Unsigned input = ChainApproval.of(issued, certificates).unsigned(key);
    Octets signature =
        TestPurposes.sign(
            made.dealing(TestRing.MAIN), SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, input);
    return new KeyChain(certificates, Optional.of(input.with(signature.toByteArray()).text()));
  }
}
