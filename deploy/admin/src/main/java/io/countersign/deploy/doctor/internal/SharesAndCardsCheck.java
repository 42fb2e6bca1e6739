package io.countersign.deploy.doctor.internal;

import io.countersign.agent.CardException;
import io.countersign.agent.PinFile;
import io.countersign.agent.internal.CardLocation;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.doctor.Diagnosis;
import io.countersign.deploy.doctor.Diagnosis.Verdict;
import io.countersign.deploy.tls.TlsException;
import io.countersign.device.ShareVault;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.ShareFileException;
import io.countersign.protocol.engine.internal.Vaults;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that a device's passphrase opens its share files, or that the PINs of an approvers' node
 * open its cards.
 *
 * <p>Secrets: the vault key or a card, during the check. No share is decrypted: only the device
 * does that, under its guard.
 */
final class SharesAndCardsCheck {
  private SharesAndCardsCheck() {}

  /**
   * @param soon cards that expire before this time are reported
   */
  static List<Diagnosis> of(NodeConfig config, Ring ring, Instant soon) {
    if (config.part() instanceof NodeConfig.DevicePart device) {
      return Stream.concat(
              Stream.of(shares(config.node(), device, ring)), beside(config, device, ring).stream())
          .toList();
    }
    if (config.part() instanceof NodeConfig.AgentsPart agents) {
      return agents.cards().stream().map(files -> card(files, ring, soon)).toList();
    }
    return List.of();
  }

  /** Warns if a copy of the device's directory gives a share. */
  private static Optional<Diagnosis> beside(
      NodeConfig config, NodeConfig.DevicePart device, Ring ring) {
    List<String> keys =
        ring.keysOf(config.node()).stream()
            .map(Ring.KeySet::name)
            .filter(key -> !ring.policy().custody().isLocked(key))
            .toList();
    Path folder = device.shares().toAbsolutePath().resolveSibling("");
    return device
        .passphrase()
        .plainFile()
        .filter(file -> !keys.isEmpty() && file.toAbsolutePath().startsWith(folder))
        .filter(SharesAndCardsCheck::isPlain)
        .map(file ->
            Diagnoses.of(
                "passphrase",
                Verdict.NOTE,
                "lies beside the shares of %s, so a copy of the device's directory gives them away:"
                        .formatted(String.join(", ", keys))
                    + " fine for a trial ring; otherwise run countersign node protect"));
  }

  private static boolean isPlain(Path file) {
    try {
      return !ProtectedFiles.isEncrypted(file);
    } catch (IOException e) {
      return false; // The check of the shares reports it.
    }
  }

  private static Diagnosis shares(String name, NodeConfig.DevicePart device, Ring ring) {
    if (!device.passphrase().isReachable()) {
      return Diagnoses.of(
          "shares",
          Verdict.NOTE,
          "not checked, because only the device's unit has the credential %s: run countersign ring rehearse"
              .formatted(device.passphrase().credential()));
    }
    List<String> held = new ArrayList<>();
    List<String> locked = new ArrayList<>();
    List<String> missed = new ArrayList<>();
    Set<ByteBuffer> opened = new HashSet<>();
    try (Passphrase passphrase = device.passphrase().open()) {
      for (Ring.KeySet key : ring.keysOf(name)) {
        if (ShareVault.isLocked(device.shares(), key.name())) {
          locked.add(key.name());
          continue;
        }
        for (PublicRecord record : key.families().values()) {
          if (KeyEpochs.absent(ring, key.name()).contains(name)
              && !ShareVault.has(device.shares(), key.name(), record)) {
            missed.add(key.name());
            continue;
          }
          // Each derivation is a run of scrypt, and the keys of one ceremony share a vault.
          Set<ByteBuffer> vaults =
              Vaults.of(device.shares(), key.name() + "-" + record.family().label() + "-");
          if (vaults.size() > 1 || opened.addAll(vaults) || held.isEmpty()) {
            ShareVault.vaultKey(device.shares(), key.name(), record, passphrase, Engines.best())
                .close();
          }
          String share = key.name() + "/" + record.family().label();
          if (!ShareVault.has(device.shares(), key.name(), record)) {
            return Diagnoses.wrong(
                "shares",
                "a file of share %s in %s is missing, damaged or outdated: put back the device's newest directory, or start it and follow 'countersign status' at a requester"
                    .formatted(share, device.shares()));
          }
          held.add(share);
        }
      }
      if (!missed.isEmpty()) {
        return Diagnoses.of(
            "shares",
            Verdict.NOTE,
            "it missed the last resharing of %s, and is catching up: keep it running"
                .formatted(missed));
      }
      return Diagnoses.good(
          "shares",
          held
              + " open with their passphrase"
              + (locked.isEmpty()
                  ? ""
                  : "; " + locked + " are locked by approvers, and not checked"));
    } catch (NoSuchFileException e) {
      return Diagnoses.wrong(
          "shares", e.getFile() + " is missing: restore it from the device's backup");
    } catch (ShareFileException | TlsException e) {
      return Diagnoses.wrong("shares", device.shares() + ": " + e.getMessage());
    } catch (IOException e) {
      return Diagnoses.wrong("shares", device.shares() + " cannot be read: " + Causes.of(e));
    }
  }

  private static Diagnosis ending(String subject, Instant end) {
    return Diagnoses.of(subject, Verdict.NOTE, "it is valid until " + end + ": " + Diagnoses.RENEW);
  }

  private static Diagnosis card(NodeConfig.CardFiles files, Ring ring, Instant soon) {
    String subject = "card of " + files.agent();
    char[] pin = new char[0];
    try {
      pin = PinFile.read(files.pinFile());
      CardLocation.of(files.card()).open(files.agent(), pin).close();
      return ring.agent(files.agent())
          .filter(agent -> !ring.revokes(agent) && agent.notAfter() < soon.getEpochSecond())
          .map(agent -> Instant.ofEpochSecond(agent.notAfter()))
          .map(end -> ending(subject, end))
          .orElse(Diagnoses.good(subject, "opens with its PIN"));
    } catch (CardException e) {
      return Diagnoses.wrong(subject, String.valueOf(e.getMessage()));
    } finally {
      Arrays.fill(pin, '\0');
    }
  }
}
