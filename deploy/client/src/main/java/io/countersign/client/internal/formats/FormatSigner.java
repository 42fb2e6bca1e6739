package io.countersign.client.internal.formats;

import io.countersign.client.ClientException;
import io.countersign.client.FileFormat;
import io.countersign.client.FormatException;
import io.countersign.client.internal.RingAccess;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.SignerChain;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A ring's key with the format and the certificates under which it signs files. It refuses a key or
 * certificate that verifiers would reject: before anybody is asked, and again before a result is
 * written, because people may take days to decide.
 */
public final class FormatSigner {
  private static final int NOT_FOUND = 404;

  private final RingAccess access;
  private final FileFormat format;
  private final SigningKey key;
  private final InstantSource clock;
  private boolean confirmed;

  public FormatSigner(RingAccess access, String key, FileFormat format, InstantSource clock)
      throws IOException, InterruptedException {
    this.access = access;
    this.format = format;
    this.key = new KeyCertificates(access).forFormat(key, format.name());
    this.clock = clock;
  }

  public FormatSigning signing(Path input) {
    return new FormatSigning(format, key, input, clock.instant());
  }

  /**
   * Checks the key before a request is made or resumed. A coordinator that is away does not fail
   * this, since the request may wait for it.
   *
   * @throws FormatException if verifiers would reject the signature
   */
  public void requireBeforeAsking(Consumer<String> warnings)
      throws IOException, InterruptedException {
    try {
      check().ifPresent(warnings);
    } catch (ClientException e) {
      if (!e.transientFailure()) {
        throw e;
      }
    }
  }

  /**
   * Checks the key after the approval. One success serves all files of the command.
   *
   * @throws FormatException if verifiers would reject the signature
   */
  public void requireBeforeWriting() throws IOException, InterruptedException {
    if (!confirmed) {
      var _ = check();
      confirmed = true;
    }
  }

  /** Returns a warning about a key that passes. */
  private Optional<String> check() throws IOException, InterruptedException {
    Instant now = clock.instant();
    if (KeyCertificates.isOpenPgp(format.name())) {
      Optional<Octets> certificate = new KeyCertificates(access).forUse(key.name());
      KeyCertificates.requireInForce(key, certificate, now);
      return certificate.flatMap(file -> KeyCertificates.warning(key, file));
    }
    SignerChain chain =
        new SignerChain(
            new FormatOptions(key, format.algorithm(), format.chain(), now, format.options())
                .chain());
    chain.requireValidAt(now);
    chain.requireUnrevoked(access.ring(), this::crl, now);
    return Optional.empty();
  }

  private Optional<byte[]> crl(String ca) throws InterruptedException {
    try {
      return Optional.of(access.coordinators().get("/v1/keys/" + ca + "/crl", Duration.ZERO));
    } catch (ClientException e) {
      if (e.status() == NOT_FOUND) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
