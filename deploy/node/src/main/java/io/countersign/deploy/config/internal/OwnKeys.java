package io.countersign.deploy.config.internal;

import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.tls.TlsKeys;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import org.jspecify.annotations.Nullable;

/**
 * The ring's configuration and a party's own keys, as {@link KeyReader} has checked them.
 *
 * <p>Secrets: the identity key, a node's agreement key and the TLS key. {@link #close} erases the
 * first two.
 */
public final class OwnKeys implements AutoCloseable {
  private final Ring ring;
  private final IdentitySigner identity;
  private final @Nullable AgreementKey agreement;
  private final TlsKeys tls;
  private final RecordFolder records;

  OwnKeys(
      Ring ring,
      RecordFolder records,
      IdentitySigner identity,
      @Nullable AgreementKey agreement,
      TlsKeys tls) {
    this.ring = ring;
    this.records = records;
    this.identity = identity;
    this.agreement = agreement;
    this.tls = tls;
  }

  public Ring ring() {
    return ring;
  }

  /** Returns this party's store of the configuration records after record 0. */
  public RecordFolder records() {
    return records;
  }

  public IdentitySigner identity() {
    return identity;
  }

  /**
   * Returns a node's agreement key.
   *
   * @throws IllegalStateException for a client
   */
  public AgreementKey agreement() {
    if (agreement == null) {
      throw new IllegalStateException("a client has no agreement key");
    }
    return agreement;
  }

  public TlsKeys tls() {
    return tls;
  }

  @Override
  public void close() {
    identity.close();
    if (agreement != null) {
      agreement.close();
    }
  }

  @Override
  public String toString() {
    return "OwnKeys[redacted]";
  }
}
