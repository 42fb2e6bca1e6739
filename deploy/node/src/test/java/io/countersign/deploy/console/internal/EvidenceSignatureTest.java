package io.countersign.deploy.console.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.FileFormat;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EvidenceSignatureTest {
  @ParameterizedTest
  @CsvSource({
    "RSA, openpgp, true, .asc",
    "RSA, openpgp, false, .asc",
    "RSA, sigstore, false, .sigstore.json",
    "Ed25519, sshsig, true, .sig",
    "Ed25519, sshsig, false, .raw.sig",
    "Ed25519, openpgp, true, .raw.sig"
  })
  void isAFileThatVerifiesOrElseTheRawValue(
      String type, String format, boolean subject, String extension, @TempDir Path folder)
      throws Exception {
    boolean rsa = type.equals("RSA");
    SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
    random.setSeed(1);
    KeyPairGenerator generator = KeyPairGenerator.getInstance(type);
    generator.initialize(rsa ? 2048 : 255, random);
    KeyPair pair = generator.generateKeyPair();
    SigningKey key = new SigningKey("main", pair.getPublic(), List.of("document"), Instant.EPOCH);
    SignatureAlgorithm algorithm =
        key.type().inPlaceOf(SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256);
    Map<String, String> options = format.equals("sshsig") ? Map.of("namespace", "git") : Map.of();
    Path file = Files.writeString(folder.resolve("app"), "text");
    ToBeSigned signed =
        new FormatSigning(
                new FileFormat(format, algorithm, List.of(), options),
                key,
                file,
                Instant.parse("2020-01-02T03:04:05Z"))
            .prepare()
            .toBeSigned();
    Signature signer = Signature.getInstance(rsa ? "SHA256withRSA" : type);
    signer.initSign(pair.getPrivate());
    signer.update(signed.content().orElseThrow().toByteArray());
    Octets value = Octets.of(signer.sign());
    SigningRequest request =
        new SigningRequest(
            1,
            "main",
            "document",
            algorithm.label(),
            "any",
            signed.digest().hex(),
            signed.size(),
            signed.name(),
            "content",
            "ci",
            1,
            2,
            "00".repeat(16));

    EvidenceSignature released =
        EvidenceSignature.of(
            subject ? request.withSubject(signed.subject().orElseThrow()) : request, key, value);

    assertThat(released.extension()).isEqualTo(extension);
    if (released.whole()) {
      Path saved = Files.write(folder.resolve("signature"), released.content().toByteArray());
      assertThat(
              FileSignatures.format(format)
                  .orElseThrow()
                  .verify(Optional.of(file), saved, pair.getPublic(), options))
          .startsWith("good");
    } else {
      assertThat(released.content()).isEqualTo(value);
    }
  }
}
