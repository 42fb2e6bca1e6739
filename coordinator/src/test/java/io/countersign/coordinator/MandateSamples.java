package io.countersign.coordinator;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.MandateEnd;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Batches, grants and their uses, signed by a test ring's requester. They last an hour. */
public record MandateSamples(TestRing ring, Instant now) {
  private static final SignatureAlgorithm ALGORITHM = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;

  /** Returns the document with this number. */
  public static Octets document(int number) {
    return Octets.of(("Document " + number).getBytes(StandardCharsets.UTF_8));
  }

  /** Returns a batch of the documents from number 0. */
  public Mandate batch(int size) {
    List<Batch.Entry> entries =
        IntStream.range(0, size)
            .mapToObj(MandateSamples::document)
            .map(bytes ->
                new Batch.Entry(
                    "document",
                    Purposes.DOCUMENT,
                    ALGORITHM.label(),
                    bytes.length(),
                    bytes.sha256().hex(),
                    Octets.EMPTY,
                    null))
            .toList();
    return mandate(Batch.PURPOSE, Batch.of(entries));
  }

  public Mandate grant(int count) {
    long start = now.getEpochSecond();
    return mandate(
        Grant.PURPOSE,
        new Grant(
            Grant.VERSION,
            TestRing.MAIN,
            TestRing.REQUESTER,
            List.of(Purposes.DOCUMENT),
            start,
            start + 3600,
            count));
  }

  private Mandate mandate(String purpose, Mandate.Terms terms) {
    return Mandate.of(request(purpose, terms.encode(), "0".repeat(32)), terms.encode());
  }

  /** Returns a request for a document under a mandate. Each {@code unique} gives another id. */
  public SignedRequest use(Mandate mandate, int document, long unique) {
    return request(
        Purposes.DOCUMENT, document(document), Mandate.nonce(mandate.parent().id(), unique));
  }

  /** Returns the order for a slice of a batch that encloses these documents. */
  public SignedRequest order(Mandate batch, int first, int... documents) {
    return request(
        RequestKind.SLICE.purpose(),
        Slice.name(batch.parent().id(), first, documents.length),
        content(documents),
        Mandate.nonce(batch.parent().id(), -1L >>> (Long.SIZE - documents.length)));
  }

  /** Returns that order's content. */
  public static Octets content(int... documents) {
    Octets prefix = Octets.of(Slice.PREFIX.getBytes(StandardCharsets.UTF_8));
    return Octets.join(
        Stream.concat(Stream.of(prefix), IntStream.of(documents).mapToObj(MandateSamples::document))
            .toList());
  }

  /** Returns the requester's statement that a mandate ends. */
  public String end(Mandate mandate) {
    IdentitySigner signer = ring.identity(TestRing.REQUESTER);
    return MandateEnd.sign(mandate.parent(), signer.publicKey().serial(), signer::sign);
  }

  /** Returns the body of a submission to the API, with further fields. */
  public static String body(SignedRequest request, Octets content, Map<String, Object> fields) {
    Map<String, Object> body = new HashMap<>(fields);
    body.put("request", request.jws().text());
    body.put("content", Base64.getEncoder().encodeToString(content.toByteArray()));
    return new String(Json.write(body), StandardCharsets.UTF_8);
  }

  private SignedRequest request(String purpose, Octets content, String nonce) {
    return request(purpose, purpose, content, nonce);
  }

  private SignedRequest request(String purpose, String name, Octets content, String nonce) {
    long start = now.getEpochSecond();
    IdentitySigner signer = ring.identity(TestRing.REQUESTER);
    return SignedRequest.sign(
        new SigningRequest(
            SigningRequest.VERSION,
            TestRing.MAIN,
            purpose,
            ALGORITHM.label(),
            "parallel",
            content.sha256().hex(),
            content.length(),
            name,
            SigningRequest.FORM_CONTENT,
            TestRing.REQUESTER,
            start,
            start + 3600,
            nonce),
        signer.publicKey().serial(),
        signer::sign);
  }
}
