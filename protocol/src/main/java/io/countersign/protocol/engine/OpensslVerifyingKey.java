package io.countersign.protocol.engine;

import io.countersign.protocol.thresholdrsa.Digests;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.util.Arrays;

/**
 * Verifies ECDSA signatures with libcrypto. The native key is freed when this object is
 * garbage-collected.
 */
final class OpensslVerifyingKey implements VerifyingKey {
  private static final Cleaner CLEANER = Cleaner.create();

  private final long key;

  OpensslVerifyingKey(byte[] point) {
    long made =
        Libcrypto.checked(
            LibcryptoCurves.EC_KEY_new_by_curve_name(LibcryptoCurves.NID_P256),
            "EC_KEY_new_by_curve_name");
    CLEANER.register(this, () -> LibcryptoCurves.EC_KEY_free(made));
    key = made;
    Libcrypto.check(LibcryptoCurves.EC_KEY_oct2key(made, point, point.length, 0), "EC_KEY_oct2key");
  }

  @Override
  public boolean verify(byte[] message, byte[] signature) {
    byte[] digest = Digests.sha256(message);
    byte[] second = Arrays.copyOfRange(signature, P256.SCALAR_BYTES, P256.SIGNATURE_BYTES);
    long parsed = Libcrypto.checked(LibcryptoCurves.ECDSA_SIG_new(), "ECDSA_SIG_new");
    try {
      // The signature object now owns both numbers. ECDSA_do_verify checks that they are in 1..q-1,
      // and returns -1 for input that it cannot parse, which also counts as invalid.
      Libcrypto.check(
          LibcryptoCurves.ECDSA_SIG_set0(
              parsed,
              LibcryptoNumbers.BN_bin2bn(signature, P256.SCALAR_BYTES, 0),
              LibcryptoNumbers.BN_bin2bn(second, P256.SCALAR_BYTES, 0)),
          "ECDSA_SIG_set0");
      boolean right = LibcryptoCurves.ECDSA_do_verify(digest, digest.length, parsed, key) == 1;
      if (!right) {
        LibcryptoNumbers.ERR_clear_error();
      }
      return right;
    } finally {
      LibcryptoCurves.ECDSA_SIG_free(parsed);
      Reference.reachabilityFence(this);
    }
  }
}
