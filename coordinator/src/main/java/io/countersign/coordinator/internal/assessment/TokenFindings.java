package io.countersign.coordinator.internal.assessment;

import io.countersign.protocol.engine.internal.token.TokenProblem;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.backup.CopyState;
import io.countersign.protocol.internal.node.DeviceToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reports for {@code status} the problems of the PKCS#11 tokens that protect the signing devices'
 * secrets: a token that fails, a key that would be lost with the tokens for lack of a backup, and
 * one token that opens enough shares to sign.
 */
final class TokenFindings {
  /** The findings that a failed token also causes, since the device cannot open its files. */
  private static final Set<FindingCause> SYMPTOMS =
      Set.of(
          FindingCause.DEVICE_DISARMED,
          FindingCause.SHARE_UNUSABLE,
          FindingCause.SHARE_NOT_STORED,
          FindingCause.SHARE_BEHIND);

  private final Shares shares;
  private final Ring ring;
  private final List<CopyState> copies;
  private final Map<String, DeviceToken> tokens = new TreeMap<>();

  TokenFindings(Shares shares, List<DeviceToken> reported, Facts facts) {
    this.shares = shares;
    this.ring = shares.ring();
    this.copies = facts.receipts().isPresent() ? facts.copies() : CopyState.all(ring);
    reported.forEach(token -> tokens.put(token.device(), token));
  }

  /** Adds these findings to those of devices and backups, and removes their symptoms. */
  void explain(List<Finding> findings) {
    if (tokens.isEmpty()) {
      return;
    }
    findings.replaceAll(this::withHint);
    for (DeviceToken token : tokens.values()) {
      token
          .problem()
          .map(problem -> trouble(token.device(), problem))
          .ifPresent(
              found -> {
                findings.removeIf(
                    one ->
                        found.state().isFault()
                            && one.subject().equals(found.subject())
                            && SYMPTOMS.stream().anyMatch(one::has));
                findings.add(found);
              });
    }
    withoutBackup(findings).ifPresent(findings::add);
    tokens.values().stream()
        .map(this::usersOf)
        .distinct()
        .flatMap(users -> shared(users).stream())
        .forEach(findings::add);
  }

  /**
   * Adds advice on tokens to the finding for a device that is down. A device that starts without
   * its token cannot report that, because the token protects its identity key.
   */
  private Finding withHint(Finding finding) {
    if (!finding.has(FindingCause.DEVICE_DOWN)) {
      return finding;
    }
    String device = finding.subject().replace("device ", "");
    boolean hadToken = tokens.containsKey(device);
    List<Step> cure = new ArrayList<>();
    for (Step step : finding.cure()) {
      if (step.command().equals(List.of("doctor"))) {
        cure.add(step.onlyIf("it stays down, as when it waits for a token"));
        if (hadToken) {
          cure.add(
              Cures.at(
                      ring,
                      device,
                      Step.byHand("connect or unlock the token; the node notices by itself"))
                  .onlyIf("it waits for its token"));
        }
      } else {
        cure.add(hadToken ? TokenTrouble.withToken(step) : step);
      }
    }
    String text =
        finding.text()
            + (hadToken ? "; a likely cause is that it cannot start without its token" : "");
    return new Finding(finding.cause(), finding.subject(), finding.state(), text, cure);
  }

  private Finding trouble(String device, TokenProblem problem) {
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
        .finding("device " + device, effect, afterLoss(device));
  }

  private List<Step> afterLoss(String device) {
    if (shares.livingAt(device).stream().allMatch(key -> isSaved(key, device))) {
      return List.of(
          Cures.stop(ring, device),
          Cures.at(
                  ring,
                  device,
                  Step.run(
                      "backup", "restore", "FILE", "--card", "CARD", "--card", "CARD", "--replace"))
              .approvedBy("the custodians of the backup of " + device));
    }
    Replacement replacement = new Replacement(shares, List.of(device));
    return replacement.isPossible()
        ? replacement.whileRunning()
        : List.of(
            Step.byHand(
                "keep %s running, because no backup has all its shares, and bring back the other devices"
                    .formatted(device)));
  }

  /** Returns true if a listed copy has the share, and its file is known to exist. */
  private boolean isSaved(Ring.KeySet key, String device) {
    return shares.isInCopy(key, device)
        && ring.policy().custody().copiesOf(device).stream()
            .filter(copy -> CopyState.usableKeys(ring, copy).contains(key))
            .flatMap(copy -> copies.stream().filter(judged -> judged.id().equals(copy.id())))
            .anyMatch(copy -> copy.restorable() || copy.state().equals(CopyState.PARTLY_STALE));
  }

  private List<Ring.KeySet> lostWithTokens() {
    return shares.living().stream()
        .filter(
            key ->
                shares.holders(key).stream()
                        .filter(device -> !KeyEpochs.absent(ring, key.name()).contains(device))
                        .filter(device -> !tokens.containsKey(device) || isSaved(key, device))
                        .count()
                    < key.record().threshold())
        .toList();
  }

  private Optional<Finding> withoutBackup(List<Finding> others) {
    List<Ring.KeySet> keys = lostWithTokens();
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    List<String> devices =
        tokens.keySet().stream()
            .filter(
                device ->
                    keys.stream()
                        .anyMatch(key -> key.indexOf(device).isPresent() && !isSaved(key, device)))
            .toList();
    List<Step> cure = new ArrayList<>();
    List<String> unlisted =
        devices.stream().filter(one -> ring.policy().custody().copiesOf(one).isEmpty()).toList();
    if (!unlisted.isEmpty()) {
      cure.add(
          Cures.run("backup", unlisted, "--custodians", "NAMES", "--need", "2").administered());
      if (!Cures.isLocal(ring)) {
        unlisted.forEach(one -> cure.add(Cures.at(ring, one, Step.run("backup", "seal", one))));
      }
    }
    if (unlisted.size() < devices.size()) {
      others.stream()
          .filter(
              one ->
                  one.has(FindingCause.BACKUP_DUE)
                      || one.has(FindingCause.BACKUP_UNCONFIRMED)
                      || one.has(FindingCause.STANDBY_STALE))
          .forEach(one -> cure.addAll(one.cure()));
    }
    // No step is left while backups renew themselves after a refresh.
    return Optional.of(
        new Finding(
            FindingCause.TOKEN_WITHOUT_BACKUP,
            Wording.keys(keys),
            cure.isEmpty() ? Finding.State.ADVICE : Finding.State.NEEDS_STEP,
            "would be lost with the devices' tokens, because no confirmed backup has the present shares of "
                + Wording.list(devices),
            cure));
  }

  /** Returns the devices that use the same token, or copies of one key. */
  private List<String> usersOf(DeviceToken token) {
    return tokens.values().stream()
        .filter(other -> other.key().equals(token.key()) || place(other).equals(place(token)))
        .map(DeviceToken::device)
        .toList();
  }

  /** Tokens without a serial number, such as TPMs, differ only by their host. */
  private String place(DeviceToken token) {
    return token.description().matches(".*[ ,]0*")
        ? token.description()
            + " at "
            + ring.party(token.device())
                .map(one -> one.address().replaceFirst(":[0-9]+$", ""))
                .orElse("")
        : token.description();
  }

  private Optional<Finding> shared(List<String> users) {
    List<Ring.KeySet> keys =
        shares.living().stream()
            .filter(
                key ->
                    shares.holders(key).stream().filter(users::contains).count()
                        >= Math.max(2, key.record().threshold()))
            .toList();
    if (keys.isEmpty()) {
      return Optional.empty();
    }
    List<Step> cure = new ArrayList<>();
    for (String device : users.subList(1, users.size())) {
      cure.add(Cures.stop(ring, device));
      cure.add(
          Cures.at(
              ring,
              device,
              Step.run(
                  "node", "protect", device, "--token", "URI", "--token-pin-file", "PINFILE")));
      cure.add(Cures.start(ring, device));
    }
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
