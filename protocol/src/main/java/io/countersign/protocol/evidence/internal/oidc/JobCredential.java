package io.countersign.protocol.evidence.internal.oidc;

import static io.countersign.protocol.evidence.internal.oidc.TokenClaims.require;

import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.engine.IdentityVerifier;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.OidcIdentity;
import io.countersign.protocol.evidence.internal.form.Memo;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * A CI job's temporary public key, its token's claims, and the {@link SignatureProof} that ties
 * them together. It is public: without the private key it signs nothing. It follows the signature
 * in the third part of each JWS that the job signs.
 */
public final class JobCredential {
  static final String KEY_ID = "oidc";
  private static final int SIGNATURE_BYTES = 64;
  private static final int KEY_BYTES = 91;
  private static final String MALFORMED = "the job's credential is malformed";

  /** A cache of parsed credentials, not verified. It is small, because any caller can fill it. */
  private static final Memo<Octets, JobCredential> READ = new Memo<>(31, JobCredential::read);

  /** A cache of proofs that hold. A caller is tried against several requesters. */
  static final Memo<Proof, Proof> PROVEN = new Memo<>(127, Proof::verify);

  /** An encoded credential and the issuer's modulus in hex, which together decide the proof. */
  record Proof(Octets credential, String issuerKey) {
    private Proof verify() {
      JobCredential job = decode(credential);
      BigInteger modulus = new BigInteger(issuerKey, 16);
      require(
          SignatureProof.holds(
              modulus, job.claims.encoded(modulus), statement(job.key, job.claims), job.proof),
          "oidc:signature",
          "the signer has not proved that it holds this token");
      return this;
    }
  }

  /** A cache of accepted credentials. Other pinned keys or required claims are another entry. */
  static final Memo<Match, Match> MATCHED = new Memo<>(127, Match::verify);

  /** An encoded credential with all that decides its acceptance, apart from time. */
  record Match(Octets credential, OidcIdentity identity, Octets genesis) {
    private Match verify() {
      JobCredential job = decode(credential);
      PROVEN.of(new Proof(credential, job.claims.keyIn(identity)));
      job.claims.requireFor(identity, audience(identity, genesis, job.key));
      return this;
    }
  }

  private final IdentityPublicKey key;
  private final TokenClaims claims;
  private final byte[] proof;
  private final Octets encoded;

  JobCredential(IdentityPublicKey key, TokenClaims claims, byte[] proof) {
    this(key, claims, proof, encode(statement(key, claims), proof));
  }

  /** Keeps the instance under which it is cached, so that lookups compare no bytes. */
  private JobCredential(IdentityPublicKey key, TokenClaims claims, byte[] proof, Octets encoded) {
    this.key = key;
    this.claims = claims;
    this.proof = proof;
    this.encoded = encoded;
  }

  private static Octets encode(Octets statement, byte[] proof) {
    return Octets.of(
        ByteBuffer.allocate(statement.length() + proof.length)
            .put(statement.asBuffer())
            .put(proof)
            .array());
  }

  static JobCredential decode(Octets encoded) {
    return READ.of(encoded);
  }

  private static JobCredential read(Octets encoded) {
    ByteBuffer in = encoded.asBuffer();
    try {
      IdentityPublicKey key = IdentityPublicKey.fromSpki(take(in, KEY_BYTES));
      TokenClaims claims = new TokenClaims(take(in, in.getChar()), take(in, in.getChar()));
      return new JobCredential(key, claims, take(in, in.remaining()), encoded);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new EvidenceException(TokenClaims.MALFORMED, MALFORMED);
    }
  }

  Octets encoded() {
    return encoded;
  }

  /** Returns the audience of tokens for the ring with this fingerprint. */
  public static String audience(Octets genesis) {
    return "countersign:" + genesis.hex();
  }

  /** Returns the audience of a token that serves only one temporary key. */
  public static String audience(Octets genesis, IdentityPublicKey key) {
    return audience(genesis) + ":" + Octets.of(key.spki()).sha256().hex();
  }

  /** Returns the audience that a requester demands of a job with this temporary key. */
  public static String audience(OidcIdentity identity, Octets genesis, IdentityPublicKey key) {
    return bindsKey(identity, genesis) ? audience(genesis, key) : audience(genesis);
  }

  /**
   * Returns the required claim by which a requester demands tokens for one key. Release 0.3.0 reads
   * it, and then accepts no token, because it also demands the ring's plain audience.
   */
  public static Map.Entry<String, String> keyBinding(Octets genesis) {
    return Map.entry("aud", audience(genesis) + ":*");
  }

  public static boolean bindsKey(OidcIdentity identity, Octets genesis) {
    return identity.claims().entrySet().contains(keyBinding(genesis));
  }

  /** Returns the credential whose key signed a JWS. Call {@link #verify} next. */
  static JobCredential signerOf(Jws jws) {
    byte[] third =
        Base64.getUrlDecoder().decode(jws.text().substring(jws.text().lastIndexOf('.') + 1));
    require(third.length > SIGNATURE_BYTES, TokenClaims.MALFORMED, MALFORMED);
    byte[] signature = Arrays.copyOf(third, SIGNATURE_BYTES);
    JobCredential read =
        decode(Octets.of(Arrays.copyOfRange(third, SIGNATURE_BYTES, third.length)));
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
    MATCHED.of(new Match(encoded, identity, genesis));
  }

  Jws sign(String type, Record payload, Jws.Signer signer) {
    Jws signed =
        Jws.sign(
            "ES256", type, KEY_ID, Json.write(payload), input -> after(signer.sign(after(input))));
    require(
        signed.text().length() <= JobRequests.MAX_CHARS, TokenClaims.MALFORMED, IdToken.TOO_LONG);
    return signed;
  }

  /** Returns some bytes followed by this credential. */
  byte[] after(byte[] first) {
    return ByteBuffer.allocate(first.length + encoded.length())
        .put(first)
        .put(encoded.asBuffer())
        .array();
  }

  static Octets statement(IdentityPublicKey key, TokenClaims claims) {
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
