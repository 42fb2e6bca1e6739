package io.countersign.admin.internal.hosts.site;

import static io.countersign.admin.internal.Mistakes.require;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.join.Installation;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.RebuildRequest;
import io.countersign.admin.internal.hosts.NodeStop;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.assessment.internal.cures.Rebuilding;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.guard.SoftwareHash;
import io.countersign.deploy.local.NodeProcess;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.record.RingSites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs {@code ring rebuild} on a host that has lost nodes. {@link #begin} generates their new keys,
 * and {@link #finish} installs the nodes once a record lists those keys. Both can be repeated.
 */
public final class HostRebuild {
  private static final Duration EXIT_WAIT = Duration.ofSeconds(10);

  private final Path home;
  private final Installation installation;
  private final Listener listener;
  private final Welcome welcome;
  private final Ring ring;
  private final RingFolder folder;

  /**
   * The work left to the caller, who may be root.
   *
   * @param request the text of the request for the administrator; empty once the ring lists the new
   *     keys
   * @param words the check words by which the administrator recognises that request
   * @param start the nodes that must run
   * @param replaced the nodes that must never start again
   * @param next the further steps, in words
   */
  public record Result(
      String ring,
      String request,
      String words,
      List<String> start,
      List<String> replaced,
      List<String> next) {
    public Result {
      Stream.concat(start.stream(), replaced.stream()).forEach(node -> Name.require("party", node));
    }
  }

  public HostRebuild(Path home, Installation installation, Listener listener) throws IOException {
    this.home = home;
    this.installation = installation;
    this.listener = listener;
    this.welcome = installation.trusted(home, listener);
    this.ring = welcome.ring();
    this.folder = RingFolder.of(home, ring.name());
  }

  /**
   * Makes keys for a node and for its neighbours that have no directory. The only coordinator is
   * installed at once, since no record can be signed without it.
   *
   * @param token protects the new keys
   * @param acceptsPlain true to make plain keys even for a node that had a token
   */
  public Result begin(String name, FirstToken token, boolean acceptsPlain) throws IOException {
    Optional<RebuildRequest> earlier = stored();
    for (JoinRequest node : earlier.map(RebuildRequest::nodes).orElse(List.of())) {
      require(
          !Newcomer.of(home, node.name()).isIn(ring),
          "the ring lists new keys of this host already: repeat this command without --lost");
    }
    Map<String, String> acting = acting(earlier);
    LostNodes lost = LostNodes.around(name, ring, folder, acting.keySet());
    List<Plan.Seat> seats = lost.seats(welcome.withGuards(installation.settings().targets()));
    RebuildCheck check = new RebuildCheck(ring, folder, RebuildCheck::accepts, listener);
    check.requireUse(token, seats.stream().map(Plan.Seat::kind).toList());
    check.run(lost.nodes(), acceptsPlain || token.choice().isPresent());
    HostCheck.requireJava();
    ProbePorts.bind(
            seats.stream()
                .filter(seat -> !acting.containsKey(seat.name()) && seat.kind() != Role.HEARTBEAT)
                .map(Port::main)
                .toList())
        .close();
    List<String> requests = new ArrayList<>();
    for (Plan.Seat seat : seats) {
      requests.add(
          acting.containsKey(seat.name())
              ? acting.get(seat.name())
              : Newcomer.of(home, seat.name())
                  .create(
                      seat.kind(),
                      seat.address(),
                      seat.door(),
                      Optional.empty(),
                      token,
                      Clock.systemUTC().instant())
                  .strip());
    }
    RebuildRequest request = RebuildRequest.of(ring, requests, SoftwareHash.ofThisProcess().hex());
    PrivateFiles.replace(storage(), request.text());
    // With record 0 stored, the operator need not give the ring's fingerprint again to finish.
    if (!folder.exists()) {
      PrivateFiles.folder(folder.path());
      PrivateFiles.create(folder.record(), welcome.records().get(0));
    }
    listener.progress(
        "new keys are ready for "
            + String.join(", ", seats.stream().map(Plan.Seat::name).toList()));
    Optional<JoinRequest> interim =
        request
            .node(Role.COORDINATOR)
            .filter(one -> Rebuilding.isOnlyCoordinator(ring, one.name()));
    if (interim.isPresent()) {
      installation.applyWithInterim(welcome, interim.get(), home, listener);
    }
    return new Result(
        ring.name(),
        request.text(),
        request.words(),
        interim.map(JoinRequest::name).stream().toList(),
        List.of(),
        Rebuilding.afterRequest(ring, name, lost.names()).stream()
            .map(step -> step.line() + step.remark())
            .toList());
  }

  /**
   * Returns the signed request of an interim coordinator that an earlier run installed, by name.
   */
  private Map<String, String> acting(Optional<RebuildRequest> earlier) throws IOException {
    Optional<JoinRequest> coordinator = earlier.flatMap(one -> one.node(Role.COORDINATOR));
    if (coordinator.isPresent()) {
      JoinRequest node = coordinator.get();
      Path config = folder.node(node.name()).config();
      if (Files.exists(config)
          && RingHome.ringOf(NodeConfigReader.read(config))
              .interimCoordinator()
              .filter(one -> one.party().equals(node.party()))
              .isPresent()) {
        RebuildRequest request = earlier.orElseThrow();
        return Map.of(node.name(), request.requests().get(request.nodes().indexOf(node)));
      }
    }
    return Map.of();
  }

  /** Installs the new nodes. Returns empty while no record that is known here lists them. */
  public Optional<Result> finish() throws IOException {
    Optional<RebuildRequest> request = stored();
    require(
        request.isPresent(),
        "nothing is being rebuilt in " + home + ": name a lost node with --lost");
    if (!request.orElseThrow().isListed(ring)) {
      return Optional.empty();
    }
    new LaterHost(home, installation.settings()).requireFit(ring);
    installation.apply(welcome, ring, home, listener);
    List<JoinRequest> nodes = request.orElseThrow().nodes();
    List<String> replaced =
        ring.parties().stream()
            .filter(old ->
                old.revoked()
                    && nodes.stream()
                        .anyMatch(node -> node.party().address().equals(old.address())))
            .map(Ring.Party::name)
            .toList();
    for (String old : replaced) {
      setAside(folder.node(old));
    }
    return Optional.of(
        new Result(
            ring.name(),
            "",
            "",
            nodes.stream()
                .map(JoinRequest::name)
                .filter(node -> !RingSites.isUnused(ring, node))
                .toList(),
            replaced,
            List.of()));
  }

  /**
   * Stops a replaced node, and moves its directory aside. A running node first gets time to exit by
   * itself, because it now has the record that revokes it.
   */
  private void setAside(RingFolder.NodeFolder old) throws IOException {
    if (Files.exists(old.path())) {
      NodeProcess node = new NodeProcess(old);
      node.find().ifPresent(process -> NodeStop.awaitExit(process, EXIT_WAIT));
      NodeStop.stop(node, EXIT_WAIT);
      Path remains = storage().resolveSibling(old.name() + ".remains-" + ring.sequence());
      PrivateFiles.move(old.path(), remains);
      listener.progress("what was left of " + old.name() + " is kept in " + remains);
    }
    Path link = home.resolve(old.name());
    if (Files.isSymbolicLink(link) && Files.notExists(link)) {
      Files.delete(link);
    }
  }

  private Path storage() {
    return Newcomer.folderIn(home).resolve(ring.name() + ".rebuild");
  }

  private Optional<RebuildRequest> stored() throws IOException {
    return Files.exists(storage())
        ? Optional.of(RebuildRequest.read(storage(), ring))
        : Optional.empty();
  }
}
