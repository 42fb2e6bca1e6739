package io.countersign.protocol.evidence.internal.oidc;

import static io.countersign.protocol.evidence.internal.oidc.TokenClaims.require;

import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.engine.IdentityVerifier;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;

/**
 * A CI job's temporary public key, its token's claims, and the {@link SignatureProof} that ties
 * them together. It is public: without the private key it signs nothing. It follows the signature
 * in the third part of each JWS that the job signs.
 */
public final class JobCredential {
  static final String KEY_ID = "oidc";
  private static final int SIGNATURE_BYTES = 64;
  private static final int KEY_BYTES = 91;

  private final IdentityPublicKey key;
  private final TokenClaims claims;
  private final byte[] proof;

  private JobCredential(IdentityPublicKey key, TokenClaims claims, byte[] proof) {
    this.key = key;
    this.claims = claims;
    this.proof = proof;
  }

  /** Returns the audience of tokens for the ring with this fingerprint. */
  public static String audience(Octets genesis) {
    return "countersign:" + genesis.hex();
  }

  /**
   * @param moduli issuers' keys in hex, from any source
   * @throws EvidenceException {@code oidc:key} if none of them signed the token
   */
  public static JobCredential create(IdToken token, List<String> moduli, IdentityPublicKey key) {
    BigInteger modulus =
        moduli.stream()
            .filter(IssuerKeys::isModulus)
            .map(hex -> new BigInteger(hex, 16))
            .filter(token::isSignedBy)
            .findFirst()
            .orElseThrow(token.claims()::unpinned);
    return new JobCredential(
        key,
        token.claims(),
        SignatureProof.create(modulus, token.signature, statement(key, token.claims())));
  }

  /** Returns the credential whose key signed a JWS. Call {@link #verify} next. */
  static JobCredential signerOf(Jws jws) {
    ByteBuffer in =
        ByteBuffer.wrap(
            Base64.getUrlDecoder().decode(jws.text().substring(jws.text().lastIndexOf('.') + 1)));
    byte[] signature;
    JobCredential read;
    try {
      signature = take(in, SIGNATURE_BYTES);
      IdentityPublicKey key = IdentityPublicKey.fromSpki(take(in, KEY_BYTES));
      TokenClaims claims = new TokenClaims(take(in, in.getChar()), take(in, in.getChar()));
      read = new JobCredential(key, claims, take(in, in.remaining()));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new EvidenceException(TokenClaims.MALFORMED, "the job's credential is malformed");
    }
    jws.verify(
        "ES256",
        KEY_ID,
        (input, whole) -> IdentityVerifier.verify(read.key, read.after(input), signature),
        "oidc:signature");
    return read;
  }

  public TokenClaims claims() {
    return claims;
  }

  /** Verifies issuer, proof, audience and required claims. The caller judges the time. */
  void verify(OidcIdentity identity, Octets genesis) {
    BigInteger modulus = claims.keyIn(identity);
    require(
        SignatureProof.holds(modulus, claims.encoded(modulus), statement(key, claims), proof),
        "oidc:signature",
        "the signer has not proved that it holds this token");
    claims.requireFor(identity, audience(genesis));
  }

  Jws sign(String type, Record payload, Jws.Signer signer) {
    return Jws.sign(
        "ES256", type, KEY_ID, Json.write(payload), input -> after(signer.sign(after(input))));
  }

  /** Returns some bytes followed by this credential. */
  byte[] after(byte[] first) {
    byte[] statement = statement(key, claims).toByteArray();
    return ByteBuffer.allocate(first.length + statement.length + proof.length)
        .put(first)
        .put(statement)
        .put(proof)
        .array();
  }

  private static Octets statement(IdentityPublicKey key, TokenClaims claims) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(key.spki());
    for (Octets part : List.of(claims.header, claims.payload)) {
      out.write(part.length() >> Byte.SIZE);
      out.write(part.length());
      out.writeBytes(part.toByteArray());
    }
    return Octets.of(out.toByteArray());
  }

  private static byte[] take(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}
