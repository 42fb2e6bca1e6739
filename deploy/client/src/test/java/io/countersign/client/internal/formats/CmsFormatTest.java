package io.countersign.client.internal.formats;

import static io.countersign.client.FormatException.Kind.BAD_SIGNATURE;
import static io.countersign.client.FormatException.Kind.CHANGED;
import static io.countersign.client.FormatException.Kind.INPUT;
import static io.countersign.client.FormatException.Kind.WRONG_KEY;
import static io.countersign.client.internal.formats.Signings.KEY;
import static io.countersign.client.internal.formats.Signings.NOW;
import static io.countersign.client.internal.formats.Signings.OTHER;
import static io.countersign.client.internal.formats.Signings.approversFinding;
import static io.countersign.client.internal.formats.Signings.certified;
import static io.countersign.client.internal.formats.Signings.prepare;
import static io.countersign.client.internal.formats.Signings.rejects;
import static io.countersign.client.internal.formats.Signings.sign;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.FileFormat;
import io.countersign.client.internal.Prepared;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.cms.CMSException;
import org.bouncycastle.cms.CMSSignedData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CmsFormatTest {
  private static final FileFormat CMS = certified("cms", KEY);

  @TempDir private Path folder;

  private Path file(String name) throws IOException {
    return Files.writeString(folder.resolve(name), name);
  }

  @Test
  void aSignatureHoldsOnlyForItsDocumentAndKey() throws IOException {
    Path document = file("a");
    for (SignatureAlgorithm algorithm :
        List.of(
            SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA384, SignatureAlgorithm.RSASSA_PSS_SHA256)) {
      Path signature = sign(CMS.withAlgorithm(algorithm), KEY, document);

      assertThat(
              FormatVerifier.of(signature)
                  .orElseThrow()
                  .verify(Optional.of(document), KEY.key().publicKey(), Map.of()))
          .contains(algorithm.label());
      rejects(
          BAD_SIGNATURE, "changed", () -> CMS.verify(file("b"), signature, KEY.key().publicKey()));
      rejects(
          WRONG_KEY, "another key", () -> CMS.verify(document, signature, OTHER.key().publicKey()));
    }
  }

  @Test
  void withoutAttributesTheKeySignsTheDocumentItself() throws IOException, CMSException {
    FileFormat bare = CMS.withOption("no-attributes", "true");
    Path document = file("a");
    Path signature = sign(bare, KEY, document);
    CMSSignedData data = new CMSSignedData(Files.readAllBytes(signature));

    assertThat(data.getSignerInfos().iterator().next().getSignedAttributes()).isNull();
    assertThat(data.getCertificates().getMatches(null)).isEmpty();
    assertThat(document).hasBinaryContent(prepare(bare, document).content());
    rejects(
        BAD_SIGNATURE, "changed", () -> CMS.verify(file("b"), signature, KEY.key().publicKey()));
    rejects(
        INPUT,
        "PSS",
        () -> prepare(bare.withAlgorithm(SignatureAlgorithm.RSASSA_PSS_SHA256), document));
  }

  @Test
  void pemVerifiesAsAnEditorSavesItButNotWhenCut() throws IOException {
    Path document = file("a");
    Path signature = sign(CMS.withOption("pem", "true"), KEY, document);
    String pem = Files.readString(signature);

    Files.writeString(signature, "\n" + pem.replace("\n", " \r\n"), UTF_16);
    CMS.verify(document, signature, KEY.key().publicKey());
    Files.writeString(signature, pem.substring(0, pem.length() / 2));
    rejects(BAD_SIGNATURE, "damaged", () -> CMS.verify(document, signature, KEY.key().publicKey()));
  }

  @Test
  void unfitCertificatesAndOptionsAreRefusedBeforeTheRequest() throws IOException {
    Path document = file("a");
    Instant late = NOW.plus(Signings.LIFETIME).plusSeconds(1);

    rejects(INPUT, "--certificate", () -> prepare(FileFormat.named("cms"), document));
    rejects(INPUT, "not for the key", () -> prepare(certified("cms", OTHER), document));
    rejects(INPUT, "not now", () -> new FormatSigning(CMS, KEY.key(), document, late).prepare());
    rejects(INPUT, "takes no --typ", () -> prepare(CMS.withOption("typ", "JWT"), document));
    rejects(INPUT, "http://", () -> prepare(CMS.withOption("timestamp-url", "tsa"), document));
    rejects(INPUT, "cms, jws, jar", () -> prepare(FileFormat.named("xml"), document));
  }

  @Test
  void anApproverRecognisesTheDocumentAndAttachingNoticesAChange() throws IOException {
    Path document = file("a");
    Prepared prepared = prepare(CMS, document);

    assertThat(approversFinding(prepared, true, document)).contains("cms");
    assertThat(approversFinding(prepared, true, file("b"))).isEmpty();
    FormatSigning other = new FormatSigning(CMS, KEY.key(), file("b"), NOW);
    rejects(
        CHANGED,
        "nothing is written",
        () -> other.attach(prepared, KEY.sign(prepared.toBeSigned()), folder.resolve("out")));
  }
}
