package io.countersign.protocol.internal.chain;

import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.List;

/**
 * A CA key's statement that these certificates are its chain. Anybody can certify a public key, so
 * nothing else tells the real parent from another. The key signs it as a JWS, in a request of
 * purpose {@code admin}, which no batch or grant covers.
 *
 * @param issued when it was asked for, in seconds since 1970. It orders a key's approvals
 * @param chain in DER, the key's own certificate first
 */
public record ChainApproval(int v, long issued, List<Octets> chain) {
  public static final String TYPE = "countersign-chain+jws";

  static final String CHECK = "ca:chain";

  private static final int VERSION = 1;

  public ChainApproval {
    chain = List.copyOf(chain);
  }

  public static ChainApproval of(long issued, List<Octets> chain) {
    return new ChainApproval(VERSION, issued, chain);
  }

  /** Returns the name of its request. */
  public static String title(String key) {
    return "import the certificate chain of key " + key;
  }

  /** Returns the JWS for the key to sign with its default algorithm. */
  public Jws.Unsigned unsigned(PublicKey key) {
    return Jws.unsigned(KeyType.joseName(algorithm(key)), TYPE, serial(key), Json.write(this));
  }

  /** Returns true if the bytes claim to be the signing input of an approval. */
  public static boolean isClaimed(byte[] content) {
    try {
      return parseUnsigned(content).type().equals(TYPE);
    } catch (EvidenceException other) {
      return false;
    }
  }

  /** Reads a signing input. */
  public static ChainApproval read(byte[] content) {
    return payload(parseUnsigned(content));
  }

  /**
   * Checks that a request asks a CA key for an approval, in the exact form. A device reads no
   * certificate: approvers check those, and {@code ChainTrust} ignores any other key's chain.
   *
   * @throws EvidenceException {@code ca:chain}, {@code jws}, {@code jws:type}
   */
  public static ChainApproval requireRequest(
      Ring.KeySet key, SigningRequest request, byte[] content) {
    require(isAuthority(key), "key " + key.name() + " lacks the purpose x509");
    ChainApproval approval = read(content);
    PublicKey own = key.verificationKey();
    require(
        Arrays.equals(content, approval.unsigned(own).octets())
            && request.algorithm() == algorithm(own)
            && request.name().equals(title(key.name())),
        "it is not in the form that 'countersign ca import' gives it");
    // A date far ahead would outrank all later approvals.
    require(
        approval.issued >= 0 && approval.issued <= request.notAfter(),
        "it is dated after the end of its request");
    return approval;
  }

  static boolean isAuthority(Ring.KeySet key) {
    return key.record().purposes().contains(ContentKind.X509.purpose());
  }

  static ChainApproval payload(Jws jws) {
    return Json.read(CHECK, jws.payload().toByteArray(), ChainApproval.class);
  }

  /** Adds the signature that the parser requires. */
  private static Jws parseUnsigned(byte[] content) {
    return Jws.parse(new String(content, StandardCharsets.ISO_8859_1) + ".AA", TYPE, Jws.MAX_CHARS);
  }

  /** As {@link Ring.KeySet#serial}. */
  static String serial(PublicKey key) {
    return Octets.of(key.getEncoded()).sha256().hex().substring(0, 32);
  }

  static SignatureAlgorithm algorithm(PublicKey key) {
    return KeyType.of(key).defaultAlgorithm();
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException(CHECK, detail);
    }
  }
}
