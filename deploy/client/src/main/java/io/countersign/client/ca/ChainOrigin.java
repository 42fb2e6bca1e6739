package io.countersign.client.ca;

import io.countersign.client.ClientException;
import io.countersign.client.ca.internal.NameText;
import io.countersign.client.ca.internal.Signatures;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * Tells the certificates of a CA's chain that the ring's keys signed from those of outside CAs.
 * Anybody can certify a CA's public key under a root of their own, and the records name no outside
 * CA. So a requester marks, with an empty file, each key whose whole chain the ring has signed, and
 * then takes no outside certificate for it from the coordinator.
 */
record ChainOrigin(CaRing ring, CaKey key) {
  private static final int OK = 200;

  /**
   * Checks a chain that the coordinator has sent as the key's present one.
   *
   * @throws ClientException if the key is marked, and the chain has an outside certificate
   */
  void check(List<X509Certificate> chain) {
    List<X509Certificate> outside = outside(chain);
    Optional<Path> marked = marker().filter(Files::exists);
    if (outside.isEmpty() && marked.isEmpty()) {
      mark();
    } else if (!outside.isEmpty() && marked.isPresent()) {
      throw new ClientException(
          "bad-signature",
          OK,
          "the ring's own keys had signed the chain of key %s, and the coordinator now returns one with %s, which no key of the ring has signed: if an administrator has imported that chain, delete %s. Otherwise check the coordinator's audit log and storage"
              .formatted(key.name(), describe(outside.get(outside.size() - 1)), marked.get()));
    }
  }

  /** Notes a chain that this requester has made or imported itself. */
  void accept(List<X509Certificate> chain) {
    Optional<Path> marked = marker().filter(Files::exists);
    if (outside(chain).isEmpty()) {
      mark();
    } else if (marked.isPresent()) {
      try {
        Files.deleteIfExists(marked.get());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Returns a warning for the topmost outside certificate, which vouches for those below it. */
  Optional<String> warning(List<X509Certificate> chain) {
    return outside(chain).stream()
        .reduce((lower, upper) -> upper)
        .map(
            top ->
                "warning: only the coordinator vouches for %s, which no key of the ring has signed: compare it with its issuer's copy before you trust or publish it"
                    .formatted(describe(top)));
  }

  private List<X509Certificate> outside(List<X509Certificate> chain) {
    List<PublicKey> signers = ring.caKeys();
    return chain.stream()
        .filter(one -> signers.stream().noneMatch(signer -> isExactlyBy(signer, Der.of(one))))
        .toList();
  }

  private static boolean isExactlyBy(PublicKey signer, byte[] der) {
    return Signatures.rebuilt(signer, der).equals(Optional.of(Octets.of(der)));
  }

  private static String describe(X509Certificate certificate) {
    return "the certificate of '%s' (SHA-256 %s)"
        .formatted(
            NameText.shown(Issuer.subject(certificate)),
            Octets.of(Der.of(certificate)).sha256().hex());
  }

  private void mark() {
    Optional<Path> file = marker().filter(Files::notExists);
    try {
      if (file.isPresent()) {
        DurableFiles.create(file.get(), new byte[0]);
      }
    } catch (IOException ignored) {
      // Another command came first, or the directory is read-only. The chain itself is verified.
    }
  }

  private Optional<Path> marker() {
    String name = "own-chain-" + Octets.of(key.publicKey().getEncoded()).sha256().hex();
    return ring.directory().map(own -> own.resolve(name));
  }
}
