package io.countersign.admin.internal.changes.member;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.hosts.CoordinatorStore;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;

/**
 * New keys for a party that holds no shares.
 *
 * @param file the join request, or the name of a local node
 * @param force true to change the only coordinator although nodes are down
 */
public record NodeReplacement(String file, NodeSettings settings, boolean force) {
  public ChangeResult apply(RingUpdater updater, Path home, Handover handover)
      throws IOException, InterruptedException {
    List<JoinRequest> requests =
        handover.isLocal()
            ? List.of(localRequest(updater, home))
            : handover.read(List.of(file), updater.ring(), updater::progress);
    JoinRequest request = requests.get(0);
    if (request.name().equals(updater.session().config().requester())) {
      throw new AdminException(
          Reason.REFUSED,
          "a requester cannot replace its own keys: run this as another one, which 'countersign"
              + " member add-requester --key swa' adds");
    }
    if (!force && !PartyChanges.isListed(updater.ring(), request)) {
      Handover.requireAllReachable(updater, request.name());
    }
    List<String> warnings = new ArrayList<>();
    warnings.add(request.name() + " is out of service until its new keys are installed.");
    if (request.role() == Role.COORDINATOR && !handover.isLocal() && hasSeveral(updater)) {
      updater.progress(CoordinatorStore.of(updater).installationAdvice());
    }
    handover.prepare(updater, home, requests, List.of(file), home, settings);
    return updater.apply(
        ring -> PartyChanges.replace(ring, request), warnings, request.name() + " has new keys");
  }

  /** Returns a request with new keys for the party's present role and addresses. */
  private JoinRequest localRequest(RingUpdater updater, Path home)
      throws IOException, InterruptedException {
    RingRecord.PartyEntry old = PartyChanges.replaceable(updater.ring(), file);
    Role role = Role.ofLabel(old.role());

    settings.check(updater.ring());
    if (Files.notExists(updater.folder().node(file).config())) {
      settings.requireComplete(role);
      if (role == Role.COORDINATOR && hasSeveral(updater)) {
        CoordinatorStore.of(updater).requireSame(settings.isFor(role));
      }
    }
    String api =
        updater.session().config().coordinators().stream()
            .filter(one -> one.name().equals(file))
            .map(one -> one.api().toString())
            .findFirst()
            .orElse("");
    Newcomer newcomer = Newcomer.of(home, file);
    newcomer.create(role, old.address(), api, Clock.systemUTC().instant());
    return newcomer.request();
  }

  private static boolean hasSeveral(RingUpdater updater) {
    return updater.ring().inForce(Role.COORDINATOR).size() > 1;
  }
}
