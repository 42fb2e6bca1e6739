package io.countersign.assessment.internal.facts;

import io.countersign.assessment.internal.Wording;
import io.countersign.protocol.engine.internal.token.TokenProblem;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.internal.backup.CopyReceipts;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.node.DeviceToken;
import java.util.List;
import java.util.Optional;

/**
 * Tells which nodes keep their secrets under a PKCS#11 token (an HSM or TPM), and which have a
 * usable backup. Cures consult it, so that a restored or replaced node keeps both protections.
 *
 * <p>A renewing backup is one that its node's host rewrites by itself and sends to a store on
 * another host. A receipt is the host's signed statement that a backup's file exists.
 *
 * @param tokens the last report of each device that has a token
 * @param receipts empty to assume that each backup in the ring's record has a file
 */
public record TokensAndBackups(
    Ring ring, List<DeviceToken> tokens, Optional<CopyReceipts> receipts) {
  public static final List<String> TOKEN_OPTIONS =
      List.of("--token", "URI", "--token-pin-file", "PINFILE");

  /** Returns what the ring's record alone shows: its backups, and no tokens. */
  public static TokensAndBackups of(Ring ring) {
    return new TokensAndBackups(ring, List.of(), Optional.empty());
  }

  /** Returns a report of a node's token that has only its state. */
  public static DeviceToken token(String node, String state) {
    return new DeviceToken(node, state, "", "");
  }

  /** Returns true if a device on the node's host reports a token. */
  public boolean hasToken(String node) {
    List<String> site = RingKind.of(ring).installedWith(node);
    return tokens.stream().map(DeviceToken::device).anyMatch(site::contains);
  }

  /** Returns the options that keep a node's secrets under its token; none if it has no token. */
  public List<String> tokenOptions(String node) {
    return hasToken(node) ? TOKEN_OPTIONS : List.of();
  }

  /** Returns true if a token cannot decrypt its device's files. A slow token still can. */
  static boolean hasFailed(DeviceToken token) {
    return token.problem().filter(problem -> problem != TokenProblem.SLOW).isPresent();
  }

  /** Returns the unrevoked devices whose token has failed. They lose their shares if they stop. */
  public List<String> devicesWithFailedToken() {
    return tokens.stream()
        .filter(TokensAndBackups::hasFailed)
        .map(DeviceToken::device)
        .filter(device -> !ring.revokes(device))
        .sorted()
        .toList();
  }

  /** Returns true if the node's host reports that it cannot write to its backup store. */
  public boolean storeFails(String node) {
    return receipts.filter(known -> known.report(ring, node).storeFails()).isPresent();
  }

  /** Returns true if the ring's record lists a renewing backup of the node. */
  public boolean renews(String node) {
    return RenewingBackups.of(ring, node).isPresent();
  }

  /** Returns a node's listed backup with its present keys, preferably one that renews itself. */
  public Optional<CopyState> backup(String node) {
    return ring.policy().custody().copiesOf(node).stream()
        .map(copy -> CopyState.of(ring, copy))
        .filter(copy -> copy.kind().equals(Custody.Copy.BACKUP) && copy.restorable())
        .reduce((earlier, later) -> earlier.renews() ? earlier : later);
  }

  /**
   * Returns true if the node's backup is restorable. If receipts are known, one must confirm its
   * file.
   */
  public boolean hasConfirmedBackup(String node) {
    return backup(node)
        .map(copy -> receipts.map(known -> known.judge(ring, copy)).orElse(copy))
        .filter(CopyState::restorable)
        .isPresent();
  }

  /** Returns where a node's backup is, as a clause after a semicolon; or nothing. */
  public String backupClause(String node) {
    return backup(node)
        .map(copy ->
            "; its backup %s, which %d of %s open, %s"
                .formatted(copy.id(), copy.need(), Wording.list(custodians(copy)), location(copy)))
        .orElse("");
  }

  private String location(CopyState copy) {
    if (hasConfirmedBackup(copy.party())) {
      return copy.renews() ? "is on its host and in its store" : "is current";
    }
    if (receipts.filter(known -> known.isOnHost(ring, copy.party())).isPresent()) {
      return "is current only on its host";
    }
    return copy.renews() ? "may be current only on its host" : "has no confirmed file";
  }

  /** Returns the people whose present cards help to open a backup. */
  public static List<String> custodians(CopyState copy) {
    return copy.custodians().stream().filter(one -> !copy.formerCards().contains(one)).toList();
  }
}
