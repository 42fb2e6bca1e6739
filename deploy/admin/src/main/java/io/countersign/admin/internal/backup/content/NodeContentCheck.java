package io.countersign.admin.internal.backup.content;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.backup.format.Archive;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.internal.KeyFiles;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.io.KeyStores;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Checks that a node's backup has the settings and the private keys (identity, key agreement and
 * TLS) that the ring's record expects. Checking the key shares is not enough, because a thief of
 * the node's identity key can sign a backup that has the true shares and nothing else.
 *
 * <p>The caller passes each file of the backup to {@link #entry}, and then calls {@link #require}.
 * The keys stay in memory. {@link NodeConfigReader} checks that the files named in the settings
 * exist, so it gets a temporary directory in which every secret is a placeholder.
 */
public final class NodeContentCheck implements Archive.Visitor {
  private static final String SETTINGS = "node.conf";
  private static final int MAX_BYTES = 1 << 20;
  private static final byte[] PLACEHOLDER = {'-'};

  private final List<String> names = new ArrayList<>();
  private final Map<String, byte[]> files = new HashMap<>();

  @Override
  public void entry(String name, InputStream content) throws IOException {
    names.add(name);
    if (isPublic(name) || name.startsWith("keys/")) {
      files.put(name, content.readNBytes(MAX_BYTES));
    }
  }

  private static boolean isPublic(String name) {
    return name.equals(SETTINGS) || name.equals(FormerProtection.ENTRY);
  }

  /** Wipes the keys. */
  void forget() {
    files.values().forEach(content -> Arrays.fill(content, (byte) 0));
  }

  /** Throws an {@link AdminException} unless the settings and keys fit the record. */
  public void require(Ring ring, String name, Path file) throws IOException {
    Ring.Party party = PartyDirectories.requireEligible(ring, name);
    Path directory =
        PrivateFiles.temporary(Path.of(System.getProperty("java.io.tmpdir")), "countersign-proof")
            .toAbsolutePath()
            .normalize();
    try {
      NodeConfig node = settings(directory);
      var _ = new RestoredSettings(directory).require(node, party.name());
      requireSettingsMatch(ring, party, node, directory);
      try (IdentitySigner key = IdentitySigner.fromPem(content(directory, node.identity()))) {
        check(key.publicKey().serial().equals(party.serial()), "its identity key");
      }
      try (AgreementKey key = AgreementKey.fromPem(content(directory, node.agreement()))) {
        check(Octets.of(key.spki()).equals(party.agreement()), "its agreement key");
      }
      requireTls(party, node.tls(), directory);
    } catch (AdminException
        | ConfigException
        | EvidenceException
        | GeneralSecurityException
        | IllegalArgumentException
        | IOException e) {
      throw new AdminException(
          Reason.INTEGRITY,
          "%s cannot be restored (%s): prune nothing, keep the earlier files, and find out who wrote this one"
              .formatted(file, Causes.of(e)));
    } finally {
      PrivateFiles.deleteTree(directory);
    }
  }

  /** Unpacks the settings, with placeholders for the other files, and parses them. */
  private NodeConfig settings(Path directory) throws IOException {
    Archive.Visitor unpacker = Archive.into(directory);
    for (String name : names) {
      byte[] content = isPublic(name) ? content(name) : PLACEHOLDER;
      if (name.equals(FormerProtection.ENTRY)) {
        var _ = FormerProtection.read(new ByteArrayInputStream(content));
      }
      unpacker.entry(name, new ByteArrayInputStream(content));
    }
    PrivateFiles.create(directory.resolve(PartyContent.RECORD), PLACEHOLDER);
    return NodeConfigReader.read(directory.resolve(SETTINGS));
  }

  private static void requireSettingsMatch(
      Ring ring, Ring.Party party, NodeConfig node, Path directory) {
    check(node.ring().equals(ring.name()) && node.recordPin().equals(ring.genesis()), "its ring");
    check(node.role() == party.role(), "its role");
    check(
        ring.history(party.name()).stream()
            .anyMatch(version -> version.address().equals(node.listen().toString())),
        "its address");
    boolean guarded = ring.guard(party.name()).isPresent();
    if (node.part() instanceof NodeConfig.DevicePart device) {
      check(device.guard().isPresent() == guarded, "its guard");
      check(
          device.shares().equals(directory.resolve(PartyContent.SHARES))
              && device.passphrase().file().equals(directory.resolve(PartyContent.PASSPHRASE)),
          "the place of its shares");
    } else if (node.part() instanceof NodeConfig.ServicePart service) {
      check(service.guard().isPresent() == guarded, "its guard");
    }
  }

  /**
   * Checks that the configured key store opens, and that it or a renewed one beside it has a TLS
   * key that the record pins.
   */
  private void requireTls(Ring.Party party, KeyFiles.Tls tls, Path directory)
      throws IOException, GeneralSecurityException {
    char[] passphrase =
        new String(content(directory, tls.passphraseFile()), StandardCharsets.UTF_8)
            .lines()
            .findFirst()
            .orElse("")
            .toCharArray();
    try {
      boolean found = isPinned(party, content(directory, tls.keystore()), passphrase);
      String stem = ("keys/" + tls.keystore().getFileName()).replaceFirst("\\.p12$", "-");
      for (String name : names) {
        if (!found && name.startsWith(stem) && name.matches("[^/]+/[^/]+\\.p12")) {
          try {
            found = isPinned(party, content(name), passphrase);
          } catch (IOException | GeneralSecurityException halfWritten) {
            // A node skips such a file too.
          }
        }
      }
      check(found, "its TLS key");
    } finally {
      Arrays.fill(passphrase, '\0');
    }
  }

  /**
   * Returns true if a key store has the private key of the party's present or former certificate.
   */
  private static boolean isPinned(Ring.Party party, byte[] keystore, char[] passphrase)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    KeyStores.load(store, new ByteArrayInputStream(keystore), passphrase);
    String alias = store.size() == 1 ? store.aliases().nextElement() : "";
    if (!(store.getKey(alias, passphrase) instanceof PrivateKey key)
        || !(store.getCertificate(alias) instanceof X509Certificate certificate)) {
      throw new IOException("a key store does not hold one key with its certificate");
    }
    PublicKey publicKey = certificate.getPublicKey();
    // A key store can pair the true certificate with any key.
    Signature trial =
        Signature.getInstance(
            key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
    trial.initSign(key);
    byte[] signature = trial.sign();
    trial.initVerify(publicKey);
    return trial.verify(signature)
        && Stream.concat(Stream.of(party.tls()), party.formerTls().stream())
            .anyMatch(pinned -> pinned.getPublicKey().equals(publicKey));
  }

  private byte[] content(Path directory, Path file) throws IOException {
    return content(directory.relativize(file).toString().replace('\\', '/'));
  }

  private byte[] content(String name) throws IOException {
    byte[] content = files.get(name);
    if (content == null) {
      throw new IOException(name + " is not among its keys");
    }
    return content;
  }

  private static void check(boolean fits, String what) {
    if (!fits) {
      throw new AdminException(Reason.INTEGRITY, what + " does not fit the ring's record");
    }
  }
}
