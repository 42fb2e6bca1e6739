package io.countersign.admin.internal.setup;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.deploy.ceremony.ExistingKey;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.ceremony.internal.KeyCheck;
import io.countersign.deploy.config.RingFileReader;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Keeps the identity of the existing keys that a ceremony imports. It stops the ceremony if a key
 * is not the published one, and afterwards saves each OpenPGP certificate with the requester on
 * this machine. The ring's records lack an OpenPGP key's creation time, so its fingerprint depends
 * on that certificate.
 */
public final class ImportedKeys implements KeyCheck {
  private final Plan plan;
  private final Map<String, PublishedKey> published = new HashMap<>();
  private final Map<String, Octets> certificates = new HashMap<>();

  private ImportedKeys(Plan plan) {
    this.plan = plan;
  }

  /**
   * Reads the published files, and opens the private keys that this machine deals. A missing file
   * or passphrase therefore shows before anybody joins.
   *
   * @param file the ring file or the plan
   * @param seats the parties that run on this machine
   */
  public static ImportedKeys read(Path file, Plan plan, List<Plan.Seat> seats, Consumer<String> say)
      throws IOException, InterruptedException {
    ImportedKeys keys = new ImportedKeys(plan);
    for (Map.Entry<String, Path> named : publishedFiles(file, plan).entrySet()) {
      PublishedKey one = PublishedKey.read(named.getValue());
      keys.published.put(named.getKey(), one);
      if (one.isOpenPgp()) {
        keys.certificates.put(named.getKey(), one.content());
      }
    }
    for (PlanKey key : plan.keys()) {
      if (key.existed() && seats.stream().anyMatch(one -> one.name().equals(plan.leadOf(key)))) {
        ExistingKey.inspect(key, say)
            .ifPresent(found -> {
              keys.require(key.name(), found.key());
              keys.certificates.putIfAbsent(key.name(), found.certificate());
            });
      }
    }
    return keys;
  }

  /** Returns the published file of each imported key, from its entry or from the block setup. */
  private static Map<String, Path> publishedFiles(Path file, Plan plan) throws IOException {
    Map<String, Path> files = new HashMap<>();
    if (PlanFile.isOfOneCeremony(file)) {
      return files;
    }
    Optional<SetupBlock> setup = SetupBlock.in(file).filter(one -> one.published().isPresent());
    setup.ifPresent(one ->
        one.groups().stream()
            .flatMap(group -> SetupBlock.keyOf(group, plan.access().policy()).stream())
            .filter(name -> plan.key(name).existed())
            .forEach(name -> files.put(name, one.published().orElseThrow())));
    files.putAll(RingFileReader.published(file, plan));
    return files;
  }

  @Override
  public Optional<String> objection(String name, PublicKey key) {
    return Optional.ofNullable(published.get(name))
        .filter(one -> !one.holds(key))
        .map(one ->
            "the imported key %s is not the one in %s: correct import or published in the ring file"
                .formatted(name, one.file().getFileName()));
  }

  private void require(String name, PublicKey key) {
    Optional<String> objection = objection(name, key);
    if (objection.isPresent()) {
      throw new AdminException(Reason.LOCAL, objection.get());
    }
  }

  /**
   * Saves the certificates with the new ring's requester, which uploads them at their first use.
   */
  public void keep(Path home) throws IOException {
    RingFolder folder = RingFolder.of(home, plan.ring());
    if (certificates.isEmpty() || !folder.hasRequester()) {
      return;
    }
    try (Session session = Session.open(folder)) {
      for (Map.Entry<String, Octets> one : certificates.entrySet()) {
        PublicKey key = session.key(one.getKey()).verificationKey();
        require(one.getKey(), key);
        KeyCertificates.keep(folder.clientConfig(), key, one.getValue());
      }
    }
  }
}
