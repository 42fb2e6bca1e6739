package io.countersign.admin.internal.backup.content;

import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.admin.internal.hosts.SecretMove;
import io.countersign.admin.internal.hosts.survey.SeenTokens;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/**
 * Records in a backup how the node protected its secrets, so that a restore can refuse to write
 * them with less protection.
 *
 * <p>It is stored as a file in the backup's content, because earlier releases refuse a header with
 * more fields. That file is in the directory {@code run}, which those releases delete on restoring.
 *
 * @param token true if an HSM (a PKCS#11 token) encrypted the secrets
 * @param passphraseElsewhere true if the key shares' passphrase was kept outside the node's
 *     directory
 * @param secrets the files of the backup that the node's settings name as secrets
 */
public record FormerProtection(boolean token, boolean passphraseElsewhere, List<String> secrets) {
  public static final String ENTRY = "run/protections";
  private static final int MAX_BYTES = 256 * 1024;

  public static FormerProtection read(InputStream entry) throws IOException {
    return Json.readIgnoringUnknown("backup", entry.readNBytes(MAX_BYTES), FormerProtection.class);
  }

  /**
   * Refuses to restore a party's secrets as plain files if they had more protection.
   *
   * @param recorded the protection that the backup records; empty if the backup is not decrypted
   *     yet, or an earlier release wrote it
   */
  public static void requireNone(
      RingFolder folder, Ring.Party party, Optional<FormerProtection> recorded) {
    if (!SecretMove.ROLES.contains(party.role())) {
      return;
    }
    String name = party.name();
    if (recorded.filter(FormerProtection::token).isPresent()
        || Files.exists(PartyDirectories.directory(folder, party).resolve(Protection.FILE))
        || new SeenTokens(folder).with(List.of()).contains(name)) {
      throw FirstToken.missing(name + " had a token");
    }
    if (recorded.filter(FormerProtection::passphraseElsewhere).isPresent()) {
      throw FirstToken.missing(name + " kept its shares' passphrase elsewhere");
    }
  }

  /** Returns what to tell the operator while nothing says how a party protected its secrets. */
  public static Optional<String> noticeIfUnknown(
      Ring.Party party, Optional<FormerProtection> recorded) {
    return recorded.isEmpty() && SecretMove.ROLES.contains(party.role())
        ? Optional.of(
            "The secrets of %s will be plain files in its directory. If a token protected them, or a passphrase was kept elsewhere, add --token URI --token-pin-file PINFILE"
                .formatted(party.name()))
        : Optional.empty();
  }
}
