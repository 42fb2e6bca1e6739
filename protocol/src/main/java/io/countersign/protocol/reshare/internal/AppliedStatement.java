package io.countersign.protocol.reshare.internal;

import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A device's signed statement that it has applied a configuration record. Enough of them show that
 * a revocation holds, and that old shares can go, whatever the coordinator withholds.
 *
 * @param record the record's hash
 * @param shares the reshared keys of which it stores the share that this record makes current
 */
public record AppliedStatement(
    String device, Octets record, List<String> shares, Octets signature) {
  public AppliedStatement {
    shares = List.copyOf(shares);
  }

  /** Signs a statement for the ring's current record. */
  public static AppliedStatement sign(
      Ring ring, String device, List<String> shares, UnaryOperator<Octets> identity) {
    return new AppliedStatement(
        device, ring.hash(), shares, identity.apply(signed(device, ring.hash(), shares)));
  }

  /** Returns the reply of a machine that may not speak for its device. It is never valid. */
  public static AppliedStatement unsigned(Ring ring, String device) {
    return new AppliedStatement(device, ring.hash(), List.of(), Octets.EMPTY);
  }

  /** Returns true if an unrevoked device signed this for the ring's current record. */
  public boolean isValid(Ring ring) {
    return record.equals(ring.hash())
        && !ring.revokes(device)
        && shares.stream().allMatch(key -> ring.key(key).isPresent())
        && shares.size() <= ring.keys().size()
        && ring.party(device).isPresent()
        && Statements.isSigned(ring, device, signed(device, record, shares), signature);
  }

  /**
   * Returns true if a key's earlier shares may be destroyed: a majority of its unrevoked devices
   * have applied the current record, and t of them store a share of its epoch.
   *
   * @param valid verified statements
   */
  public static boolean secure(Ring ring, Ring.KeySet key, Collection<AppliedStatement> valid) {
    List<String> absent = KeyEpochs.absent(ring, key.name());
    long holding =
        valid.stream()
            .filter(one -> one.shares.contains(key.name()) && !absent.contains(one.device))
            .map(AppliedStatement::device)
            .filter(holders(ring, key)::contains)
            .distinct()
            .count();
    return holding >= key.record().threshold()
        && 2 * silent(ring, key, valid).size() < holders(ring, key).size();
  }

  /**
   * Returns the devices that have not applied the current record, if a key could still sign under
   * an earlier one; otherwise none. A revoked device may be among such signers.
   *
   * @param valid verified statements
   */
  public static List<String> awaited(
      Ring ring, Ring.KeySet key, Collection<AppliedStatement> valid) {
    // The holders of an ended epoch may never have been sent its commit.
    return Stream.concat(Stream.of(key), KeyEpochs.former(ring, key).stream())
        .flatMap(epoch -> {
          List<String> behind = new ArrayList<>(silent(ring, epoch, valid));
          behind.removeAll(movedOn(ring, key, epoch));
          int revoked = epoch.n() - holders(ring, epoch).size();
          return behind.size() + revoked >= epoch.record().threshold()
              ? behind.stream()
              : Stream.empty();
        })
        .distinct()
        .toList();
  }

  /**
   * Returns the devices that the record shows to have left an epoch: they acknowledged the current
   * one under an order that started from a later one.
   */
  private static List<String> movedOn(Ring ring, Ring.KeySet key, Ring.KeySet epoch) {
    // The record no longer says who acknowledged the last epoch of a replaced key.
    if (!ring.keys().contains(key)
        || KeyEpochs.former(ring, key).stream()
            .noneMatch(later -> KeyEpochs.epoch(later) > KeyEpochs.epoch(epoch))) {
      return List.of();
    }
    List<String> absent = KeyEpochs.absent(ring, key.name());
    return holders(ring, key).stream().filter(device -> !absent.contains(device)).toList();
  }

  private static List<String> silent(
      Ring ring, Ring.KeySet key, Collection<AppliedStatement> valid) {
    return holders(ring, key).stream()
        .filter(device -> valid.stream().noneMatch(one -> one.device.equals(device)))
        .toList();
  }

  private static List<String> holders(Ring ring, Ring.KeySet key) {
    return key.record().devices().stream()
        .map(KeyRecord.Device::name)
        .filter(device -> !ring.revokes(device))
        .toList();
  }

  private static Octets signed(String device, Octets record, List<String> shares) {
    Enc statement = new Enc().text("countersign/record-applied").octets(record).text(device);
    shares.forEach(statement::text);
    return statement.toOctets();
  }
}
