/**
 * Cryptographic primitives that need native speed or native memory. This is the only package that
 * loads native code. It does not decide what is signed or where files are kept. It is flat because
 * package-private access protects the secrets (I1).
 *
 * <ul>
 *   <li>Secret exponentiation: {@link Engines} selects {@code OpensslEngine}, {@code
 *       ConscryptEngine} or {@code JavaEngine}.
 *   <li>Shares at rest: {@link ShareSealing}, {@link VaultKey}, {@code ShareFile}.
 *   <li>Identity signatures: {@link IdentitySigner}, {@link IdentityVerifier}.
 *   <li>Encryption between parties: {@link AgreementKey}, {@link SessionKey}, {@link DerivedKey}.
 *   <li>Sub-shares of a resharing: {@link SubShareChannel}, {@link SubShareKey}.
 *   <li>Generating keys: {@link P256Keys}, {@link RsaKeys}, {@link MixedRandom}.
 *   <li>Reading secrets without leaving copies: {@link SecretFile}, {@link Passphrase}.
 *   <li>Precomputation: {@code Montgomery}, {@code FixedBases}, {@code PublicComb}, {@code
 *       SecretComb}.
 * </ul>
 *
 * <p>Classes named {@code Openssl*} implement these with libcrypto, and {@code Heap*} are the
 * fallbacks on the Java heap. {@code Libcrypto*} are the JNA bindings; {@code Native*}, {@code
 * Bignum} and {@code SecureBuffer} wrap them.
 */
@NullMarked
package io.countersign.protocol.engine;

import org.jspecify.annotations.NullMarked;
