package io.countersign.protocol.internal.backup;

import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * The latest valid receipt from each signer for each backup. Receipts show that a listed backup's
 * file exists. Immutable.
 */
public final class CopyReceipts {
  public static final CopyReceipts NONE = new CopyReceipts(List.of());

  private static final Comparator<Signed> AGE =
      Comparator.<Signed>comparingLong(one -> one.says.record())
          .thenComparingLong(one -> one.says.time());

  private record Signed(String text, CopyReceipt says) {
    boolean withdraws(Signed other) {
      return says.file().isEmpty()
          && says.copy().equals(other.says.copy())
          && AGE.compare(this, other) > 0;
    }
  }

  /** The JSON of {@code GET /v1/backup-receipts}. */
  public record Listing(List<String> receipts) {}

  private final List<Signed> all;

  private CopyReceipts(List<Signed> all) {
    this.all = all;
  }

  /** Returns these receipts and the valid ones among further texts. */
  public CopyReceipts with(Ring ring, Collection<String> texts) {
    Map<List<String>, Signed> latest = new LinkedHashMap<>();
    List<String> known = texts();
    Stream.concat(
            all.stream(),
            texts.stream().filter(text -> !known.contains(text)).flatMap(text -> valid(text, ring)))
        .forEach(one ->
            latest.merge(
                List.of(one.says.copy(), one.says.signer()), one, BinaryOperator.maxBy(AGE)));
    return new CopyReceipts(
        latest.values().stream()
            .filter(one -> latest.values().stream().noneMatch(later -> later.withdraws(one)))
            .toList());
  }

  private static Stream<Signed> valid(String text, Ring ring) {
    try {
      return Stream.of(new Signed(text, CopyReceipt.stored(text, ring)));
    } catch (EvidenceException damagedOrOfFormerKey) {
      return Stream.empty();
    }
  }

  public List<String> texts() {
    return all.stream().map(Signed::text).toList();
  }

  /**
   * Returns true if no receipt confirms the backup's file. A hot standby is judged by the age of
   * its receipts instead.
   */
  public boolean lacks(CopyState copy) {
    return !copy.kind().equals(Custody.Copy.HOT_STANDBY)
        && all.stream()
            .filter(one -> one.says.copy().equals(copy.id()))
            .max(AGE)
            .filter(one -> one.says.namesFile())
            .isEmpty();
  }

  /**
   * Returns the time at which a renewing backup's or hot standby's file was last confirmed,
   * whatever it holds.
   */
  public Optional<Instant> lastRenewed(Custody.Copy copy) {
    return latest(copy, "");
  }

  /** As {@link #lastRenewed}, for a file that would restore the node. */
  public Optional<Instant> current(Ring ring, Custody.Copy copy) {
    return CopyEntries.restoringTags(ring, copy)
        .flatMap(tag -> latest(copy, tag).stream())
        .findFirst();
  }

  /** Returns the last receipt that a copy's own party signed. */
  public Optional<CopyReceipt> own(Custody.Copy copy) {
    return signedByParty(copy).map(Signed::says);
  }

  /** As {@link #own}, as a compact JWS. */
  public Optional<String> ownText(Custody.Copy copy) {
    return signedByParty(copy).map(Signed::text);
  }

  private Optional<Signed> signedByParty(Custody.Copy copy) {
    return all.stream()
        .filter(one -> one.says.copy().equals(copy.id()) && one.says.signer().equals(copy.party()))
        .findFirst();
  }

  /** Returns the last report of the host that renews a node's backup. */
  public RenewalReport report(Ring ring, String node) {
    return RenewingBackups.of(ring, node)
        .flatMap(this::own)
        .map(one -> RenewalReport.parse(one.file()))
        .orElse(RenewalReport.NONE);
  }

  /** Returns true if a node's host has reported a file of its own that would restore the node. */
  public boolean isOnHost(Ring ring, String node) {
    return RenewingBackups.of(ring, node)
        .filter(copy -> CopyState.of(ring, copy).restorable())
        .filter(copy ->
            CopyEntries.restoringTags(ring, copy).anyMatch(report(ring, node).onHost()::equals))
        .isPresent();
  }

  /**
   * Returns the signer on whose receipt a copy's state rests. A renewed copy's age counts too, so
   * its newest receipt decides. It is empty if the state rests on the absence of a receipt.
   */
  public Optional<String> decidedBy(Ring ring, Custody.Copy copy) {
    Optional<CopyReceipt> last =
        all.stream().filter(one -> one.says.copy().equals(copy.id())).max(AGE).map(Signed::says);
    Optional<CopyReceipt> deciding;
    if (HotStandbys.isHot(copy)) {
      deciding = newest(copy, "");
    } else if (last.filter(CopyReceipt::namesFile).isEmpty()) {
      deciding = last;
    } else if (RenewingBackups.renews(copy)) {
      deciding =
          CopyEntries.restoringTags(ring, copy)
              .flatMap(tag -> newest(copy, tag).stream())
              .findFirst();
    } else {
      deciding = own(copy).filter(CopyReceipt::namesFile).or(() -> last);
    }
    return deciding.map(CopyReceipt::signer);
  }

  private Optional<Instant> latest(Custody.Copy copy, String tag) {
    return newest(copy, tag).map(one -> Instant.ofEpochSecond(one.time()));
  }

  private Optional<CopyReceipt> newest(Custody.Copy copy, String tag) {
    return all.stream()
        .map(Signed::says)
        .filter(one -> one.copy().equals(copy.id()) && one.namesFile() && one.file().endsWith(tag))
        .filter(one -> one.time() >= 0 && one.time() <= Instant.MAX.getEpochSecond())
        .max(Comparator.comparingLong(CopyReceipt::time));
  }

  /** As {@link #judge(CopyState)}, and a renewing backup needs a file with the present content. */
  public CopyState judge(Ring ring, CopyState copy) {
    return copy.restorable()
            && ring.policy()
                .custody()
                .copy(copy.id())
                .filter(RenewingBackups::renews)
                .filter(one -> current(ring, one).isEmpty())
                .isPresent()
        ? copy.with(CopyState.UNCONFIRMED, "no receipt says that a current file has left its host")
        : judge(copy);
  }

  /** Returns the state to show, which is current only if a file exists and can be opened. */
  public CopyState judge(CopyState copy) {
    return copy.restorable() && lacks(copy)
        ? copy.with(CopyState.UNCONFIRMED, "no receipt says that its file exists")
        : copy.byCards();
  }
}
