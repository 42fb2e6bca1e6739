package io.countersign.deploy.byzantine;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.SecureRandom;
import java.security.spec.RSAKeyGenParameterSpec;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.util.Set;

/**
 * The key whose primes a {@link LyingDevice} knows, which its ring must import as {@code main}.
 * Argument: the PKCS#8 file to write.
 */
public final class KnownKey {
  private KnownKey() {}

  public static void main(String[] file) throws IOException, GeneralSecurityException {
    BigInteger n;
    try (Dealing dealing =
        new Dealer(Engines.best(), new SecureRandom())
            .deal(InsecureTestPrimes.second(), new Threshold(2, 2), Set.of(Family.ADD))) {
      n = dealing.record(Family.ADD).modulus();
    }
    BigInteger p = InsecureTestPrimes.factor(InsecureTestPrimes.second());
    BigInteger q = n.divide(p);
    BigInteger belowP = p.subtract(BigInteger.ONE);
    BigInteger belowQ = q.subtract(BigInteger.ONE);
    BigInteger e = RSAKeyGenParameterSpec.F4;
    BigInteger d = e.modInverse(belowP.multiply(belowQ));
    var key =
        new RSAPrivateCrtKeySpec(n, e, d, p, q, d.mod(belowP), d.mod(belowQ), q.modInverse(p));
    Files.write(Path.of(file[0]), KeyFactory.getInstance("RSA").generatePrivate(key).getEncoded());
  }
}
