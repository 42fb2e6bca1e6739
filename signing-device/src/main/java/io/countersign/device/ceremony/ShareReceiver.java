package io.countersign.device.ceremony;

import io.countersign.device.ShareVault;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Deal;
import io.countersign.protocol.ceremony.Members;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.ceremony.ShareDescription;
import io.countersign.protocol.ceremony.SharePacket;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ScryptCost;
import io.countersign.protocol.engine.ShareFileException;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.ed25519.Sodium;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.DealtShare;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Receives a device's shares in a ceremony. It decrypts each one, verifies it against the public
 * sharing data, and writes all under the device's passphrase to a directory that is renamed into
 * place when complete. It reads them back before confirming that it holds them.
 *
 * <p>Secrets: the shares, in arrays that are wiped, and in the engine.
 */
final class ShareReceiver {
  private static final String PART = ".part";

  private final SeatMessages messages;
  private final Plan plan;
  private final Deal deal;
  private final SeatWorker.Places places;
  private final SecretArithmetic engine;
  private final ScryptCost cost;
  private final String serial;

  ShareReceiver(
      SeatMessages messages, SeatWorker.Places places, SecretArithmetic engine, ScryptCost cost) {
    this.messages = messages;
    this.plan = messages.board().plan();
    this.deal = messages.board().deal().orElseThrow();
    this.places = places;
    this.engine = engine;
    this.cost = cost;
    this.serial = messages.board().members().orElseThrow().of(messages.name()).identity().serial();
  }

  /**
   * Stores and verifies the shares, and returns the confirmation.
   *
   * @throws CeremonyException {@code ceremony:share}, naming the lead, if a share is wrong
   * @throws IOException on an I/O error, or if the directory holds other shares
   */
  CeremonyMessage take() throws IOException {
    if (keys().stream().anyMatch(key -> KeyType.ofBits(key.bits()).needsSodium())
        && !Sodium.isUsable()) {
      throw new IOException(Sodium.MISSING);
    }
    try (Passphrase passphrase = places.openPassphrase()) {
      if (!Files.exists(places.shares())) {
        write(passphrase);
      }
      verify(passphrase);
      return messages.holds();
    }
  }

  private List<PlanKey> keys() {
    return plan.keys().stream().filter(key -> key.indexOf(places.name()).isPresent()).toList();
  }

  private void write(Passphrase passphrase) throws IOException {
    Path part = places.shares().resolveSibling(places.shares().getFileName() + PART);
    discard(part);
    try (SeatSecrets secrets = SeatSecrets.read(places.secrets());
        AgreementKey own = secrets.key();
        VaultKey vault = vault(passphrase)) {
      for (PlanKey key : keys()) {
        if (key.hasDealer()) {
          write(part, key, own, vault);
        } else {
          try (SecretInteger share = new Contributor(messages, own, engine).share(key)) {
            ShareVault.write(
                part,
                key.name(),
                serial,
                deal.records(key.name()).values().iterator().next(),
                share,
                vault);
          }
        }
      }
    }
    DurableFiles.move(part, places.shares());
  }

  /** Further keys join the device's vault, because each vault costs a run of scrypt at start-up. */
  private VaultKey vault(Passphrase passphrase) throws IOException {
    if (places.earlierShares().isPresent()) {
      try {
        return ShareVault.sealingKey(places.earlierShares().get(), passphrase, engine);
      } catch (ShareFileException.Damaged | ShareFileException.NotReadable unusable) {
        // The device reports that file. It need not keep the new key from being made.
      } catch (ShareFileException.WrongPassphrase wrong) {
        throw new IOException(
            "the passphrase of %s does not open its shares in %s: put back the right one, then start this seat again"
                .formatted(places.name(), places.earlierShares().get()),
            wrong);
      }
    }
    return ShareSealing.newVault(passphrase, cost, engine);
  }

  /** Deletes the remains of an interrupted run. */
  private static void discard(Path part) throws IOException {
    if (Files.exists(part)) {
      try (Stream<Path> files = Files.list(part)) {
        for (Path file : files.toList()) {
          Files.delete(file);
        }
      }
      Files.delete(part);
    }
  }

  private void write(Path folder, PlanKey key, AgreementKey own, VaultKey vault)
      throws IOException {
    int index = key.indexOf(places.name()).orElseThrow();
    Collection<PublicRecord> records = deal.records(key.name()).values();
    byte[] packet = open(key, index, own);
    try {
      List<DealtShare> shares =
          SharePacket.unpack(ShareDescription.of(plan, key, records, index), records, packet);
      try {
        for (DealtShare share : shares) {
          check(share);
          ShareVault.write(folder, key.name(), serial, share, vault);
        }
      } finally {
        shares.forEach(DealtShare::close);
      }
    } catch (EvidenceException | CheckFailed e) {
      throw wrong(key, String.valueOf(e.getMessage()));
    } finally {
      Arrays.fill(packet, (byte) 0);
    }
  }

  private byte[] open(PlanKey key, int index, AgreementKey own) {
    Members.Member lead = messages.board().members().orElseThrow().of(plan.leadOf(key));
    return deal.share(key.name(), index)
        .open(messages.from(lead.name(), LeadDealer.share(key)), own, LeadDealer.publicKey(lead))
        .orElseThrow(() -> wrong(key, "it was not sealed to this device"));
  }

  private void check(DealtShare share) {
    try (KeyShare loaded = share.load(engine)) {
      loaded.checkAgainst(share.record());
    }
  }

  private CeremonyException wrong(PlanKey key, String how) {
    return new CeremonyException(
        "ceremony:share",
        plan.leadOf(key),
        "the share of %s for %s is wrong: %s".formatted(key.name(), places.name(), how));
  }

  /** Reads the shares back from disk and verifies them, since the device will sign with these. */
  private void verify(Passphrase passphrase) throws IOException {
    String first = keys().get(0).name();
    PublicRecord any = deal.records(first).values().iterator().next();
    try (VaultKey vault = ShareVault.vaultKey(places.shares(), first, any, passphrase, engine)) {
      for (PlanKey key : keys()) {
        for (PublicRecord record : deal.records(key.name()).values()) {
          ShareVault.load(
                  places.shares(),
                  key.name(),
                  serial,
                  record,
                  key.indexOf(places.name()).orElseThrow(),
                  vault)
              .close();
        }
      }
    } catch (CheckFailed | ShareFileException e) {
      throw new IOException(
          places.shares()
              + " has other shares than those of this ceremony: move that folder away, then start"
              + " this seat again",
          e);
    }
  }
}
