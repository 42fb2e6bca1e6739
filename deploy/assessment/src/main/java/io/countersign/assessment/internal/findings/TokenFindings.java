package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Stage;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.assessment.internal.cures.Replacement;
import io.countersign.assessment.internal.cures.Restoring;
import io.countersign.assessment.internal.facts.Facts;
import io.countersign.assessment.internal.facts.RingHosts;
import io.countersign.assessment.internal.facts.Share;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.assessment.internal.facts.TokensAndBackups;
import io.countersign.protocol.engine.internal.token.TokenProblem;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.node.DeviceToken;
import io.countersign.protocol.internal.record.RingSites;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reports for {@code status} the problems of the PKCS#11 tokens that protect the signing devices'
 * secrets: a token that fails, a key that would be lost with the tokens for lack of a backup, and
 * one token that opens enough shares to sign.
 */
public final class TokenFindings {
  /** The findings that a failed token also causes, since the device cannot open its files. */
  private static final Set<FindingCause> SYMPTOMS =
      Set.of(
          FindingCause.DEVICE_DISARMED,
          FindingCause.SHARE_UNUSABLE,
          FindingCause.SHARE_NOT_STORED,
          FindingCause.SHARE_BEHIND);

  private final Shares shares;
  private final Ring ring;
  private final TokensAndBackups tokensAndBackups;
  private final List<CopyState> backups;
  private final Map<String, DeviceToken> tokens = new TreeMap<>();

  public TokenFindings(Shares shares, Facts facts) {
    this.shares = shares;
    this.ring = shares.ring();
    this.backups = facts.receipts().isPresent() ? facts.copies() : CopyState.all(ring);
    this.tokensAndBackups = shares.tokensAndBackups();
    tokensAndBackups.tokens().forEach(token -> tokens.put(token.device(), token));
  }

  /** Adds these findings to those of devices and backups, and removes their symptoms. */
  public void explain(List<Finding> findings) {
    if (tokens.isEmpty()) {
      return;
    }

    for (DeviceToken token : tokens.values()) {
      token
          .problem()
          .map(problem -> tokenFinding(token.device(), problem))
          .ifPresent(found -> {
            findings.removeIf(one ->
                found.state().isFault()
                    && one.subject().equals(found.subject())
                    && SYMPTOMS.stream().anyMatch(one::has));
            findings.add(found);
          });
    }
    withoutBackup(findings).ifPresent(findings::add);
    if (!tokensAndBackups.devicesWithFailedToken().isEmpty()) {
      return; // The remaining advice stops devices.
    }
    tokens.values().stream()
        .filter(token -> !token.key().isEmpty())
        .map(this::usersOf)
        .distinct()
        .flatMap(users -> sharedToken(users).stream())
        .forEach(findings::add);
  }

  /** Returns the steps that move each device under a token of its own. */
  private List<Step> moveUnderOwnTokens(List<String> devices) {
    return devices.stream()
        .flatMap(device -> ProtectionFindings.moveUnderToken(ring, device).stream())
        .map(step -> step.in(Stage.LAST))
        .toList();
  }

  private Finding tokenFinding(String device, TokenProblem problem) {
    List<Ring.KeySet> keys = shares.livingAt(device);
    String effect;
    if (problem == TokenProblem.SLOW) {
      effect = ", which delays starting and arming, but not signing";
    } else if (keys.stream().anyMatch(key -> shares.of(key, device) == Share.USABLE)) {
      effect = "; it keeps its open shares only until it stops or disarms";
    } else {
      effect = ", so it cannot open its shares" + shares.effect(keys);
    }
    return new TokenTrouble(ring, device, problem)
        .finding(
            "device " + device,
            effect + (problem == TokenProblem.SLOW ? "" : tokensAndBackups.backupClause(device)),
            afterLoss(device));
  }

  /**
   * Returns the steps for a device whose token's key is lost: a restore if possible, or else a
   * replacement.
   */
  private List<Step> afterLoss(String device) {
    if (!isRestorable(device)) {
      return tokensAndBackups.devicesWithFailedToken().stream().anyMatch(this::isRestorable)
          ? List.of(keepRunningAndAskAgain(device))
          : replacing(device);
    }
    // An approvers' node in use may have another token, and keys that no backup has.
    List<Step> steps =
        new ArrayList<>(
            new Restoring(tokensAndBackups)
                .inPlace(device, other -> RingSites.isUnused(ring, other)));
    RingSites.approvers(ring, device)
        .filter(node -> !RingSites.isUnused(ring, node))
        .ifPresent(node -> steps.add(Cures.at(ring, node, Step.run("doctor")).in(Stage.REVIEW)));
    if (!tokensAndBackups.hasConfirmedBackup(device)) {
      replacing(device)
          .forEach(step -> steps.add(step.given("no file of it is left").in(Stage.FALLBACK)));
    }
    return steps;
  }

  /**
   * Returns true if a backup has all of a device's shares. A renewing one is written on its host
   * even while the store fails.
   */
  private boolean isRestorable(String device) {
    return tokensAndBackups.backup(device).filter(CopyState::renews).isPresent()
        || shares.livingAt(device).stream().allMatch(key -> isSaved(key, device));
  }

  /**
   * Returns the steps that replace all devices with a failed token together, because none of them
   * could keep a new share.
   */
  private List<Step> replacing(String device) {
    if (isBeingReplaced(device)) {
      return List.of(
          Step.byHand(
                  "keep %s running until the resharings that replace it have ended"
                      .formatted(device))
              .in(Stage.REVIEW));
    }
    List<String> old =
        Stream.of(
                tokensAndBackups.devicesWithFailedToken(),
                List.of(device),
                DeviceFindings.broken(shares))
            .flatMap(List::stream)
            .distinct()
            .toList();
    Replacement replacement = new Replacement(shares, old);
    if (!replacement.isPossible()) {
      return List.of(
          Step.byHand(
              "nothing helps but the original token or a backup of %s, because too few devices have open shares to deal new ones"
                  .formatted(device)));
    }
    return shares.livingAt(device).stream().allMatch(this::canBeResharedNow)
        ? replacement.whileRunning()
        : List.of(keepRunningAndAskAgain(device));
  }

  private boolean canBeResharedNow(Ring.KeySet key) {
    int usable = shares.holders(key, Share.USABLE::equals).size();
    return usable >= key.record().threshold() && shares.holders(key, Share.AWAY::equals).isEmpty();
  }

  /**
   * Returns true if each of a device's keys has a pending resharing that omits all failed tokens.
   */
  private boolean isBeingReplaced(String device) {
    List<Ring.KeySet> keys = shares.livingAt(device);
    return !keys.isEmpty()
        && keys.stream()
            .map(key -> ring.policy().custody().reshare(key.name()))
            .allMatch(order -> order.filter(this::omitsFailedTokens).isPresent());
  }

  private boolean omitsFailedTokens(Custody.Reshare order) {
    return tokensAndBackups.devicesWithFailedToken().stream()
        .allMatch(device -> order.holder(device).isEmpty());
  }

  private static Step keepRunningAndAskAgain(String device) {
    return Step.byHand(
            "keep %s running, because no backup has all its shares; bring back the other devices, and ask again"
                .formatted(device))
        .in(Stage.REVIEW);
  }

  /** Returns true if a listed copy has the share, and its file is known to exist. */
  private boolean isSaved(Ring.KeySet key, String device) {
    if (shares.isInBackup(key, device)
        && tokensAndBackups.receipts().filter(known -> known.isOnHost(ring, device)).isPresent()) {
      return true;
    }
    return shares.isInBackup(key, device)
        && ring.policy().custody().copiesOf(device).stream()
            .filter(copy -> CopyState.usableKeys(ring, copy).contains(key))
            .flatMap(copy -> backups.stream().filter(judged -> judged.id().equals(copy.id())))
            .anyMatch(copy -> copy.restorable() || copy.state().equals(CopyState.PARTLY_STALE));
  }

  /** Returns the keys that would have too few shares if all tokens were lost. */
  private List<Ring.KeySet> lostWithTokens() {
    return shares.living().stream()
        .filter(key -> countSharesWithoutTokens(key) < key.record().threshold())
        .toList();
  }

  private long countSharesWithoutTokens(Ring.KeySet key) {
    List<String> missedLastResharing = KeyEpochs.absent(ring, key.name());
    return shares.holders(key).stream()
        .filter(device -> !missedLastResharing.contains(device))
        .filter(device -> !tokens.containsKey(device) || isSaved(key, device))
        .count();
  }

  /**
   * Returns the finding for the keys that depend on tokens, because backups of their shares are
   * missing.
   */
  private Optional<Finding> withoutBackup(List<Finding> others) {
    List<Ring.KeySet> keys = lostWithTokens();
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    List<String> devices =
        tokens.keySet().stream()
            .filter(device ->
                keys.stream()
                    .anyMatch(key -> key.indexOf(device).isPresent() && !isSaved(key, device)))
            .toList();
    // The cure of a failed device comes first, and may replace it.
    boolean allDevicesWork =
        tokensAndBackups.devicesWithFailedToken().isEmpty()
            && keys.stream()
                .allMatch(key ->
                    shares
                        .holders(key, share -> share == Share.AWAY || share.isBroken())
                        .isEmpty());
    List<Step> cure =
        allDevicesWork
            ? BackupFindings.stepsToBackUp(shares, devices, others)
            : List.of(Cures.REVIEW);
    boolean isRenewalUnderWay = cure.equals(List.of(RenewalFindings.WAIT));
    return Optional.of(
        new Finding(
            FindingCause.TOKEN_WITHOUT_BACKUP,
            Wording.keys(keys),
            isRenewalUnderWay ? Finding.State.ADVICE : Finding.State.NEEDS_STEP,
            "would be lost with the devices' tokens, because no confirmed backup has the present shares of "
                + Wording.list(devices),
            cure));
  }

  /** Returns the devices that use the same token, or copies of one key. */
  private List<String> usersOf(DeviceToken token) {
    return tokens.values().stream()
        .filter(other ->
            other.key().equals(token.key()) || tokenIdentity(other).equals(tokenIdentity(token)))
        .map(DeviceToken::device)
        .toList();
  }

  /**
   * Returns a text that tells tokens apart. Those without a serial number, such as TPMs, differ
   * only by their host.
   */
  private String tokenIdentity(DeviceToken token) {
    return token.description().matches(".*[ ,]0*")
        ? token.description() + " at " + ring.party(token.device()).map(RingHosts::host).orElse("")
        : token.description();
  }

  /** Returns a finding if the devices that share one token hold enough shares to sign. */
  private Optional<Finding> sharedToken(List<String> users) {
    List<Ring.KeySet> keys =
        shares.living().stream()
            .filter(key ->
                shares.holders(key).stream().filter(users::contains).count()
                    >= Math.max(2, key.record().threshold()))
            .toList();
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    List<Step> cure = moveUnderOwnTokens(users.subList(1, users.size()));
    return Optional.of(
        new Finding(
            FindingCause.TOKEN_SHARED,
            Wording.of("device", users),
            Finding.State.ADVICE,
            "share one token, which opens enough shares of %s to sign, so each needs its own"
                .formatted(Wording.keys(keys)),
            cure));
  }
}
