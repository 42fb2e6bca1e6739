package io.countersign.protocol.evidence;

import static io.countersign.protocol.evidence.RingSuccession.require;

import io.countersign.protocol.evidence.Custody.Storage;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.custody.CustodyEffects;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.evidence.internal.manufacturer.ManufacturerChain;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The rules for a record's {@link Custody}. A record that starts an epoch must be exactly an {@link
 * AutomaticRecord}. Any other is held to {@link OrderRules}, {@link CopyRules} and the rules here.
 */
final class CustodyRules {
  /** The most approvers among whom a device shares the unlock key of a locked key. */
  private static final int MAX_KEEPERS = 12;

  private CustodyRules() {}

  static void checkFirst(RingView first) {
    Custody custody = first.policy.custody();
    require(
        custody.equals(
            new Custody(List.of(), List.of(), custody.keys(), List.of(), List.of(), List.of())),
        "a new ring has no resharing, leaving device, copy or restoration");
    checkStorage(first);
    custody.keys().stream()
        .map(Storage::name)
        .filter(custody::isLocked)
        .forEach(key -> requireLockable(first, first.configuration(), key));
  }

  static void check(RingView before, RingView next) {
    if (KeyEpochs.anyLater(before.record, next.record)) {
      require(
          !Feature.CONTINUITY_KEYS.in(next.formatVersion)
              || next.formatVersion == before.formatVersion,
          "the commit of a resharing keeps the version of the record before it");
      AutomaticRecord.check(new Ring(before), next.configuration());
      return;
    }
    OrderRules.check(before, next);
    CopyRules.check(before, next);
    checkStorage(next);
    checkLocks(before, next);
    checkOrigins(before, next);
  }

  private static void checkStorage(RingView ring) {
    Custody custody = ring.policy.custody();
    requireDistinct("the storage of key", custody.keys(), Storage::name);
    for (Storage storage : custody.keys()) {
      Ring.KeySet key = key(ring, storage.name());
      require(
          Storage.MODES.contains(storage.unlock()),
          "key %s: unlock must be file, arming or request, got '%s'"
              .formatted(key.name(), Name.printable(storage.unlock())));
      if (storage.refreshEvery() != 0) {
        checkSchedule(ring, key, storage.refreshEvery());
      }
    }
    require(
        ring.policy.classes().isEmpty() || !custody.unlock(RingRecord.SWA).equals(Storage.REQUEST),
        "a local class cannot work while the admin key swa has unlock = request, because only the"
            + " class's device would be unlocked: remove the classes, or choose arming");
  }

  private static void checkSchedule(RingView ring, Ring.KeySet key, long every) {
    require(
        every >= Storage.MIN_REFRESH_SECONDS && every <= Storage.MAX_REFRESH_SECONDS,
        "key %s: the refresh interval must be 1 minute to 3650 days, got %d s"
            .formatted(key.name(), every));
    if (!key.deleted()) {
      requireResharable(key);
      require(
          Feature.ONE_ROUND_REFRESH.in(ring.formatVersion)
              || !ring.policy.custody().unlock(RingRecord.SWA).equals(Storage.REQUEST),
          ("key %s cannot be refreshed on a schedule while the admin key swa has unlock = request,"
                  + " because nobody would unlock it for the commit: drop the schedule, or choose"
                  + " arming for swa. To be reminded instead, first run 'countersign ring upgrade'")
              .formatted(key.name()));
    }
  }

  /** A revocation is never refused, and neither is a change beside an obstacle that one left. */
  private static void checkLocks(RingView before, RingView next) {
    Configuration was = before.configuration();
    Configuration is = next.configuration();
    if (FixedMembershipRules.couldAllow(before, is)) {
      return;
    }
    for (Ring.KeySet key : next.keys.values()) {
      String name = key.name();
      boolean wasLocked = was.policy().custody().isLocked(name) && was.key(name).isPresent();
      if (key.deleted() || !is.policy().custody().isLocked(name)) {
        continue;
      }
      if (!wasLocked || lockObstacle(before, was, name).isEmpty()) {
        requireLockable(next, is, name);
      }
      is.policy()
          .custody()
          .reshare(name)
          .filter(order -> !wasLocked || !was.policy().custody().reshares().contains(order))
          .ifPresent(order -> requireLockable(next, CustodyEffects.projected(is, order), name));
    }
  }

  private static void requireLockable(RingView ring, Configuration content, String key) {
    Optional<String> obstacle = lockObstacle(ring, content, key);
    require(obstacle.isEmpty(), "key " + key + " cannot be locked: " + obstacle.orElse(""));
  }

  /** A device's unlock key is shared among its approvers whose cards have an agreement key. */
  private static Optional<String> lockObstacle(RingView ring, Configuration content, String key) {
    for (Custody.Holder holder : ReshareOrder.holders(content, content.key(key).orElseThrow())) {
      long able = holder.approvers().stream().filter(ring.enrolments::containsKey).count();
      if (able < holder.quorum()) {
        return Optional.of(
            "%s needs %d approvers whose cards have an agreement key, and has %d; add people, or give its machines new cards"
                .formatted(holder.device(), holder.quorum(), able));
      }
      if (able > MAX_KEEPERS) {
        return Optional.of(
            "%s has %d approvers for it, at most %d".formatted(holder.device(), able, MAX_KEEPERS));
      }
    }
    return Optional.empty();
  }

  /** {@link ProposalRules} verifies the certificates. */
  private static void checkOrigins(RingView before, RingView next) {
    List<Custody.Origin> origins = next.policy.custody().origins();
    requireDistinct("the origin of", origins, Custody.Origin::device);
    for (Custody.Origin origin : appended("origin", before.policy.custody().origins(), origins)) {
      require(
          next.hasRole(origin.device(), Role.DEVICE)
              && !before.parties.containsKey(origin.device())
              && origin.chain().size() <= ManufacturerChain.MAX_CHAIN
              && origin.chain().stream().allMatch(one -> one.length() <= Enrolment.MAX_CHARS),
          "only a new device shows its manufacturer's certificates, and at most "
              + ManufacturerChain.MAX_CHAIN);
    }
  }

  static void requireResharable(Ring.KeySet key) {
    require(
        key.sharing(SigningMode.PARALLEL).isPresent(),
        "key %s has only shares of family mult, which cannot be reshared: add a new key instead"
            .formatted(key.name()));
  }

  static Ring.KeySet key(RingView ring, String name) {
    Ring.KeySet key = ring.keys.get(name);
    if (key == null) {
      throw new EvidenceException(
          "ring-record:change", "the ring has no key '" + Name.printable(name) + "'");
    }
    return key;
  }

  /** Requires that a list only grows, and returns its new entries. */
  static <T> List<T> appended(String what, List<T> last, List<T> next) {
    require(
        next.size() >= last.size() && next.subList(0, last.size()).equals(last),
        "it changes or removes an earlier " + what);
    return next.subList(last.size(), next.size());
  }

  static <T> void requireDistinct(String what, List<T> entries, Function<T, String> name) {
    Set<String> seen = new HashSet<>();
    for (T entry : entries) {
      String one = name.apply(entry);
      require(seen.add(one), "it lists %s '%s' twice".formatted(what, Name.printable(one)));
    }
  }
}
