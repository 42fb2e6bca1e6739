package io.countersign.deploy.console.internal;

import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.FromDigest;
import io.countersign.client.internal.formats.Formats;
import io.countersign.client.internal.openpgp.OpenPgpKey;
import io.countersign.deploy.config.internal.CertificateReader;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.web.internal.Reply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The two halves of a signature format, for a signed-in page. They keep nothing and submit nothing.
 * Their only document is the message of an Ed25519 key, without which no signature verifies.
 */
record FileSignatures(VerifiedRecords records, FormatKeys keys) {
  /** Room for a file of certificates. */
  static final int MAX_BYTES = 384 * 1024;

  /**
   * @param extension follows the document's name in the signature file's name
   */
  private record SignatureFile(String extension, Octets content) {}

  Reply signingInput(WebRoute.Call call) throws IOException, InterruptedException {
    Ring ring = records.ring(call);
    Posted posted = Posted.of(call.body().read());
    long time =
        posted
            .count("time")
            .filter(one -> one <= SigningRequest.LAST_SECOND)
            .orElseThrow(() -> Posted.malformed("time", "seconds since 1970"));
    try {
      FormatOptions options =
          options(ring, posted.text("key"), algorithm(posted), time, posted, call);
      keys.requireInForce(ring, options, posted.text("format"), options.time(), call);
      return Reply.json(input(posted, options));
    } catch (FormatException e) {
      throw refused(String.valueOf(e.getMessage()));
    }
  }

  Reply signatureFile(WebRoute.Call call) throws IOException, InterruptedException {
    Ring ring = records.ring(call);
    Posted posted = Posted.of(call.body().read());
    SigningRequest request = SignedRequest.again(posted.text("request"));
    try {
      FormatOptions options =
          options(ring, request.key(), request.algorithm(), request.notBefore(), posted, call);
      keys.requireInForce(ring, options, posted.text("format"), Instant.now(), call);
      return Reply.json(file(posted, request, options));
    } catch (FormatException e) {
      throw refused(String.valueOf(e.getMessage()));
    }
  }

  private static SignatureFile file(Posted posted, SigningRequest request, FormatOptions options)
      throws IOException {
    Octets signature = posted.bytes("signature");
    Optional<FromDigest> format = format(posted.text("format"));
    ToBeSigned signed = ToBeSigned.ofDigest(request.name(), request.algorithm(), request.dochash());
    // The coordinator drops the signed bytes when a request ends. A CMS file holds them.
    if (format.filter(one -> one.name().equals("cms")).isPresent()) {
      signed =
          again(
              request, input(posted, options).bytes(), "file or certificate: choose the same ones");
    } else if (!KeyType.of(request.algorithm()).signsDigest()) {
      signed = again(request, posted.bytes("content"), "file: choose the same one");
    }
    if (!signed.isSignedBy(options.key().publicKey(), signature)) {
      throw refused("the coordinator sent a signature that does not verify: tell its operator");
    }
    if (format.isEmpty()) {
      return new SignatureFile(".sig", signature);
    }
    requireSameFingerprint(request, options.key());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    format.get().attach(FromDigest.NO_INPUT, options, new Prepared(signed), signature, out);
    return new SignatureFile(format.get().output(""), Octets.of(out.toByteArray()));
  }

  /** The fingerprint is signed, so a packet with another would not verify. */
  private static void requireSameFingerprint(SigningRequest request, SigningKey key) {
    Optional<String> signed =
        NamedFile.of(request).map(file -> file.parameters().get("fingerprint"));
    if (signed.isPresent() && !signed.get().equals(OpenPgpKey.of(key).fingerprint())) {
      throw refused(
          "the key's OpenPGP fingerprint has changed since the request: sign the file again");
    }
  }

  private static ToBeSigned again(SigningRequest request, Octets content, String otherwise) {
    ToBeSigned signed =
        ToBeSigned.of(
            request.name(), request.purpose(), request.algorithm(), content.toByteArray());
    if (!signed.digest().equals(request.dochash())) {
      throw refused("the request was made for another " + otherwise + " again");
    }
    return signed;
  }

  private static FromDigest.Input input(Posted posted, FormatOptions options) throws IOException {
    Octets digest = posted.bytes("digest");
    if (digest.length() != options.algorithm().digestLength()) {
      throw Posted.malformed("digest", "a hash for the algorithm");
    }
    Optional<FromDigest> format = format(posted.text("format"));
    return format.isPresent()
        ? format.get().signingInput(digest, options)
        : new FromDigest.Input("", Purposes.DOCUMENT, /* afterDocument= */ true, Octets.EMPTY);
  }

  /** Returns nothing for a raw signature. */
  static Optional<FromDigest> format(String name) {
    if (name.equals("raw")) {
      return Optional.empty();
    }
    for (var format : Formats.all()) {
      if (format instanceof FromDigest detached && format.name().equals(name)) {
        return Optional.of(detached);
      }
    }
    throw Posted.malformed("format", "raw or a detached format");
  }

  private static SignatureAlgorithm algorithm(Posted posted) {
    try {
      return SignatureAlgorithm.fromLabel(posted.text("alg"));
    } catch (IllegalArgumentException e) {
      throw Posted.malformed("alg", "a signature algorithm");
    }
  }

  private FormatOptions options(
      Ring ring,
      String name,
      SignatureAlgorithm algorithm,
      long time,
      Posted posted,
      WebRoute.Call call)
      throws InterruptedException {
    Ring.KeySet key =
        ring.key(name).orElseThrow(() -> Posted.malformed("key", "a key of this ring"));
    return new FormatOptions(
        keys.of(ring, key, posted.text("format"), call),
        algorithm,
        posted.optionalBytes("certificates").map(FileSignatures::chain).orElse(List.of()),
        Instant.ofEpochSecond(time),
        Map.of());
  }

  private static List<X509Certificate> chain(Octets file) {
    try {
      return CertificateReader.certificates("the file", file.toByteArray());
    } catch (IOException e) {
      throw refused("the certificate cannot be read: choose the key's certificate, as PEM or DER");
    }
  }

  private static Refusal refused(String detail) {
    return new Refusal(400, "format", detail);
  }
}
