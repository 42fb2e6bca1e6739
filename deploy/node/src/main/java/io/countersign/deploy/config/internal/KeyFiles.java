package io.countersign.deploy.config.internal;

import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A party's name and the paths of its configuration record and keys.
 *
 * @param agreement a node's agreement key; null for a client, which sends no envelopes
 */
public record KeyFiles(
    String ring,
    String party,
    Path recordFile,
    Octets recordPin,
    Path identity,
    @Nullable Path agreement,
    Tls tls) {
  /** A PKCS#12 file and the file of its passphrase. */
  public record Tls(Path keystore, Path passphraseFile) {}
}
