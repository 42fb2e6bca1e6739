package io.countersign.client.internal.openpgp;

import static io.countersign.client.FormatException.Kind.BAD_SIGNATURE;
import static io.countersign.client.FormatException.Kind.INPUT;
import static io.countersign.client.FormatException.Kind.WRONG_KEY;
import static io.countersign.client.internal.format.FormatTrial.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.FormatException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * GnuPG made the samples in 2020: a P-256 key that expires in 2040, whose RSA subkey first expired
 * in 2021. In moved.asc, that subkey's numbers are a primary key of a later date.
 */
class KeyringIT {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final String TEXT = "Version: 2\n";

  @TempDir private Path folder;

  private static byte[] samples(String... names) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (String name : names) {
      try (InputStream in = KeyringIT.class.getResourceAsStream("keyring/" + name + ".asc")) {
        in.transferTo(all);
      }
    }
    return all.toByteArray();
  }

  private static OpenPgpCertificate read(byte[] file) {
    return OpenPgpCertificate.readAll(file).get(0);
  }

  private Keyring.Verdict verify(byte[] keys, String text, Instant now) throws IOException {
    return new Keyring(OpenPgpCertificate.readAll(keys))
        .verify(
            new OpenPgpFormat(),
            Optional.of(Files.writeString(folder.resolve("notes"), text)),
            Files.write(folder.resolve("signature"), samples("subkey.sig")),
            now);
  }

  private Keyring.Verdict verify(String... keys) throws IOException {
    return verify(samples(keys), TEXT, NOW);
  }

  private static void assertLapsed(Keyring.Verdict verdict, String why) {
    assertThat(verdict.lapsed()).isTrue();
    assertThat(verdict.sentence()).contains(why);
  }

  @Test
  void eachKeyOfAKeyboxIsRead() throws IOException {
    ByteBuffer box =
        ByteBuffer.allocate(8192).putInt(32).putInt(0x01010002).putInt(0x4b425866).position(32);
    // Type 0 is a deleted record.
    for (var record :
        List.of(Map.entry("moved", 2), Map.entry("revoked", 0), Map.entry("extended", 2))) {
      byte[] key = read(samples(record.getKey())).encoded();
      box.putInt(16 + key.length)
          .putInt(record.getValue() << 24)
          .putInt(16)
          .putInt(key.length)
          .put(key);
    }
    byte[] whole = Arrays.copyOf(box.array(), box.position());
    assertThat(verify(whole, TEXT, NOW).sentence()).startsWith("good");
    assertFails(INPUT, "cut", () -> read(Arrays.copyOf(whole, whole.length - 1)));
  }

  @Test
  void theNamedIssuerSelectsTheKey() throws IOException {
    assertThat(verify("moved", "extended").sentence())
        .startsWith("good")
        .contains("subkey", "old@");
    assertFails(WRONG_KEY, "another fingerprint", () -> verify("moved"));
    assertFails(WRONG_KEY, "signing flag", () -> verify("no-signing"));
    assertFails(BAD_SIGNATURE, "changed", () -> verify(samples("first"), "other", NOW));
  }

  @Test
  void aSubkeyLapsesByItselfOrWithItsPrimaryKey() throws IOException {
    assertLapsed(verify("first"), "expired at 2021-01-01");
    assertLapsed(verify("revoked"), "(compromised: stolen)");
    assertLapsed(verify("revocation", "extended", "moved"), "was revoked");
    assertLapsed(
        verify(samples("extended"), TEXT, Instant.parse("2040-01-01T00:00:00Z")),
        "expired at 2040");
  }

  @Test
  void aCompromiseOutranksALaterReason() throws IOException {
    assertThat(read(samples("twice-revoked")).primary().lapse(NOW))
        .contains("was revoked at 2020-02-01T00:00:00Z (compromised)");
  }

  @Test
  void anOlderCopyUndoesNothing() throws IOException {
    assertThat(verify("extended", "first").lapsed()).isFalse();
    assertLapsed(verify("extended", "revoked", "extended"), "was revoked");
  }

  @Test
  void joiningFilesLosesNoRevocation() throws IOException {
    String key = new String(samples("extended"), StandardCharsets.UTF_8).strip();
    String revocation = new String(samples("revocation"), StandardCharsets.UTF_8);
    for (String joint : List.of("", "\r\n\ufeff", "\n  ")) {
      for (var charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16)) {
        assertLapsed(verify((key + joint + revocation).getBytes(charset), TEXT, NOW), "revoked");
      }
    }
    byte[] disabled = (key + "\n:" + revocation).getBytes(StandardCharsets.UTF_8);
    assertThat(read(disabled).primary().revocation()).isEmpty();
    byte[] mixed = Arrays.concatenate(samples("extended"), read(samples("revoked")).encoded());
    assertFails(FormatException.Kind.INPUT, "damaged", () -> read(mixed));
  }

  @Test
  void aBindingThatGpgWouldNotFindDoesNotCount() throws IOException {
    byte[] key = read(samples("extended")).encoded();
    key[882] ^= 1; // In the issuer's key ID.

    assertThat(read(key).keys()).hasSize(1);
  }

  @Test
  void oneValidKeySufficesAndTheOthersAreNamed() throws IOException {
    Keyring.Verdict verdict =
        new Keyring(List.of(read(samples("first"))))
            .verify(
                new ClearSignedFormat(),
                Optional.empty(),
                Files.write(folder.resolve("both"), samples("both")),
                NOW);

    assertThat(verdict.lapsed()).isFalse();
    assertThat(verdict.sentence()).contains("ECDSA", "not counted", "expired");
  }

  @Test
  void aSubkeyNeedsItsBindingAndItsBackSignature() throws IOException {
    OpenPgpCertificate whole = read(samples("extended"));
    byte[] unbound = whole.encoded();
    unbound[unbound.length - 1] ^= 1;
    byte[] unagreed = whole.encoded();
    unagreed[unagreed.length - 200] ^= 1; // In the RSA value, which the binding does not cover.

    assertThat(read(unbound).keys()).hasSize(1);
    assertFails(WRONG_KEY, "back-signature", () -> verify(unagreed, TEXT, NOW));
    assertThat(read(unagreed).merge(whole).encoded()).isEqualTo(whole.encoded());
    assertThat(whole.merge(read(unagreed)).encoded()).isEqualTo(whole.encoded());
  }

  @Test
  void noDamageRevivesAnExpiredKey() throws IOException {
    byte[] whole = read(samples("first")).encoded();
    for (int at = 0; at < whole.length; at += 3) {
      byte[] damaged = whole.clone();
      damaged[at] ^= (byte) (1 << at % 8);
      try {
        assertLapsed(verify(damaged, TEXT, NOW), "expired");
      } catch (FormatException refused) {
        assertThat(refused.kind()).isNotEqualTo(BAD_SIGNATURE);
      }
    }
  }
}
