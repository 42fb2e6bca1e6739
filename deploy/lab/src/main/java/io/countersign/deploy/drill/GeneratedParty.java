package io.countersign.deploy.drill;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.internal.PartyKeys;
import io.countersign.deploy.tls.TlsIdentity;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * A party of a {@link ThrowAwayRing}, with freshly generated keys and its entry in the
 * configuration record.
 *
 * <p>Secrets: its identity key, until {@link #close()}.
 */
final class GeneratedParty implements AutoCloseable {
  private static final Duration VALIDITY = Duration.ofDays(30);

  private final RingRecord.PartyEntry entry;
  private final IdentitySigner identity;

  private GeneratedParty(RingRecord.PartyEntry entry, IdentitySigner identity) {
    this.entry = entry;
    this.identity = identity;
  }

  /**
   * @param keys the directory to which the keys are written
   */
  static GeneratedParty make(
      String name, Role role, String address, Path keys, Instant now, SecureRandom random)
      throws IOException {
    PrivateFiles.folder(keys);
    PartyKeys.create(name, List.of(), keys, now, VALIDITY, random);
    HexFormat hex = HexFormat.of();
    byte[] identityPem = SecretFile.read(keys.resolve("identity.pem"));
    byte[] agreementPem = SecretFile.read(keys.resolve("agreement.pem"));
    try (AgreementKey agreement = AgreementKey.fromPem(agreementPem)) {
      IdentitySigner identity = IdentitySigner.fromPem(identityPem);
      TlsIdentity tls = TlsIdentity.read(keys.resolve("tls.p12"), keys.resolve("tls.passphrase"));
      return new GeneratedParty(
          new RingRecord.PartyEntry(
              name,
              role.label(),
              address,
              hex.formatHex(identity.publicKey().spki()),
              hex.formatHex(agreement.spki()),
              hex.formatHex(tls.certificate().getEncoded()),
              "",
              false),
          identity);
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a fresh certificate has no encoding", e);
    } finally {
      Arrays.fill(identityPem, (byte) 0);
      Arrays.fill(agreementPem, (byte) 0);
    }
  }

  RingRecord.PartyEntry entry() {
    return entry;
  }

  IdentitySigner identity() {
    return identity;
  }

  @Override
  public void close() {
    identity.close();
  }

  @Override
  public String toString() {
    return "GeneratedParty[" + entry.name() + ", redacted]";
  }
}
