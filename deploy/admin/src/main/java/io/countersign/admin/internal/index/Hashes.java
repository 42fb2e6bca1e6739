package io.countersign.admin.internal.index;

import io.countersign.client.internal.DocumentDigests;
import io.countersign.protocol.engine.FastProvider;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which hash functions an index may rely on, and creates them. Names are those of {@link
 * MessageDigest}.
 */
final class Hashes {
  static final String SHA_256 = "SHA-256";

  /**
   * Stands for a hash of 128 hex digits whose function is not named. sha512sum and b2sum both write
   * such lines.
   */
  static final String SHA_512_OR_BLAKE2B = "SHA-512 or BLAKE2B-512";

  /**
   * The accepted functions. MD5 and SHA-1 are left out, because two files can be made to have one
   * such hash.
   */
  private static final Set<String> STRONG =
      Set.of(
          "SHA-224",
          SHA_256,
          "SHA-384",
          "SHA-512",
          "SHA3-256",
          "SHA3-384",
          "SHA3-512",
          "BLAKE2B-256",
          "BLAKE2B-512",
          SHA_512_OR_BLAKE2B);

  private Hashes() {}

  /** Returns both functions for {@link #SHA_512_OR_BLAKE2B}, and otherwise the named one. */
  static List<String> meantBy(String name) {
    return name.equals(SHA_512_OR_BLAKE2B) ? List.of("SHA-512", "BLAKE2B-512") : List.of(name);
  }

  /**
   * Returns a new digest. It is Conscrypt's where possible, because Java's own is slow under the
   * quick compiler.
   */
  static MessageDigest start(String name) {
    Optional<Provider> fast = FastProvider.forVerification();
    try {
      return fast.isPresent()
          ? MessageDigest.getInstance(name, fast.get())
          : DocumentDigests.digest(name);
    } catch (NoSuchAlgorithmException e) {
      return DocumentDigests.digest(name);
    }
  }

  /**
   * Throws {@link IndexException} unless a file's entry has at least one accepted hash.
   *
   * @param names the functions under which an index has a file's hash
   */
  static void requireStrong(String path, Collection<String> names) {
    if (Collections.disjoint(names, STRONG)) {
      throw new IndexException(
          "the entry of %s has no strong hash, and MD5 or SHA-1 can fit two files: ask for an index with SHA-256"
              .formatted(IndexPaths.shown(path)));
    }
  }
}
