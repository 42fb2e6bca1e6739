package io.countersign.admin.internal.incidents.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.incidents.lookup.Origin.Verdict;
import io.countersign.client.ClientException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.LocalSigner;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.coordinator.internal.history.HistoryPage;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.testing.Ed25519Ring;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The answers to "did we sign this?", with honest and dishonest coordinators. */
@SuppressWarnings("TimeInStaticInitializer") // The test rings are made at the real time.
class SignatureLookupTest {
  private static final TestRing RING = TestRing.shared(2, 3, 2, 2);
  private static final Instant AT = Instant.now();
  private static final byte[] DOCUMENT = "A bill of lading.".getBytes(StandardCharsets.UTF_8);
  private static final SignatureAlgorithm PKCS1 = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final SignatureAlgorithm PSS = SignatureAlgorithm.RSASSA_PSS_SHA256;

  @TempDir private Path folder;
  private final List<HistoryEntry> history = new ArrayList<>();
  private final Map<String, byte[]> evidence = new HashMap<>();
  private final Map<String, List<String>> logged = new HashMap<>();
  private final List<String> gaps = new ArrayList<>();
  private SignedRequests requests =
      new SignedRequests(
          RING.ring(),
          (query, limit, after) -> new HistoryPage(history, ""),
          this::evidenceOf,
          line -> {});

  private byte[] evidenceOf(String id) {
    return Optional.ofNullable(evidence.get(id))
        .orElseThrow(
            () -> ApiException.of(new ClientException("not-found", 404, "its archive is gone")));
  }

  /** Signs the document, and lists the request as release 0.5.0 does. */
  private Octets sign(SignatureAlgorithm algorithm) {
    SignedRequest signed = RING.request(DOCUMENT, algorithm, "parallel", AT);
    String id = signed.id().hex();
    list(id, algorithm, signed.request().digest(), "");
    evidence.put(id, TestEvidence.of(RING, signed, AT).octets());
    logged.put(id, List.of("logged " + id));
    return TestEvidence.signature(RING, signed);
  }

  private void list(String id, SignatureAlgorithm algorithm, String digest, String moreFields) {
    String entry =
        """
        {"id":"%s","state":"signed","accepted":1,"ended":2,"key":"main","purpose":"document",
         "algorithm":"%s","requester":"operator","name":"bill","size":17,"digest":"%s","note":"",
         "job":{},"under":"","approvals":[],"refusals":[],"reason":""%s}
        """
            .formatted(id, algorithm.label(), digest, moreFields);
    history.add(
        Json.readIgnoringUnknown(
            "entry", entry.getBytes(StandardCharsets.UTF_8), HistoryEntry.class));
  }

  @Test
  void aKeyThatTheCardMayNotSeeIsStillNamed() throws Exception {
    Octets signature = sign(PKCS1);
    logged.clear();
    gaps.add("a card cannot ask the devices");
    requests =
        new SignedRequests(
            RING.ring(),
            (_, _, _) -> {
              throw ApiException.of(new ClientException("bad-request", 400, "not for this card"));
            },
            this::evidenceOf,
            _ -> {});

    assertThat(ask(signature).verdict()).isEqualTo(Verdict.UNKNOWN);
  }

  private Origin ask(Octets signature, byte... document) throws Exception {
    SuspectFile file =
        SuspectFile.read(
            Files.write(folder.resolve("sig"), signature.toByteArray()),
            Optional.of(Files.write(folder.resolve("bill"), document))
                .filter(any -> document.length > 0));
    List<Origin> all =
        new SignatureLookup(
                requests,
                (key, digest) -> {
                  assertThat(digest).isEqualTo(Octets.of(DOCUMENT).sha256().hex());
                  return new DeviceAccount(logged, gaps);
                })
            .run(file);
    assertThat(all).hasSize(1);
    return all.get(0);
  }

  @Test
  void aBareSignatureFindsItsOwnRequestAmongThoseForTheSameBytes() throws Exception {
    List<Octets> signatures = List.of(sign(PKCS1), sign(PSS), sign(PSS));
    for (int i = 0; i < signatures.size(); i++) {
      Origin origin = ask(signatures.get(i));
      assertThat(origin.verdict()).isEqualTo(Verdict.SIGNED);
      assertThat(origin.requests())
          .extracting(Origin.Request::entry)
          .containsExactly(history.get(i));
      assertThat(String.join("\n", origin.lines(Path.of("sig"))))
          .contains("approved there by agent-1-1", "add --document");
    }
  }

  @Test
  void onlyCompleteLogsShowThatTheKeyExistsElsewhere() throws Exception {
    Octets signature = sign(PKCS1);
    Octets pss = sign(PSS);
    history.clear();
    assertThat(ask(signature).verdict()).isEqualTo(Verdict.OMITTED);
    logged.clear();
    assertThat(ask(signature).verdict()).isEqualTo(Verdict.OUTSIDE);
    assertThat(ask(pss).verdict()).isEqualTo(Verdict.UNKNOWN);
    assertThat(ask(pss, DOCUMENT).verdict()).isEqualTo(Verdict.OUTSIDE);
    gaps.add("two devices are down");
    assertThat(ask(signature).verdict()).isEqualTo(Verdict.UNKNOWN);
    assertThat(ask(signature).notes()).containsAll(gaps);
  }

  @Test
  void anEntryWithoutEvidenceDoesNotOutweighTheLogs() throws Exception {
    Octets signature = sign(PKCS1);
    evidence.replaceAll((id, file) ->
        TestEvidence.of(RING, RING.request(DOCUMENT, PKCS1, "parallel", AT), AT).octets());
    assertThat(ask(signature).notes()).anyMatch(note -> note.contains("NOT VALID"));
    evidence.clear();
    assertThat(ask(signature).verdict()).isEqualTo(Verdict.UNPROVEN);
    logged.clear();
    assertThat(ask(signature).verdict()).isEqualTo(Verdict.OUTSIDE);
  }

  @Test
  void anotherSignatureOfTheSameBytesIsNotAYes() throws Exception {
    var _ = sign(PSS);
    Octets other = TestEvidence.signature(RING, RING.request(DOCUMENT, PSS, "parallel", AT));
    assertThat(ask(other, DOCUMENT).verdict()).isEqualTo(Verdict.UNKNOWN);
  }

  @Test
  void aFormThatCannotBeCheckedIsNeitherChangedNorUnsigned() throws Exception {
    String es256 =
        "eyJhbGciOiJFUzI1NiJ9.YQo."
            + Base64.getUrlEncoder().withoutPadding().encodeToString(sign(PKCS1).toByteArray());
    Origin origin = ask(Octets.of(es256.getBytes(StandardCharsets.UTF_8)));
    assertThat(origin.verdict()).isEqualTo(Verdict.UNKNOWN);
    assertThat(origin.notes()).anyMatch(note -> note.contains("ES256"));
    Map.of(
            "-----BEGIN PGP MESSAGE-----\n",
            "unsupported form",
            "eyJhbGciOiJub25lIn0.YQo.",
            "holds no signature",
            "-----BEGIN PGP SIGNED MESSAGE-----\n\na\n-----BEGIN PGP SIGNATURE-----\n\nAAAA\n-----END PGP SIGNATURE-----\n",
            "damaged")
        .forEach((text, answer) ->
            assertThatThrownBy(() -> ask(Octets.of(text.getBytes(StandardCharsets.UTF_8))))
                .hasMessageContaining(answer));
  }

  @Test
  void otherContentAndOtherKeysAreToldApart() throws Exception {
    Octets signature = sign(PKCS1);
    assertThat(ask(signature, DOCUMENT).verdict()).isEqualTo(Verdict.SIGNED);
    assertThat(ask(signature, (byte) 1).verdict()).isEqualTo(Verdict.CHANGED);
    assertThat(
            ask(LocalSigner.MAIN.sign(ToBeSigned.of("bill", "document", PKCS1, DOCUMENT)), DOCUMENT)
                .verdict())
        .isEqualTo(Verdict.FOREIGN);
  }

  @Test
  void aCardDownloadsTheEvidenceOnlyForTheRightDocument() throws Exception {
    Octets signature = sign(PKCS1);
    String id = history.get(0).id();
    CardDownload download = CardDownload.of(requests, id.substring(0, 8));
    SignatureOutput target =
        SignatureOutput.of(folder.resolve("a.sig").toString(), true, false, List.of());
    Path document = Files.writeString(folder.resolve("bill"), "other");
    assertThatThrownBy(
            () -> download.write(Optional.of(document.toString()), target, Optional.empty()))
        .hasMessageContaining("another document");
    download.write(
        Optional.of(Files.write(document, DOCUMENT).toString()), target, Optional.empty());
    assertThat(folder.resolve("a.sig")).hasBinaryContent(signature.toByteArray());
    assertThat(folder.resolve("a.evidence")).hasBinaryContent(evidenceOf(id));
  }

  @Test
  void anEd25519SignatureIsFoundByItsDocumentOrElseByItsHash() throws Exception {
    Ed25519Ring ring = new Ed25519Ring(RING);
    requests =
        new SignedRequests(
            Ed25519Ring.open(ring.first(6)),
            requests.history(),
            requests.evidence(),
            requests.listener());
    Octets signature = Octets.of(ring.admin().sign(DOCUMENT));
    String digest = DocumentDigests.hash("SHA-512", DOCUMENT).hex();
    list("ab".repeat(32), SignatureAlgorithm.ED25519, digest, "");
    assertThat(ask(signature).verdict()).isEqualTo(Verdict.UNKNOWN);
    assertThat(ask(signature, DOCUMENT).requests()).hasSize(1);

    history.clear();
    list(
        "ab".repeat(32),
        SignatureAlgorithm.ED25519,
        digest,
        ",\"signatureSha256\":\"" + signature.sha256().hex() + "\"");
    assertThat(ask(signature).verdict()).isEqualTo(Verdict.UNPROVEN);
    assertThat(ask(signature, (byte) 1).verdict()).isEqualTo(Verdict.CHANGED);
  }
}
