package io.countersign.admin.internal.changes.device;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.join.Installer;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.join.WelcomeFile;
import io.countersign.admin.internal.changes.join.WordsCheck;
import io.countersign.admin.internal.changes.party.DeviceRequest;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.hosts.CoordinatorStore;
import io.countersign.assessment.internal.facts.RingKind;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The devices that join from other machines: their confirmed requests, and their welcome file. */
public final class RemoteDevices {
  /** No such device. */
  public static final RemoteDevices NONE =
      new RemoteDevices(List.of(), List.of(), Optional.empty());

  private final List<String> names;
  private final List<DeviceRequest> requests;
  private final Optional<WelcomeFile> output;

  private RemoteDevices(
      List<String> names, List<DeviceRequest> requests, Optional<WelcomeFile> output) {
    this.names = names;
    this.requests = requests;
    this.output = output;
  }

  /**
   * Reads the join requests among the arguments, and has them confirmed.
   *
   * @param typed names and files; a name has neither a dot nor a slash
   */
  public static RemoteDevices read(
      List<String> typed,
      Ring ring,
      WordsCheck words,
      WelcomeFile.Chooser chooser,
      Listener listener)
      throws IOException {
    List<String> names = new ArrayList<>();
    List<DeviceRequest> requests = new ArrayList<>();
    List<WordsCheck.Claim> claims = new ArrayList<>();
    for (String argument : typed.stream().distinct().toList()) {
      String name = argument;
      if (argument.contains(".") || argument.contains("/")) {
        DeviceRequest request = DeviceRequest.read(Path.of(argument));
        name = request.name();
        boolean listed = request.nodes().stream().allMatch(one -> PartyChanges.isListed(ring, one));
        if (!listed) {
          request.nodes().forEach(node -> PartyChanges.requireUnused(ring, node.name()));
        }
        requests.add(request);
        claims.add(new WordsCheck.Claim(name, request.words(), listed));
      }
      if (names.contains(name)) {
        throw new AdminException(
            Reason.LOCAL, "two of the new devices have the name " + name + ": give each its own");
      }
      names.add(name);
    }
    Optional<WelcomeFile> output =
        requests.stream().findFirst().map(first -> chooser.choose(first.name(), typed));
    words.confirm(claims, listener);
    return new RemoteDevices(names, requests, output);
  }

  /** Returns the names of all the devices in the arguments, local ones included. */
  public List<String> names() {
    return names;
  }

  /** Returns true if there is a join request for this device. */
  public boolean has(String name) {
    return requests.stream().anyMatch(request -> request.name().equals(name));
  }

  DeviceRequest request(String name) {
    return requests.stream().filter(one -> one.name().equals(name)).findFirst().orElseThrow();
  }

  /**
   * Returns a device for which there is a join request.
   *
   * @param model the device whose guard it gets
   */
  public NewDevice device(String name, Ring ring, String model) {
    DeviceRequest request = request(name);
    String beats = request.device().api();
    boolean guarded = ring.guard(model).isPresent();
    if (!guarded && request.nodes().stream().anyMatch(one -> one.role() == Role.HEARTBEAT)) {
      throw new AdminException(
          Reason.REFUSED,
          "%s is a site, but %s has no guard: on the new machine, use 'countersign ring join --device %s' in place of --site"
              .formatted(name, model, name));
    }
    if (guarded == beats.isEmpty()) {
      throw new AdminException(
          Reason.REFUSED,
          "%s would have %s guard, like %s: on its machine, repeat 'countersign ring join --device %s' %s, and use the new join request"
              .formatted(
                  name,
                  guarded ? "a" : "no",
                  model,
                  name,
                  guarded ? "with --beats HOST:PORT" : "without --beats"));
    }
    return new NewDevice(
        name,
        request.nodes().stream().map(JoinRequest::party).toList(),
        beats,
        List.of(),
        request.chain());
  }

  /**
   * Writes the welcome file once the ring lists the devices, gives the heartbeat sources on this
   * machine their addresses, and names the nodes elsewhere that need the file too.
   */
  public void welcome(RingUpdater updater, Path home) throws IOException, InterruptedException {
    if (output.isEmpty()) {
      return;
    }
    Ring ring = updater.ring();
    Map<String, String> guards = new LinkedHashMap<>();
    requests.stream()
        .filter(request -> !request.device().api().isEmpty())
        .forEach(request -> guards.put(request.name(), request.device().api()));
    Map<String, String> apis = new LinkedHashMap<>();
    requests.stream()
        .flatMap(request -> request.nodes().stream())
        .filter(node -> node.role() == Role.COORDINATOR)
        .forEach(node -> apis.put(node.name(), node.api()));
    Welcome welcome =
        Welcome.of(updater.session(), updater.folder()).withGuards(guards).withApis(apis);
    new Installer(home, welcome, ring, updater::progress).updateParties(Map.of());
    output.get().write(welcome, ring, "ring join", updater::progress).forEach(updater::report);
    if (names.stream().anyMatch(name -> RingSites.isSite(ring, name))) {
      updater.progress("run it with sudo. The other sites' hosts need no command");
    }
    if (!apis.isEmpty() && RingKind.of(ring).isOnline()) {
      updater.progress(CoordinatorStore.of(updater).installationAdvice());
      updater.progress(
          "other requesters learn the new coordinator's address with: countersign node install "
              + output.get().name());
    }

    List<String> untold =
        guards.keySet().stream()
            .flatMap(device -> untold(ring, device))
            .distinct()
            .filter(node -> !ring.revokes(node) && !updater.folder().nodeNames().contains(node))
            .toList();
    updater.report("tell", untold);
    if (!untold.isEmpty()) {
      updater.progress(
          "a new device arms only once its heartbeat sources and satellites know it. On the machines of %s, run: countersign node install %s"
              .formatted(String.join(", ", untold), output.get().name()));
    }
  }

  /** A site's source gets records from the nodes beside it, and knows where other sites listen. */
  private static Stream<String> untold(Ring ring, String device) {
    List<String> told =
        RingSites.isSite(ring, device)
            ? ring.parties(Role.DEVICE).stream()
                .flatMap(site -> RingSites.source(ring, site.name()).stream())
                .toList()
            : List.of();
    return ring.guard(device).stream()
        .flatMap(guard -> Stream.concat(guard.sources().stream(), guard.satellites().stream()))
        .filter(node -> !told.contains(node));
  }
}
