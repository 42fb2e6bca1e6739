package io.countersign.sheets.internal.changes;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.change.AffectedKeys;
import io.countersign.protocol.evidence.internal.custody.HotStandbys;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.sheets.internal.Change;
import java.util.ArrayList;
import java.util.List;

/** Works out what a change of custody does to shares, backups and those who can reach them. */
final class CustodyNotes {
  private final Custody was;
  private final Custody is;
  private final List<Change> notes = new ArrayList<>();

  private CustodyNotes(Custody was, Custody is) {
    this.was = was;
    this.is = is;
  }

  static List<Change> between(Configuration before, Configuration after) {
    CustodyNotes notes = new CustodyNotes(before.policy().custody(), after.policy().custody());
    for (KeyRecord key : AffectedKeys.ignoringExpiry(before, after)) {
      before.key(key.name()).ifPresent(last -> notes.ended(last, key));
      notes.resharing(key);
      notes.unlock(key.name());
      notes.lockCards(before, after, key);
      notes.notes.addAll(CopyAccess.between(before, after, key));
    }
    notes.devices();
    notes.renewals();
    return notes.notes;
  }

  /** Tells a commit from a cancellation: both remove the order. */
  private void ended(KeyRecord last, KeyRecord key) {
    String name = key.name();
    if (!last.families().equals(key.families())) {
      String mult =
          last.families().containsKey(Family.MULT.label()) ? ", family mult included" : "";
      List<String> details = new ArrayList<>();
      addStale(details, last);
      note(
          "key",
          name,
          "key %s has new shares, and the former ones are destroyed%s".formatted(name, mult),
          details);
    } else if (was.reshare(name).isPresent() && is.reshare(name).isEmpty()) {
      note(
          "key",
          name,
          "the resharing of key " + name + " is cancelled, and its shares stay valid",
          List.of());
    }
  }

  private void addStale(List<String> details, KeyRecord key) {
    List<String> stale =
        CopyAccess.present(is, key).stream()
            .filter(c -> !RenewingBackups.follows(c))
            .map(c -> c.kind() + " " + c.id() + " of " + c.party())
            .toList();
    if (!stale.isEmpty()) {
      details.add("these become stale, so make new ones afterwards: " + String.join(", ", stale));
    }
  }

  private void resharing(KeyRecord key) {
    String name = key.name();
    boolean ordered = is.reshare(name).isPresent() && !is.reshare(name).equals(was.reshare(name));
    boolean scheduled =
        is.storage(name).refreshEvery() != 0
            && was.storage(name).refreshEvery() == 0
            && !ReshareOrder.onlyReminds(is);
    if (!ordered && !scheduled) {
      return;
    }
    List<String> details = new ArrayList<>();
    details.add("its public key stays, and its present shares are destroyed");
    details.add("this cannot be undone, and earlier backup files no longer restore it");
    if (ordered) {
      Custody.Reshare order = is.reshare(name).orElseThrow();
      List<String> old = key.devices().stream().map(KeyRecord.Device::name).toList();
      List<String> next = order.devices().stream().map(Custody.Holder::device).toList();
      if (order.threshold() != key.threshold() || next.size() != old.size()) {
        details.add(
            "it then needs %d of %d devices (now %d of %d)"
                .formatted(order.threshold(), next.size(), key.threshold(), old.size()));
      }
      addMissing(details, "gaining a share: ", next, old);
      addMissing(details, "losing their share: ", old, next);
      if (name.equals(RingRecord.SWA) && 2 * order.threshold() <= next.size()) {
        details.add(
            "WARNING: two separate groups of devices could then sign different records, which splits the ring; a threshold of %d prevents that"
                .formatted(next.size() / 2 + 1));
      }
    }

    addStale(details, key);
    String when = ordered ? "is then reshared" : "is then refreshed on schedule";
    note("key", name, "key " + name + " " + when + ", with no further approval", details);
    if (key.families().containsKey(Family.MULT.label())) {
      note(
          "key",
          name,
          "for key "
              + name
              + ", serial signing then uses the same shares as parallel signing; the public key and its signatures stay the same",
          List.of());
    }
  }

  private static void addMissing(
      List<String> details, String label, List<String> all, List<String> others) {
    List<String> missing = all.stream().filter(name -> !others.contains(name)).toList();
    if (!missing.isEmpty()) {
      details.add(label + String.join(", ", missing));
    }
  }

  private void unlock(String key) {
    if (is.unlock(key).equals(was.unlock(key))) {
      return;
    }
    String effect =
        switch (is.unlock(key)) {
          case Custody.Storage.REQUEST -> "only with the cards that approve a request";
          case Custody.Storage.ARMING -> "only after its approvers unlock it, at every start";
          default -> "with its passphrase alone, so its folder and passphrase give the share";
        };
    note("key", key, "a device then opens its share of key " + key + " " + effect, List.of());
  }

  /** Names the cards that stop opening a key's locks. */
  private void lockCards(Configuration before, Configuration after, KeyRecord key) {
    if (!was.isLocked(key.name())) {
      return;
    }
    List<RingRecord.AgentEntry> staying = Roster.of(after).entitled(key.name());
    List<String> ending =
        Roster.of(before).entitled(key.name()).stream()
            .filter(old ->
                staying.stream()
                    .noneMatch(one ->
                        one.device().equals(old.device()) && one.userKey().equals(old.userKey())))
            .map(RingRecord.AgentEntry::name)
            .distinct()
            .toList();
    if (!ending.isEmpty()) {
      note(
          "key",
          key.name(),
          "the present card of %s no longer opens the locks of key %s"
              .formatted(String.join(", ", ending), key.name()),
          List.of("new cards count only once it is unlocked, so do that before the next change"));
    }
  }

  private void renewals() {
    List<String> nodes =
        is.copies().stream()
            .filter(copy -> RenewingBackups.renews(copy) && !was.copies().contains(copy))
            .map(Custody.Copy::party)
            .toList();
    if (!nodes.isEmpty()) {
      notes.add(
          new Change(
              "consequence",
              "party",
              nodes,
              "the custodians can then open all future backups of %s, with no further approval"
                  .formatted(String.join(", ", nodes)),
              List.of(
                  "those hold refreshed shares and later keys too, until 'backup forget' ends this")));
    }
  }

  private void devices() {
    for (String device : is.leaving()) {
      if (!was.leaving().contains(device)) {
        note(
            "device",
            device,
            device + " is revoked once it holds no key, with no further approval",
            List.of(
                "so are its message server, its machines, and their node if it serves no other device"));
      }
    }
    for (Custody.Copy copy : HotStandbys.all(is)) {
      if (!was.copies().contains(copy)) {
        note(
            "device",
            copy.party(),
            "the hot standby of %s then gets all its present and future shares, with no further approval"
                .formatted(copy.party()),
            List.of("no refresh outdates it, so it must be protected like the device"));
      }
    }
    for (Custody.Restore restore : is.restores()) {
      if (!was.restores().contains(restore)) {
        note(
            "party",
            restore.party(),
            "the machine restored from copy %s then acts as %s"
                .formatted(restore.copy(), restore.party()),
            List.of("approve only if the former machine is gone or wiped: both have one identity"));
      }
    }
    for (Custody.Copy copy : was.copies()) {
      if (is.copy(copy.id()).isEmpty()) {
        note(
            "party",
            copy.party(),
            "copy %s can no longer be restored into the ring".formatted(copy.id()),
            List.of("its custodians can still open it: destroy it, or refresh the keys in it"));
      }
    }
  }

  private void note(String kind, String name, String text, List<String> details) {
    notes.add(new Change("consequence", kind, List.of(name), text, details));
  }
}
