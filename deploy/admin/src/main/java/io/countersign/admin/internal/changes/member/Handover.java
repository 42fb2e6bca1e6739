package io.countersign.admin.internal.changes.member;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.join.Installer;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.join.WelcomeFile;
import io.countersign.admin.internal.changes.join.WordsCheck;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.LocalAddresses;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.config.Endpoint;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The steps that all changes with join requests share: confirming the requests' words before the
 * change, and delivering the records to the new parties after it.
 *
 * @param isLocal true if the parties are created and installed on this machine
 * @param output empty if no welcome file is wanted
 */
public record Handover(boolean isLocal, WordsCheck words, Optional<WelcomeFile.Chooser> output) {
  /** The handover to a party on this machine. */
  public static final Handover LOCAL =
      new Handover(true, new WordsCheck(List.of(), claim -> false), Optional.empty());

  /** Reads join requests, and has those confirmed that the ring does not list yet. */
  public List<JoinRequest> read(List<String> files, Ring ring, Listener listener)
      throws IOException {
    List<JoinRequest> requests = new ArrayList<>();
    for (String file : files) {
      requests.add(JoinRequest.read(Path.of(file)));
    }
    words.confirm(
        requests.stream()
            .map(one ->
                new WordsCheck.Claim(one.name(), one.words(), PartyChanges.isListed(ring, one)))
            .toList(),
        listener);
    return requests;
  }

  /**
   * Returns the join request of a party that is added on this machine. A repeated command gets the
   * same request, also once the party is installed.
   */
  public static JoinRequest localRequest(Ring ring, Path home, String name, Role role)
      throws IOException {
    Newcomer newcomer = Newcomer.of(home, name);
    if (!newcomer.exists() && ring.party(name).isPresent()) {
      RingRecord.PartyEntry entry = PartyChanges.existing(ring, name);
      if (!entry.role().equals(role.label())) {
        throw new AdminException(
            Reason.REFUSED, "the ring has a member " + name + " already: choose another name");
      }
      return new JoinRequest(JoinRequest.VERSION, entry, "");
    }
    if (!newcomer.exists() || newcomer.request().role() != role) {
      List<Endpoint> free = LocalAddresses.free(2, ring, home);
      newcomer.create(
          role,
          role == Role.REQUESTER ? "" : free.get(0).toString(),
          role == Role.COORDINATOR
                  || (role == Role.SERVICE && ServiceSettings.model(ring).isPresent())
              ? free.get(1).toString()
              : "",
          Clock.systemUTC().instant());
    }
    return newcomer.request();
  }

  /**
   * Arranges what happens once the record is signed.
   *
   * @param files the input files, which the welcome file must not overwrite
   * @param into the home directory in which a local party is installed
   */
  public void prepare(
      RingUpdater updater,
      Path home,
      List<JoinRequest> requests,
      List<String> files,
      Path into,
      NodeSettings settings) {
    Optional<WelcomeFile> file =
        output.map(chooser -> chooser.choose(requests.get(0).name(), files));
    Map<String, String> apis = new LinkedHashMap<>();
    Map<String, String> guards = new LinkedHashMap<>();
    requests.stream()
        .filter(request -> !request.api().isEmpty())
        .forEach(request ->
            (request.role() == Role.SERVICE ? guards : apis).put(request.name(), request.api()));
    updater.whenSigned(() -> {
      guards.keySet().removeIf(service -> updater.ring().guard(service).isEmpty());
      Welcome welcome =
          Welcome.of(updater.session(), updater.folder()).withApis(apis).withGuards(guards);
      if (file.isPresent()) {
        file.get()
            .write(welcome, updater.ring(), "node install", updater::progress)
            .forEach(updater::report);
        if (!guards.isEmpty()) {
          updater.progress(
              "run that command on each heartbeat source's machine too, so that it sends to "
                  + String.join(", ", guards.keySet()));
        }
      }
      if (isLocal) {
        updater.report(
            "installed",
            new Installer(into, welcome, updater.ring(), updater::progress)
                .installNewcomers(settings));
      }
      new Installer(home, welcome, updater.ring(), updater::progress).updateParties(apis);
    });
  }

  /**
   * Refuses to change the only coordinator while a node is down. That node would never learn of the
   * change, because only a coordinator could tell it.
   */
  static void requireAllReachable(RingUpdater updater, String name) throws InterruptedException {
    if (!updater.ring().inForce(Role.COORDINATOR).stream()
        .map(Ring.Party::name)
        .toList()
        .equals(List.of(name))) {
      return;
    }
    StatusView status = updater.session().api().status();
    List<String> down =
        Stream.concat(
                status.devices().stream()
                    .filter(
                        one -> one.state().equals("down") || one.state().equals("record-differs"))
                    .map(StatusView.DeviceView::name),
                status.agents().stream()
                    .filter(one -> one.state().equals("down"))
                    .flatMap(one ->
                        one.node().isEmpty()
                            ? updater.ring().policy().delegations().trustedBy(one.name()).stream()
                                .filter(node -> RingSites.isApprovers(updater.ring(), node))
                            : Stream.of(one.node())))
            .distinct()
            .toList();
    if (!down.isEmpty()) {
      throw new AdminException(
          Reason.CANNOT_SUCCEED,
          "nothing was changed: %s is the only coordinator, and these nodes would miss the change: %s. Start them; or add --force, and bring them the welcome file later"
              .formatted(name, String.join(", ", down)));
    }
  }
}
