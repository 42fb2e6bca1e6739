package io.countersign.protocol.evidence.internal.custody;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PerfectHashFamily;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.ResharePlan;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A resharing that the current record allows. It is either listed in the record's {@link Custody},
 * or an implied refresh, with the key's threshold, approvers and unrevoked devices. Coordinator,
 * devices and the record's rules all derive it here.
 *
 * @param id covers the ring, the ending epoch, the target and the restores of its devices
 * @param ring name of the ring
 * @param key the key in the epoch that ends
 * @param devices the new holders, with their new indices; none is revoked
 * @param sources the unrevoked devices that acknowledged the ending epoch, with their old indices
 */
public record ReshareOrder(
    Octets id,
    String ring,
    Ring.KeySet key,
    Custody.Reshare target,
    Reason reason,
    List<KeyRecord.Device> devices,
    List<KeyRecord.Device> sources) {

  /** The most by which one resharing raises the epoch, so that none can use up the numbers. */
  public static final int MAX_EPOCH_STEP = 1 << 12;

  /** A key's first resharings, which a catch-up may follow at once. */
  public static final int PROMPT_CATCH_UPS = 8;

  /** The wait for every later catch-up. A coordinator can cause one by leaving out a device. */
  public static final Duration CATCH_UP_PAUSE = Duration.ofHours(1);

  /** The value of {@link Custody.Reshare#ordered} for an implied refresh. */
  private static final long IMPLIED = -1;

  /** The cause of a resharing. */
  public enum Reason {
    /** A record lists the order. */
    ORDERED,
    /** The key's refresh interval has elapsed. */
    SCHEDULED,
    /** A device missed the current epoch. The commit needs the acknowledgement of such a device. */
    CATCH_UP
  }

  public ReshareOrder {
    devices = List.copyOf(devices);
    sources = List.copyOf(sources);
  }

  /** Returns the pending orders in the order of the keys, but with the admin key last. */
  public static List<ReshareOrder> pending(Ring ring, Instant now) {
    Ring fixed = ring.snapshot();
    List<ReshareOrder> orders = new ArrayList<>();
    for (Ring.KeySet key : fixed.keys()) {
      if (!key.name().equals(RingRecord.SWA)) {
        pending(fixed, key.name(), now).ifPresent(orders::add);
      }
    }
    pending(fixed, RingRecord.SWA, now).ifPresent(orders::add);
    return List.copyOf(orders);
  }

  /** Returns the pending order of one key. Pass a {@link Ring#snapshot}. */
  public static Optional<ReshareOrder> pending(Ring ring, String name, Instant now) {
    Ring.KeySet key = ring.key(name).orElse(null);
    if (key == null || key.deleted()) {
      return Optional.empty();
    }
    Optional<Custody.Reshare> listed = ring.policy().custody().reshare(name);
    if (listed.isPresent()) {
      return Optional.of(of(ring, key, listed.get(), Reason.ORDERED));
    }
    boolean due =
        !onlyReminds(ring.policy().custody())
            && nextRefresh(ring, key).filter(at -> !now.isBefore(at)).isPresent();
    List<String> absent = KeyEpochs.absent(ring, name);
    if (!due && (absent.isEmpty() || !mayCatchUp(ring, key, now))) {
      return Optional.empty();
    }
    Custody.Reshare same =
        new Custody.Reshare(
            name, IMPLIED, key.record().threshold(), holders(ring.configuration(), key.record()));
    boolean behind = absent.stream().anyMatch(device -> same.holder(device).isPresent());
    return Optional.of(of(ring, key, same, due ? Reason.SCHEDULED : Reason.CATCH_UP))
        .filter(order -> (due || behind) && order.sources.size() >= same.threshold())
        .filter(order -> CustodyEffects.strandedClass(ring.policy(), same).isEmpty());
  }

  private static boolean mayCatchUp(Ring ring, Ring.KeySet key, Instant now) {
    return KeyEpochs.former(ring, key).size() <= PROMPT_CATCH_UPS
        || !now.isBefore(KeyEpochs.since(ring, key).plus(CATCH_UP_PAUSE));
  }

  /** Returns true if schedules start no refresh, because only people can unlock its commit. */
  public static boolean onlyReminds(Custody custody) {
    return custody.unlock(RingRecord.SWA).equals(Custody.Storage.REQUEST);
  }

  /** Returns the time of a key's next scheduled refresh, if it has a schedule. */
  public static Optional<Instant> nextRefresh(Ring ring, Ring.KeySet key) {
    long every = ring.policy().custody().storage(key.name()).refreshEvery();
    return every == 0
        ? Optional.empty()
        : Optional.of(KeyEpochs.since(ring, key).plusSeconds(every));
  }

  /** Returns a key's unrevoked devices with their present quorums and unrevoked approvers. */
  public static List<Custody.Holder> holders(Configuration content, KeyRecord key) {
    Roster roster = Roster.of(content);
    List<RingRecord.AgentEntry> entitled = roster.entitled(key.name());
    return roster.devices(key).stream()
        .map(device ->
            new Custody.Holder(
                device,
                content.quorum(key, device),
                entitled.stream()
                    .filter(agent -> agent.device().equals(device))
                    .map(RingRecord.AgentEntry::name)
                    .toList()))
        .toList();
  }

  /** Resolves a target whose devices the ring has. It does not check that it is allowed. */
  public static ReshareOrder of(Ring ring, Ring.KeySet key, Custody.Reshare target, Reason reason) {
    Enc id =
        new Enc()
            .text("countersign/reshare-order")
            .octets(ring.genesis())
            .text(key.name())
            .number(KeyEpochs.epoch(key))
            .text(key.serial())
            .text(Long.toString(target.ordered()))
            .number(target.threshold());
    List<KeyRecord.Device> devices = CustodyEffects.devices(ring.record(), target);
    devices.forEach(device -> id.text(device.name()));
    // A restored device has lost its candidates, so its earlier acknowledgements must not count.
    ring.policy().custody().restores().stream()
        .filter(restore -> target.holder(restore.party()).isPresent())
        .forEach(restore -> id.text("restore:" + restore.id()));
    List<String> able = new ArrayList<>(Roster.of(ring.configuration()).devices(key.record()));
    able.removeAll(KeyEpochs.absent(ring, key.name()));
    List<KeyRecord.Device> sources =
        key.record().devices().stream().filter(device -> able.contains(device.name())).toList();
    return new ReshareOrder(id.sha256(), ring.name(), key, target, reason, devices, sources);
  }

  /** Returns the name of the key. */
  public String name() {
    return key.name();
  }

  /** Returns true if a record lists the order, and false for an implied refresh. */
  public boolean isExplicit() {
    return reason == Reason.ORDERED;
  }

  /** Returns true for this order's id, or the hash of the record that ordered it, in hex. */
  public boolean isNamedBy(String reference, Ring current) {
    return id.hex().equals(reference)
        || (isExplicit()
            && current
                .hash(target.ordered() + 1)
                .filter(hash -> hash.hex().equals(reference))
                .isPresent());
  }

  /** Returns the sharing from which the sources deal. Family {@code mult} is dropped. */
  public PublicRecord source() {
    return key.sharing(SigningMode.PARALLEL).orElseThrow();
  }

  /** Returns the new threshold. */
  public Threshold threshold() {
    return new Threshold(target.threshold(), devices.size());
  }

  /** Returns the new family. */
  public Family family() {
    return ResharePlan.targetFamily(source().family(), threshold());
  }

  /** Returns the new rows. */
  public PerfectHashFamily phf() {
    return PerfectHashFamily.of(family(), threshold());
  }

  /** Returns a device's new index, 1 to n, if it is to hold the key. */
  public Optional<Integer> indexOf(String device) {
    return devices.stream()
        .filter(one -> one.name().equals(device))
        .map(KeyRecord.Device::index)
        .findFirst();
  }

  /**
   * Returns the number of acknowledgements that the commit needs: so many that t honest devices
   * hold the new shares and that any two such sets share an honest device, or else all.
   */
  public int needed() {
    int t = target.threshold();
    int n = devices.size();
    return Math.min(n, Math.max(2 * t - 1, (n + t - 1) / 2 + 1));
  }

  /**
   * Returns the key's metadata for a new sharing. It compares the sharing with the order, but does
   * not verify its numbers.
   *
   * @throws EvidenceException {@code reshare:order} if the sharing is not the one ordered
   */
  public KeyRecord keyRecord(PublicRecord shared) {
    PublicRecord old = source();
    long step = (long) shared.epoch() - old.epoch();
    require(
        shared.modulus().equals(old.modulus()) && shared.publicExponent() == old.publicExponent(),
        "has another public key");
    require(
        shared.family() == family() && shared.phf().equals(phf()),
        "is not %s in family %s with the standard rows".formatted(threshold(), family().label()));
    require(
        step >= 1 && step <= MAX_EPOCH_STEP,
        "has epoch %d, which cannot follow %d".formatted(shared.epoch(), old.epoch()));
    try {
      ResharePlan.checkSuccessor(old, shared);
    } catch (CheckFailed e) {
      throw new EvidenceException("reshare:order", "key " + name() + ": " + e.getMessage());
    }
    return CustodyEffects.successor(
        key.record(), target, devices, Map.of(family().label(), shared.keyId().toString()));
  }

  /** Returns the bytes that a device signs once it has verified and stored its new shares. */
  public Octets acknowledgement(KeyRecord next, String device) {
    return new Enc()
        .text("countersign/reshare-held")
        .octets(id)
        .octets(next.receipt(ring, device))
        .toOctets();
  }

  /** Returns true if the signature is a new holder's valid {@link #acknowledgement}. */
  public boolean isAcknowledged(Ring current, KeyRecord next, String device, Octets signature) {
    return indexOf(device).isPresent()
        && ContinuityKeys.isAcknowledged(
            current, this, device, acknowledgement(next, device), signature);
  }

  private void require(boolean holds, String detail) {
    if (!holds) {
      throw new EvidenceException(
          "reshare:order", "the new sharing of key " + name() + " " + detail);
    }
  }
}
