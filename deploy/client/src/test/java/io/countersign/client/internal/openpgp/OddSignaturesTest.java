package io.countersign.client.internal.openpgp;

import static io.countersign.client.FormatException.Kind.BAD_SIGNATURE;
import static io.countersign.client.FormatException.Kind.WRONG_KEY;
import static io.countersign.client.internal.format.FormatTrial.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.Signature;
import java.time.Instant;
import java.util.Optional;
import org.bouncycastle.bcpg.MPInteger;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Signatures whose values are right, and which gpgv 2.2 rejects all the same. */
class OddSignaturesTest {
  private static final TestRing RING = TestRing.shared(2, 3);
  private static final KeyPair PAIR = RING.card(RING.ring().record().agents().get(0).name());
  private static final Instant MADE = Instant.ofEpochSecond(0x60000000);
  private static final OpenPgpKey KEY = new OpenPgpKey(PAIR.getPublic(), MADE);
  private static final String TIME = "050260000000";
  private static final String CRITICAL = "02e400";
  private static final byte[] DOCUMENT = {'x'};

  @TempDir private Path folder;

  @Test
  void aKeyIsNotValidBeforeItsDate() throws Exception {
    byte[] signature = signature(0, DOCUMENT, TIME, "");

    assertThat(verify(certificate(""), signature, MADE).lapsed()).isFalse();
    assertThat(verify(certificate(""), signature, MADE.minusSeconds(1)).sentence())
        .contains("NOT ACCEPTED", "clock");
  }

  @Test
  void aSignatureNeedsASignedDateThatIsNotBeforeItsKey() throws Exception {
    byte[] key = certificate("");
    byte[] older = signature(0, DOCUMENT, "05025fffffff", "");
    byte[] undated = signature(0, DOCUMENT, "", TIME);

    assertFails(BAD_SIGNATURE, "older than", () -> verify(key, older, MADE));
    assertFails(BAD_SIGNATURE, "no signed date", () -> verify(key, undated, MADE));
  }

  @Test
  void anUnsignedCriticalSubpacketSpoilsASignature() throws Exception {
    byte[] key = certificate("");
    byte[] signature = signature(0, DOCUMENT, TIME, CRITICAL);

    assertFails(BAD_SIGNATURE, "critical", () -> verify(key, signature, MADE));
  }

  @Test
  void anUnsignedCriticalSubpacketSpoilsASelfSignature() throws Exception {
    byte[] key = certificate(CRITICAL);
    byte[] signature = signature(0, DOCUMENT, TIME, "");

    assertFails(WRONG_KEY, "self-signature", () -> verify(key, signature, MADE));
  }

  @Test
  void aSpoiledCopyOfARevocationDoesNotKeepOutTheGoodOne() throws Exception {
    OpenPgpCertificate good = revoked("");

    assertThat(revoked(CRITICAL).merge(good).encoded()).isEqualTo(good.encoded());
    assertThat(good.merge(revoked(CRITICAL)).encoded()).isEqualTo(good.encoded());
  }

  private static OpenPgpCertificate revoked(String unhashed) throws Exception {
    return OpenPgpCertificate.readAll(
            Arrays.concatenate(certificate(""), signature(0x20, KEY.hashed(), TIME, unhashed)))
        .get(0);
  }

  private Keyring.Verdict verify(byte[] key, byte[] signature, Instant now) throws IOException {
    return new Keyring(OpenPgpCertificate.readAll(key))
        .verify(
            new OpenPgpFormat(),
            Optional.of(Files.write(folder.resolve("document"), DOCUMENT)),
            Files.write(folder.resolve("signature"), signature),
            now);
  }

  private static byte[] certificate(String unhashed) throws Exception {
    return Arrays.concatenate(
        KEY.packet().getEncoded(),
        hex("b40161"),
        signature(0x13, KeyCertification.over(KEY.hashed(), hex("61")), TIME, unhashed));
  }

  private static byte[] signature(int type, byte[] data, String hashed, String unhashed)
      throws Exception {
    byte[] head = hex("04%02x0108%04x%s".formatted(type, hashed.length() / 2, hashed));
    Signature rsa = Signature.getInstance("SHA256withRSA");
    rsa.initSign(PAIR.getPrivate());
    rsa.update(Arrays.concatenate(data, head, hex("04ff%08x".formatted(head.length))));
    String area = "0910" + OpenPgpKey.fingerprintOf(KEY.hashed()).hex().substring(24) + unhashed;
    byte[] body =
        Arrays.concatenate(
            head,
            hex("%04x%s0000".formatted(area.length() / 2, area)),
            new MPInteger(new BigInteger(1, rsa.sign())).getEncoded());
    return new KeyPacket(PacketTags.SIGNATURE, Octets.of(body)).encoded();
  }

  private static byte[] hex(String text) {
    return Octets.ofHex(text).toByteArray();
  }
}
