package io.countersign.agent.internal.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.agent.internal.factor.RandomTokens;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.engine.KeyWrap;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;

/**
 * Removes the outer wrapping of a new bundle (W2). The phrase has 100 random bits, so it needs no
 * slow hash.
 */
final class ConsentPhrase {
  private static final Pattern FORM = Pattern.compile("[0-9A-HJKMNP-TV-Z]{20}");
  private static final String CHECK = "console:consent";

  private ConsentPhrase() {}

  /**
   * Returns the bundle, which is still wrapped under the pass phrase.
   *
   * @throws EvidenceException if the phrase is wrong
   */
  static String open(Account account, String typed) {
    String phrase =
        typed
            .replaceAll("[\\s\\p{Z}\\p{Pd}\\p{Cf}]", "")
            .toUpperCase(Locale.ROOT)
            .replace('O', '0')
            .replaceAll("[IL]", "1");
    if (!FORM.matcher(phrase).matches()) {
      throw new EvidenceException(
          CHECK,
          "a consent phrase has five groups of four letters and digits: ask %s to repeat it"
              .formatted(account.name()));
    }
    byte[] salt = Octets.of(account.key().enrolment().getBytes(UTF_8)).sha256().toByteArray();
    HKDFBytesGenerator hkdf = new HKDFBytesGenerator(new SHA256Digest());
    hkdf.init(
        new HKDFParameters(
            phrase.getBytes(UTF_8), salt, "countersign/console/consent".getBytes(UTF_8)));
    byte[] bytes = new byte[DerivedKey.OCTETS];
    hkdf.generateBytes(bytes, 0, bytes.length);
    try (DerivedKey key = DerivedKey.of(bytes)) {
      return KeyWrap.open(key, Octets.EMPTY, Octets.of(RandomTokens.decode(account.key().bundle())))
          .map(bundle -> new String(bundle, UTF_8))
          .orElseThrow(() ->
              new EvidenceException(
                  CHECK,
                  ("that is not the consent phrase of %s: ask them to repeat it. If it is what their page showed, someone else"
                          + " has enrolled under the name: erase it and invite them again")
                      .formatted(account.name())));
    } finally {
      Arrays.fill(bytes, (byte) 0);
    }
  }
}
