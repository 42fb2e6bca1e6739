package io.countersign.admin.internal.changes.join;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.RebuildRequest;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.Site;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.InterimCoordinator;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The use of a welcome file that is not trusted yet, on a party's machine.
 *
 * @param fingerprint the ring's, from a trusted source; may be empty if the ring is already here
 * @param apis where the requesters here reach coordinators, if not where the file says
 */
public record Installation(
    Path file, String fingerprint, Map<String, String> apis, NodeSettings settings) {
  /**
   * The parties that changed.
   *
   * @param installed the directories of those with new keys, by name
   * @param updated those that got records or addresses
   */
  public record Result(Ring ring, Map<String, String> installed, List<String> updated) {}

  /** Returns true if a home has this ring, or the keys of a party that it lists. */
  public static boolean concerns(Path home, Ring ring) {
    return Files.exists(RingFolder.of(home, ring.name()).path())
        || ring.parties().stream().anyMatch(party -> Newcomer.of(home, party.name()).exists());
  }

  public Result applyTo(Path home, Listener listener) throws IOException {
    Welcome welcome = Welcome.read(file).withApis(apis);
    return apply(welcome, welcome.ring(), home, listener);
  }

  /**
   * Also has the parties here accept an interim coordinator, and installs it if its keys are here.
   *
   * @param words those of its join request, as its maker read them aloud
   */
  public Result applyWithInterim(Path joinRequest, String words, Path home, Listener listener)
      throws IOException {
    Welcome welcome = trusted(home, listener);
    Optional<RebuildRequest> host =
        RebuildRequest.isIn(joinRequest)
            ? Optional.of(RebuildRequest.read(joinRequest, welcome.ring()))
            : Optional.empty();
    JoinRequest request =
        host.isEmpty()
            ? JoinRequest.read(joinRequest)
            : host.get()
                .node(Role.COORDINATOR)
                .orElseThrow(() ->
                    new AdminException(
                        Reason.LOCAL,
                        joinRequest + " has no coordinator, so this machine needs no command"));
    if (words.isEmpty()) {
      throw new AdminException(
          Reason.LOCAL,
          "an interim coordinator sees every request: add --words, as its maker reads them to you");
    }
    new WordsCheck(List.of(words), claim -> false)
        .confirm(
            List.of(
                new WordsCheck.Claim(
                    request.name(),
                    host.map(RebuildRequest::words).orElseGet(request::words),
                    false)),
            listener);
    return applyWithInterim(welcome, request, home, listener);
  }

  /**
   * Has the parties here go back to the record's coordinators, at the file's addresses. If the
   * interim coordinator is here, it is stopped and set aside.
   */
  public Result undoInterim(Path home, Listener listener) throws IOException {
    Welcome welcome = trusted(home, listener);
    Ring ring = welcome.ring();
    Optional<InterimCoordinator> interim =
        new Installer(home, welcome, ring, listener).forgetInterim();
    Map<String, String> all = new LinkedHashMap<>();
    if (interim.isPresent()) {
      all.putAll(welcome.apis());
      String name = interim.get().party().name();
      String host = Endpoint.parse(interim.get().party().address()).host();
      Endpoint listed = Endpoint.parse(ring.party(name).orElseThrow().address());
      // A file that was written meanwhile has the interim coordinator's address.
      if (!listed.host().equals(host) && all.getOrDefault(name, "").startsWith(host + ":")) {
        all.put(name, Site.usualApi(listed).toString());
      }
      listener.progress(
          "the interim coordinator is undone here. Running nodes exit with 75, to be restarted");
    }
    all.putAll(apis);
    return new Installation(file, fingerprint, all, settings)
        .apply(welcome.withApis(all), ring, home, listener);
  }

  /** Returns the file's content, once it is known to be the ring's, with what this machine adds. */
  public Welcome trusted(Path home, Listener listener) throws IOException {
    Welcome welcome = Welcome.read(file);
    Ring ring = welcome.ring();
    requireTrusted(
        ring, new Installer(RingHome.requireOwn(home), welcome, ring, listener).knownFingerprint());
    return welcome.continuedBy(RingFolder.of(home, ring.name()));
  }

  /** Applies the file's content with an interim coordinator that the operator has confirmed. */
  public Result applyWithInterim(Welcome content, JoinRequest request, Path home, Listener listener)
      throws IOException {
    Map<String, String> all = new LinkedHashMap<>(apis);
    all.putIfAbsent(request.name(), request.api());
    Welcome welcome = content.withApis(all);
    Ring ring = welcome.ring();
    ring.accept(InterimCoordinator.of(ring, request.party()));
    return new Installation(file, fingerprint, all, settings).apply(welcome, ring, home, listener);
  }

  /** Applies the file's content, whose records lead to this ring. */
  public Result apply(Welcome welcome, Ring ring, Path home, Listener listener) throws IOException {
    Installer installer = new Installer(RingHome.requireOwn(home), welcome, ring, listener);
    Optional<Octets> known = installer.knownFingerprint();
    requireTrusted(ring, known);
    settings.check(ring);
    apis.forEach((name, address) -> {
      JoinRequest.endpoint(address);
      if (ring.party(name).filter(party -> party.role() == Role.COORDINATOR).isEmpty()) {
        throw new AdminException(
            Reason.LOCAL, "--api: the ring has no coordinator '" + Name.printable(name) + "'");
      }
    });
    Map<String, String> installed = installer.installNewcomers(settings);
    if (installed.isEmpty() && known.isEmpty()) {
      throw new AdminException(
          Reason.LOCAL,
          "record %s of ring %s lists no member whose keys are in %s: run this where you ran 'countersign node new' or 'ring join --device', with a welcome file from after the member was added"
              .formatted(ring.sequence(), ring.name(), home));
    }
    List<String> updated = installer.updateParties(apis);
    return new Result(ring, installed, updated);
  }

  private void requireTrusted(Ring ring, Optional<Octets> known) {
    if (fingerprint.isEmpty() ? known.isEmpty() : !fingerprint.matches("[0-9a-fA-F]{64}")) {
      throw new AdminException(
          Reason.LOCAL,
          "add --fingerprint with the ring's 64 hex digits: ask the administrator for them, and not"
              + " in the way by which the file came");
    }
    if (known.filter(pin -> !pin.equals(ring.genesis())).isPresent()
        || !fingerprint.isEmpty() && !fingerprint.equalsIgnoreCase(ring.genesis().hex())) {
      throw new AdminException(
          Reason.INTEGRITY,
          file
              + " is of another ring than the one that you trust, so nothing was changed: ask the"
              + " administrator for the right file");
    }
  }
}
