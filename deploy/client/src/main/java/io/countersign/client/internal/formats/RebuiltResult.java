package io.countersign.client.internal.formats;

import io.countersign.client.FileFormat;
import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.format.AttachedParts;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.format.Terms;
import io.countersign.client.internal.format.WithEvidence;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Proves that a verified result holds nothing but what was approved. Every format leaves some bytes
 * unsigned, so the result is written again from its input, its signature, its certificates and its
 * time stamp, and must come out the same.
 *
 * <p>Results of earlier releases must pass too, so no format may change the bytes that it writes.
 *
 * @param request as the evidence proves it
 * @param signature the ring's, for that request
 */
public record RebuiltResult(SigningKey key, SigningRequest request, Octets signature) {
  /**
   * Compares a raw signature's file.
   *
   * @throws FormatException if it differs
   */
  public void requireSame(Path result) throws IOException {
    try (InputStream in = Files.newInputStream(result)) {
      Comparison out = new Comparison(in);
      out.write(signature.toByteArray());
      out.requireSame();
    }
  }

  /**
   * Compares a result in a standard format.
   *
   * @param wanted the options with which it was signed, and the certificates if they are at hand
   * @throws FormatException if it differs, or if one of its parts does not verify
   */
  public void requireSame(FileFormat wanted, Path input, Path result) throws IOException {
    SignatureFormat format = FormatSigning.checked(wanted);
    Map<String, String> stated =
        SignedPath.formatParameters(
            NamedFile.of(request).map(NamedFile::parameters).orElse(Map.of()));
    Map<String, String> values = new HashMap<>(wanted.options());
    values.remove(FormatOptions.TIMESTAMP_URL);
    values.putAll(stated);
    FormatOptions given =
        new FormatOptions(key, request.algorithm(), wanted.chain(), Instant.EPOCH, values);
    AttachedParts parts = format.attachedParts(result, given, signature);
    values.putAll(parts.values());
    try (InputStream in = new BufferedInputStream(Files.newInputStream(result))) {
      Comparison out = new Comparison(in);
      format.attach(
          input,
          new FormatOptions(key, request.algorithm(), parts.chain(), Instant.EPOCH, values),
          new Prepared(signedBytes(format, given.terms(stated), input, result), values),
          Octets.of(
              org.bouncycastle.util.Arrays.concatenate(
                  signature.toByteArray(), parts.furtherSignature().toByteArray())),
          out);
      out.requireSame();
    } catch (Terms.Unusable e) {
      throw new FormatException("cannot be built again (" + e.getMessage() + ")");
    }
  }

  /** Returns what the key signed. The input is read only if the format needs more than a digest. */
  private ToBeSigned signedBytes(SignatureFormat format, Terms terms, Path input, Path result)
      throws IOException {
    if (format.isOpenPgp() && !KeyType.of(request.algorithm()).signsDigest()) {
      return format.derive(input, terms).toBeSigned();
    }
    Optional<Octets> content = Optional.empty();
    if (format instanceof WithEvidence reader) {
      content =
          reader.signedBytes(result).stream()
              .map(WithEvidence.SignedBytes::input)
              .filter(this::isRequested)
              .findFirst();
    }
    return new ToBeSigned(
        request.name(),
        request.purpose(),
        request.algorithm(),
        request.size(),
        request.dochash(),
        content);
  }

  private boolean isRequested(Octets bytes) {
    return request.matches(
        bytes.length(),
        DocumentDigests.hash(request.algorithm().hashAlgorithm(), bytes.toByteArray()));
  }

  /** Compares all that is written to it with a stream, and keeps none of it. */
  private static final class Comparison extends OutputStream {
    private final InputStream expected;
    private final byte[] buffer = new byte[64 * 1024];
    private long equalBytes;
    private boolean differs;

    Comparison(InputStream expected) {
      this.expected = expected;
    }

    @Override
    public void write(int one) throws IOException {
      write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      for (int done = 0; done < length && !differs; done += buffer.length) {
        int count = Math.min(buffer.length, length - done);
        int read = expected.readNBytes(buffer, 0, count);
        int at = Arrays.mismatch(bytes, from + done, from + done + count, buffer, 0, read);
        differs = at >= 0;
        equalBytes += differs ? at : count;
      }
    }

    void requireSame() throws IOException {
      if (differs || expected.read() >= 0) {
        throw new FormatException(
            "differs at byte %d from what its rule makes of the approved input and the signature"
                .formatted(equalBytes + 1));
      }
    }
  }
}
