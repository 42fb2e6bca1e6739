package io.countersign.sheets.internal.changes;

import io.countersign.protocol.evidence.Configuration;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.access.Roster;
import io.countersign.protocol.evidence.internal.custody.RenewingBackups;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.sheets.internal.Change;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.KeyNames;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Says in plain words what a change does to devices, shares and copies. Each phrase stands for some
 * of the changes, and the others are left for {@link ChangeSentence}.
 */
final class CustodyPhrases {
  private final Configuration before;
  private final Configuration after;
  private final Custody was;
  private final Custody is;
  private final List<Change> rest;
  private final Map<String, List<String>> names = new LinkedHashMap<>();
  private final List<String> phrases = new ArrayList<>();

  CustodyPhrases(Configuration before, Configuration after, List<Change> changes) {
    this.before = before;
    this.after = after;
    this.was = before.policy().custody();
    this.is = after.policy().custody();
    this.rest = new ArrayList<>(changes);
    restores();
    copies();
    names.forEach((form, all) -> phrases.add(form.replace("%s", Headline.some(all, all.size()))));
    devices();
  }

  List<String> phrases() {
    return phrases;
  }

  /** Returns the changes that no phrase stands for. */
  List<Change> rest() {
    return rest;
  }

  private void restores() {
    for (Custody.Restore restore : is.restores()) {
      if (!was.restores().contains(restore)) {
        boolean standby =
            was.copy(restore.copy())
                .filter(copy ->
                    !copy.kind().equals(Custody.Copy.BACKUP) && !RenewingBackups.renews(copy))
                .isPresent();
        say(
            standby ? "let a standby take over as %s" : "restore %s from a backup",
            restore.party());
      }
    }
    cover("add", "restoration");
  }

  private void copies() {
    for (Custody.Copy copy : is.copies()) {
      if (was.copy(copy.id()).isEmpty()) {
        boolean backup = copy.kind().equals(Custody.Copy.BACKUP);
        say(backup ? "back up %s" : "give %s a " + CopyLoss.noun(copy.kind()), copy.party());
      }
    }
    for (Custody.Copy copy : was.copies()) {
      if (is.copy(copy.id()).isEmpty()
          && is.restores().stream()
              .noneMatch(one -> one.copy().equals(copy.id()) && !was.restores().contains(one))) {
        say("drop a " + CopyLoss.noun(copy.kind()) + " of %s", copy.party());
      }
    }
    cover("add", "copy");
    cover("remove", "copy");
  }

  private void devices() {
    List<String> had = devices(before);
    List<String> has = devices(after);
    List<String> joining = without(has, had);
    List<Custody.Reshare> orders = Resharings.added(before, after);
    // A device that was revoked earlier leaves its keys only now.
    List<String> leaving =
        orders.stream()
            .flatMap(order -> holders(order).stream())
            .distinct()
            .filter(device -> !has.contains(device))
            .toList();
    if (!joining.isEmpty() && !leaving.isEmpty()) {
      phrases.add("replace device %s with %s".formatted(some(leaving), some(joining)));
    } else if (!joining.isEmpty() || !leaving.isEmpty()) {
      phrases.add(
          joining.isEmpty() ? "remove device " + some(leaving) : "add device " + some(joining));
    }
    Set<String> moved = new HashSet<>();
    Stream.concat(joining.stream(), leaving.stream())
        .forEach(device -> moved.addAll(List.of(device, device + Ring.MESSAGE_SERVER_SUFFIX)));
    rest.removeIf(change ->
        Set.of("party", "guard").contains(change.kind()) && moved.containsAll(change.names()));
    List<RingRecord.AgentEntry> agents = after.record().agents();
    if (agents.stream()
        .skip(before.record().agents().size())
        .allMatch(one -> joining.contains(one.device()))) {
      rest.removeIf(change -> change.kind().equals("approver") && change.field().equals("devices"));
    }
    Map<String, List<String>> keys = new LinkedHashMap<>();
    for (Custody.Reshare order : orders) {
      KeyRecord key = after.key(order.key()).orElseThrow();
      List<String> next = order.devices().stream().map(Custody.Holder::device).toList();
      boolean sameThreshold = order.threshold() == key.threshold();
      boolean followsDevices =
          !Set.copyOf(next).equals(Set.copyOf(holders(order)))
              && Set.copyOf(without(next, joining))
                  .equals(Set.copyOf(without(holders(order), leaving)));
      if (sameThreshold && followsDevices) {
        continue;
      }
      String form =
          sameThreshold && order.devices().equals(ReshareOrder.holders(after, key))
              ? "refresh the shares of %s"
              : "reshare %s to " + order.threshold() + " of " + next.size() + " devices";
      keys.computeIfAbsent(form, _ -> new ArrayList<>()).add(order.key());
    }
    keys.forEach((form, all) ->
        phrases.add(form.replace("%s", all.size() > 3 ? all.size() + " keys" : KeyNames.of(all))));
    cover("add", "resharing");
  }

  private List<String> holders(Custody.Reshare order) {
    return after.key(order.key()).orElseThrow().devices().stream()
        .map(KeyRecord.Device::name)
        .toList();
  }

  private static List<String> devices(Configuration of) {
    return without(
        Roster.of(of).parties(Role.DEVICE).stream().map(RingRecord.PartyEntry::name).toList(),
        of.policy().custody().leaving());
  }

  private static List<String> without(List<String> all, List<String> others) {
    return all.stream().filter(name -> !others.contains(name)).toList();
  }

  private static String some(List<String> all) {
    return Headline.some(all, all.size());
  }

  private void say(String form, String party) {
    List<String> all = names.computeIfAbsent(form, _ -> new ArrayList<>());
    if (!all.contains(party)) {
      all.add(party);
    }
  }

  private void cover(String action, String kind) {
    rest.removeIf(change -> change.action().equals(action) && change.kind().equals(kind));
  }
}
