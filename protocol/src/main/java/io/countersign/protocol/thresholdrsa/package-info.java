/**
 * The mathematics of threshold RSA, as specified in {@code docs/cryptography.md}. It has no actors,
 * JSON, logging or native code. It does not decide who may sign, store secrets or communicate. The
 * package is flat because package-private access protects the secrets.
 *
 * <ul>
 *   <li>Signing (start here): {@link PartialSigner} and {@link SerialSigner} raise a message to a
 *       {@link KeyShare} through {@code ShareExponentiation}; {@link Combiner} turns their results
 *       into a {@link Signature}. {@link SliceEntries} combines an Ed25519 entry of a slice, and
 *       verifies an entry of either type.
 *   <li>Attempts: {@link SessionHeader}, {@link SessionId}, {@code HeaderCheck}, {@link
 *       SignedOctets}.
 *   <li>Proofs and blame: {@link ProofOfCorrectness}, {@code CorrectnessStatement}, {@code
 *       NoncePool}, {@link Blame}.
 *   <li>Dealing: {@link Dealer} splits {@link SafePrimes} or an {@link ImportedKey} by {@link
 *       Family} and {@link PerfectHashFamily}.
 *   <li>Resharing: {@link ResharePlan} fixes a run, {@link Resharing} computes it with {@link
 *       SubShares} and {@link ReshareDealing}, and {@link TrialSignature} tests family {@code
 *       plain}.
 *   <li>Public key data: {@link PublicRecord}, verified by {@code RecordCheck}, {@code
 *       PolynomialCheck} and {@link DealChain}.
 *   <li>Standard RSA: {@link SignatureAlgorithm}, {@code Emsa}, {@link SignatureVerifier}.
 *   <li>Arithmetic and encodings: {@code ValueGroup}, {@link Jacobi}, {@link ModularInverse},
 *       {@link Enc}. Engines implement {@link SecretArithmetic} and {@link SecretInteger}.
 * </ul>
 *
 * <p>FROST's public arithmetic is in {@code protocol.internal.ed25519}. Five of its classes are
 * here. {@link FrostNonces} and {@link FrostContribution} handle secret scalars, and {@link
 * FrostCombiner} combines the results. {@code FrostResharing} handles sub-shares through
 * package-private access. {@code FrostRecords} and {@link PublicRecord} call each other, and it
 * shares the package-private {@code RecordCheck} with RSA.
 *
 * <p>Of these types, the supported API has only {@link Octets}, {@link SignatureAlgorithm} and
 * {@link EncodedMessage}.
 */
@NullMarked
package io.countersign.protocol.thresholdrsa;

import org.jspecify.annotations.NullMarked;
