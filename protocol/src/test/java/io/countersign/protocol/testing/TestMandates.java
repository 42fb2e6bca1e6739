package io.countersign.protocol.testing;

import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.request.Batch;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.policy.ReleasePart;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Batches and grants of a {@link TestRing}, valid for an hour, and requests under them. A
 * document's content is its name.
 */
public record TestMandates(TestRing made, Instant now) {
  private static final String ALG = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256.label();

  public static Octets content(String name) {
    return Octets.of(name.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns an entry that gives its document by digest. */
  public static Batch.Entry entry(String name) {
    Octets content = content(name);
    return new Batch.Entry(
        name, "document", ALG, content.length(), content.sha256().hex(), Octets.EMPTY, null);
  }

  /** Returns an entry that holds its document. */
  public static Batch.Entry enclosing(String name, Octets content) {
    return new Batch.Entry(
        name, "document", ALG, content.length(), content.sha256().hex(), content, null);
  }

  public static Use slot(Mandate mandate, int slot) {
    return new Use(mandate.parent().jws().text(), mandate.content(), slot);
  }

  public Mandate batch(String... names) {
    return of(Batch.PURPOSE, Batch.of(Arrays.stream(names).map(TestMandates::entry).toList()));
  }

  public Mandate batch(Batch.Entry first, Batch.Entry... more) {
    return of(Batch.PURPOSE, Batch.of(Stream.concat(Stream.of(first), Stream.of(more)).toList()));
  }

  /** Returns a batch that is named as the second part of a release. */
  public Mandate inRelease(Batch.Entry... entries) {
    return partOf(ReleasePart.Kind.RELEASE, entries);
  }

  /** Returns a batch that is named as the second part of a release or an agenda. */
  public Mandate partOf(ReleasePart.Kind kind, Batch.Entry... entries) {
    Octets list = Batch.of(List.of(entries)).encode();
    String name = new ReleasePart(kind, "ab".repeat(16), 2, 2, "").name();
    Draft draft = new Draft(name, list, now.getEpochSecond() + 3600, "0".repeat(32));
    draft.purpose = Batch.PURPOSE;
    return Mandate.of(draft.sign(), list);
  }

  /** Returns a grant for documents that ends after half an hour. */
  public Mandate grant(int count) {
    return of(Grant.PURPOSE, terms(TestRing.REQUESTER, "document", 1800, count));
  }

  public Grant terms(String requester, String purpose, int seconds, int count) {
    long start = now.getEpochSecond();
    return new Grant(1, TestRing.MAIN, requester, List.of(purpose), start, start + seconds, count);
  }

  public Mandate of(String purpose, Mandate.Terms terms) {
    return Mandate.of(parent(TestRing.MAIN, purpose, terms.encode()), terms.encode());
  }

  /** Returns the request of a batch or grant, whatever its content. */
  public SignedRequest parent(String key, String purpose, Octets content) {
    Draft draft = new Draft(purpose, content, now.getEpochSecond() + 3600, "0".repeat(32));
    draft.key = key;
    draft.purpose = purpose;
    return draft.sign();
  }

  /** Returns a request under a mandate, for a test to change before it signs it. */
  public Draft use(Mandate mandate, String name) {
    return new Draft(
        name, content(name), mandate.notAfter(), Mandate.nonce(mandate.parent().id(), 7));
  }

  /** Returns the order for a slice that encloses the documents with these names. */
  public Draft order(Mandate batch, int first, String... names) {
    Draft draft =
        new Draft(
            Slice.name(batch.parent().id(), first, names.length),
            content(Slice.PREFIX + String.join("", names)),
            batch.notAfter(),
            Mandate.nonce(batch.parent().id(), -1L >>> (Long.SIZE - names.length)));
    draft.purpose = RequestKind.SLICE.purpose();
    return draft;
  }

  /** The fields of a request. */
  public final class Draft {
    public String key = TestRing.MAIN;
    public String purpose = "document";
    public String requester = TestRing.REQUESTER;
    public String mode = "parallel";
    public String name;
    public long notBefore = now.getEpochSecond();
    public long notAfter;
    public String nonce;
    public Octets content;

    private Draft(String name, Octets content, long notAfter, String nonce) {
      this.name = name;
      this.content = content;
      this.notAfter = notAfter;
      this.nonce = nonce;
    }

    public SigningRequest request() {
      return new SigningRequest(
          SigningRequest.VERSION,
          key,
          purpose,
          ALG,
          mode,
          content.sha256().hex(),
          content.length(),
          name,
          SigningRequest.FORM_CONTENT,
          requester,
          notBefore,
          notAfter,
          nonce);
    }

    public SignedRequest sign() {
      IdentitySigner signer = made.identity(requester);
      return SignedRequest.sign(request(), signer.publicKey().serial(), signer::sign);
    }
  }
}
