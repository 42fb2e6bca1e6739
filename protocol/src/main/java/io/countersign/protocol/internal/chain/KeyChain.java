package io.countersign.protocol.internal.chain;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.MayLack;
import io.countersign.protocol.internal.text.Printable;
import io.countersign.protocol.internal.x509.ChainCertificates;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1EncodableVector;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A key's own certificate, followed by those of its issuers.
 *
 * @param certificates in DER
 * @param approval the compact JWS of a {@link ChainApproval}, which {@link ChainTrust} verifies
 */
public record KeyChain(List<Octets> certificates, Optional<String> approval) {
  public static final String CHECK = ChainApproval.CHECK;
  private static final int LENGTH_MAX = 10;
  private static final int CERTIFICATE_BYTES_MAX = 64 * 1024;

  /** A chain in the API. */
  @MayLack("approval")
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Body(List<Octets> chain, @Nullable String approval) {
    public KeyChain toChain() {
      return new KeyChain(chain, Optional.ofNullable(approval));
    }
  }

  public KeyChain {
    certificates = List.copyOf(certificates);
  }

  public KeyChain(List<Octets> certificates) {
    this(certificates, Optional.empty());
  }

  public Body body() {
    return new Body(certificates, approval.orElse(null));
  }

  /**
   * Requires that the first certificate is for the key, and that each is signed by the next.
   *
   * @throws EvidenceException {@code ca:chain}
   */
  public void requireOf(Ring.KeySet key) {
    if (certificates.isEmpty() || certificates.size() > LENGTH_MAX) {
      throw new EvidenceException(
          CHECK,
          "a chain has 1 to %d certificates, got %d".formatted(LENGTH_MAX, certificates.size()));
    }
    if (!isFor(key.verificationKey())) {
      throw new EvidenceException(
          CHECK,
          "the first certificate is not for key %s: put the key's own certificate first"
              .formatted(key.name()));
    }
    for (int i = 1; i < certificates.size(); i++) {
      if (!ChainCertificates.isIssuedBy(read(i - 1), read(i))) {
        throw new EvidenceException(
            CHECK,
            "certificate %d is not issued by certificate %d: each must be followed by its issuer's"
                .formatted(i, i + 1));
      }
    }
  }

  /** Returns true if this is just a self-signed CA certificate of the key. */
  public boolean isRootOf(Ring.KeySet key) {
    try {
      X509Certificate own = read(0);
      return certificates.size() == 1
          && own.getBasicConstraints() >= 0
          && isFor(key.verificationKey())
          && ChainCertificates.isIssuedBy(own, own);
    } catch (EvidenceException unreadable) {
      return false;
    }
  }

  private X509Certificate read(int index) {
    Octets der = certificates.get(index);
    try {
      if (der.length() > CERTIFICATE_BYTES_MAX) {
        throw new CertificateException("it is over 64 KiB");
      }
      return ChainCertificates.read(der);
    } catch (CertificateException e) {
      throw new EvidenceException(
          CHECK,
          "certificate %d is not an X.509 certificate in DER: %s"
              .formatted(index + 1, Printable.cause(e)));
    }
  }

  /** Reads a certificate of a chain that has passed {@link #requireOf}. */
  public static X509Certificate read(Octets der) {
    try {
      return ChainCertificates.read(der);
    } catch (CertificateException e) {
      throw new EvidenceException(CHECK, "the chain holds something that is no certificate");
    }
  }

  /** Returns the earliest end of its certificates, in seconds since 1970. */
  public long notAfter() {
    return certificates.stream()
        .mapToLong(der -> read(der).getNotAfter().toInstant().getEpochSecond())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  boolean isFor(PublicKey key) {
    return !certificates.isEmpty() && MessageVerifier.certifies(read(0), key);
  }

  /** Returns the stored form: a SEQUENCE of certificates in OCTET STRINGs, then the approval. */
  public Octets encode() {
    ASN1EncodableVector all = new ASN1EncodableVector();
    certificates.forEach(der -> all.add(new DEROctetString(der.toByteArray())));
    try {
      return Octets.of(
          Arrays.concatenate(
              new DERSequence(all).getEncoded(),
              approval.orElse("").getBytes(StandardCharsets.US_ASCII)));
    } catch (IOException e) {
      throw new UncheckedIOException("a chain has no encoding", e);
    }
  }

  public static KeyChain decode(Octets stored) {
    List<Octets> certificates = new ArrayList<>();
    ByteBuffer in = stored.asBuffer();
    // Level by level, because a device's copy may be nested to any depth.
    ByteBuffer all = contents(in);
    while (all.hasRemaining()) {
      ByteBuffer one = contents(all);
      byte[] der = new byte[one.remaining()];
      one.get(der);
      certificates.add(Octets.of(der));
    }
    return new KeyChain(
        certificates,
        in.hasRemaining()
            ? Optional.of(StandardCharsets.US_ASCII.decode(in).toString())
            : Optional.empty());
  }

  private static ByteBuffer contents(ByteBuffer in) {
    int length = in.getShort() & 0xff;
    if (length > 0x7f) {
      byte[] digits = new byte[length & 0x7f];
      in.get(digits);
      length = new BigInteger(1, digits).intValueExact();
    }
    ByteBuffer contents = in.slice(in.position(), length);
    in.position(in.position() + length);
    return contents;
  }
}
