package io.countersign.admin.internal.changes.party;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.guard.Destruction;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.internal.PartyFiles;
import io.countersign.deploy.tls.TlsIdentity;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * A party whose keys are made but not installed yet.
 *
 * @param path {@code HOME/joining/NAME}, which holds its keys and its join request
 */
public record Newcomer(Path path) {
  public static final String REQUEST = "request.join";
  private static final Duration VALIDITY = Duration.ofDays(825);

  public static Newcomer of(Path home, String name) {
    if (!Name.isValid(name)) {
      throw new AdminException(
          Reason.LOCAL,
          "a name has 1 to 32 of a-z, 0-9 and '-', got '" + Name.printable(name) + "'");
    }
    return new Newcomer(folderIn(home).resolve(name));
  }

  /** Returns the directory that holds all newcomers of a home. */
  public static Path folderIn(Path home) {
    return home.resolve("joining");
  }

  public boolean exists() {
    return Files.exists(path.resolve(REQUEST));
  }

  public Path keys() {
    return path.resolve("keys");
  }

  public JoinRequest request() throws IOException {
    return JoinRequest.read(path.resolve(REQUEST));
  }

  /**
   * Generates the keys and returns the signed join request. Existing keys are kept, because a
   * record may already list them.
   */
  public String create(Role role, String address, String api, Instant now) throws IOException {
    return create(role, address, api, Optional.empty(), FirstToken.NONE, now);
  }

  /**
   * Like {@link #create(Role, String, String, Instant)}.
   *
   * @param brought the file of an identity key to use instead of a new one
   */
  public String create(
      Role role, String address, String api, Optional<Path> brought, FirstToken token, Instant now)
      throws IOException {
    JoinRequest.requireAddresses(role, address, api);
    String name = String.valueOf(path.getFileName());
    if (exists()) {
      token.requireProtected(path, name, role);
    } else {
      Destruction.ofTree(path);
      token.warnIfPlain(path, name, role);
      token.enrol(path, name, role);
      PartyFiles.createKeys(
          name,
          role == Role.COORDINATOR ? List.of(Endpoint.parse(api).host()) : List.of(),
          PrivateFiles.folder(keys()),
          brought,
          now,
          VALIDITY);
      PrivateFiles.sync(keys());
    }
    HexFormat hex = HexFormat.of();
    byte[] pem = SecretFile.read(keys().resolve("agreement.pem"));
    try (IdentitySigner identity = PartyFiles.identity(keys());
        AgreementKey agreement = AgreementKey.fromPem(pem)) {
      byte[] tls =
          TlsIdentity.read(keys().resolve("tls.p12"), keys().resolve("tls.passphrase"))
              .certificate()
              .getEncoded();
      RingRecord.PartyEntry entry =
          new RingRecord.PartyEntry(
              name,
              role.label(),
              address,
              hex.formatHex(identity.publicKey().spki()),
              hex.formatHex(agreement.spki()),
              hex.formatHex(tls),
              "",
              false);
      Boolean hasToken = Protection.of(path).isPresent() ? true : null;
      String text =
          new JoinRequest(JoinRequest.VERSION, entry, api, hasToken).sign(identity) + "\n";
      PrivateFiles.replace(path.resolve(REQUEST), text);
      return text;
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a parsed certificate has no encoding", e);
    } finally {
      Arrays.fill(pem, (byte) 0);
    }
  }

  /** Returns true if the ring's current record lists these keys. */
  public boolean isIn(Ring ring) throws IOException {
    return exists() && PartyChanges.isListed(ring, request());
  }
}
