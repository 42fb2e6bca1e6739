package io.countersign.deploy.cli.internal.ring;

import io.countersign.admin.internal.hosts.ring.KeyImport;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that say where the keys of a new local ring come from. */
final class KeySourceOptions {

  @Option(
      names = "--import-key",
      paramLabel = "FILE",
      description =
          "Use this RSA or Ed25519 private key as the key for the first format, keeping its public key. Accepts PKCS#8"
              + " or PKCS#1 (PEM or DER), PKCS#12, OpenSSH, OpenPGP and minisign keys. RSA needs 2048, 3072 or 4096 bits and e = 65537."
              + " The file is not deleted, and anyone with a copy can sign without the ring.")
  private @Nullable Path key;

  @Option(
      names = "--import-passphrase-file",
      paramLabel = "FILE",
      description = "File whose first line is the imported key's passphrase.")
  private @Nullable Path passphrase;

  @Option(
      names = "--no-dealer",
      description =
          "Make every key Ed25519, which the devices generate together. --bits then has no effect.")
  private boolean noDealer;

  boolean noDealer() {
    return noDealer;
  }

  KeyImport imported() {
    return new KeyImport(key, passphrase);
  }
}
