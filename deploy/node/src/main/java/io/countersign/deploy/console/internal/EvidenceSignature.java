package io.countersign.deploy.console.internal;

import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.FromDigest;
import io.countersign.client.internal.format.Terms;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.offline.Findings;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Rebuilds a signature file from a request's evidence, for download in the console.
 *
 * @param extension follows the signed file's name
 * @param whole false for the raw value, if the format's file cannot be made from the request alone
 */
record EvidenceSignature(String extension, Octets content, boolean whole) {
  /**
   * Returns the file to download; empty if the evidence holds no signature.
   *
   * @param ring as it was at the time of signing
   * @param findings of verified evidence
   */
  static Optional<EvidenceSignature> of(
      Ring ring, Findings findings, FormatKeys keys, WebRoute.Call call)
      throws IOException, InterruptedException {
    SigningRequest request = findings.request();
    Ring.KeySet key = ring.key(request.key()).orElseThrow();
    if (!findings.hasSignature()) {
      return Optional.empty();
    }
    Octets value = findings.signature().octets();
    EvidenceSignature listed = of(request, SigningKey.of(ring, key), value);
    if (listed.whole()) {
      return Optional.of(listed);
    }
    String format = NamedFile.of(request).map(NamedFile::format).orElse("");
    try {
      return Optional.of(of(request, keys.of(ring, key, format, call), value));
    } catch (FormatException noCertificate) {
      return Optional.of(listed);
    }
  }

  static EvidenceSignature of(SigningRequest request, SigningKey key, Octets value)
      throws IOException {
    EvidenceSignature raw = new EvidenceSignature(".raw.sig", value, false);
    Optional<NamedFile> file =
        NamedFile.of(request).filter(one -> RequestKind.of(request) == RequestKind.DOCUMENT);
    if (file.isEmpty()) {
      return raw;
    }
    return switch (file.get().format()) {
      case "", "raw" -> new EvidenceSignature(".sig", value, true);
      case "sshsig", "sigstore" -> encoded(request, file.get(), key, value).orElse(raw);
      // The packet repeats the start of the file's hash, which an Ed25519 request has only as
      // content.
      case "openpgp" ->
          key.type().signsDigest() ? encoded(request, file.get(), key, value).orElse(raw) : raw;
      default -> raw;
    };
  }

  /**
   * Encodes the signature in its format. Returns empty unless the format would write exactly the
   * parameters that the request states.
   */
  private static Optional<EvidenceSignature> encoded(
      SigningRequest request, NamedFile file, SigningKey key, Octets value) throws IOException {
    FromDigest format = FileSignatures.format(file.format()).orElseThrow();
    try {
      Instant time =
          Optional.ofNullable(file.parameters().get(Terms.TIME))
              .map(Instant::parse)
              .orElse(Instant.EPOCH);
      Map<String, String> stated = SignedPath.formatParameters(file.parameters());
      FormatOptions options = new FormatOptions(key, request.algorithm(), List.of(), time, stated);
      if (!format.signingInput(request.dochash(), options).parameters().equals(stated)) {
        return Optional.empty();
      }
      Prepared signed =
          new Prepared(ToBeSigned.ofDigest(request.name(), request.algorithm(), request.dochash()));
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      format.attach(FromDigest.NO_INPUT, options, signed, value, out);
      return Optional.of(
          new EvidenceSignature(format.output(""), Octets.of(out.toByteArray()), true));
    } catch (FormatException | DateTimeParseException malformed) {
      return Optional.empty();
    }
  }
}
