package io.countersign.admin.internal.hosts.site;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.backup.renewing.Renewal;
import io.countersign.admin.internal.changes.party.FirstToken;
import io.countersign.admin.internal.hosts.Binding;
import io.countersign.admin.internal.hosts.ConfigFile;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.admin.internal.setup.ceremony.Ceremonies;
import io.countersign.admin.internal.setup.ceremony.CeremonyFailure;
import io.countersign.admin.internal.setup.ceremony.LocalSeats;
import io.countersign.deploy.ceremony.CeremonyFolder;
import io.countersign.deploy.ceremony.ExistingKey;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.ceremony.RoomScript;
import io.countersign.deploy.ceremony.internal.CeremonySoftware;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.internal.Sites;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.net.HostRoutes;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * One host's part in the ceremony of a ring with sites: its checks, its seats, and its nodes' final
 * configuration. It can be repeated after an interruption, and after success.
 *
 * @param store the command that reaches the host's backup store
 */
public record SiteJoin(
    Plan plan, Sites.Host host, Path home, FirstToken token, Optional<String> store) {
  /** In the ring's directory: the plan, as the mark that a host's nodes are complete. */
  private static final String JOINED = ".joined";

  public SiteJoin(Plan plan, Sites.Host host, Path home) {
    this(plan, host, home, FirstToken.NONE, Optional.empty());
  }

  /**
   * Returns the named host. The name of a site with two hosts stands for its device's, unless only
   * the other's address is this machine's.
   */
  public static Sites.Host host(Plan plan, String name) throws IOException {
    Sites.Host named = Sites.host(plan, name);
    for (Sites.Host other : Sites.hosts(plan)) {
      if (other.site().equals(name)
          && Binding.isLocal(other.address())
          && !Binding.isLocal(named.address())) {
        return other;
      }
    }
    return named;
  }

  /** Returns the plan with this hash, if a host has finished it here. Its table may be gone. */
  public static Optional<Plan> finished(String hash, Path home) throws IOException {
    Path rings = home.resolve("rings");
    if (Files.isDirectory(rings)) {
      try (DirectoryStream<Path> folders = Files.newDirectoryStream(rings, Files::isDirectory)) {
        for (Path folder : folders) {
          try (DirectoryStream<Path> marks = Files.newDirectoryStream(folder, "*" + JOINED)) {
            for (Path mark : marks) {
              Plan plan = PlanFile.readShared(mark);
              if (plan.id().equals(hash.strip().toLowerCase(Locale.ROOT))) {
                return Optional.of(plan);
              }
            }
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Returns the nodes that run from the start. */
  public List<String> nodes() {
    return host.seats().stream()
        .filter(seat -> seat.kind() != Role.AGENTS)
        .map(Plan.Seat::name)
        .toList();
  }

  /** Returns true if the plan is of the recommended ring, and this host has not finished it. */
  public boolean asksForTokenAndStore() throws IOException {
    return Boolean.TRUE.equals(plan.access().recommended()) && !isInstalled();
  }

  public boolean takesToken() {
    return host.seats().stream().map(Plan.Seat::kind).anyMatch(FirstToken::protects);
  }

  /** Returns true if the host should run the renewal of its backups. */
  public boolean hasStore() {
    return Renewal.isSetUp(ring());
  }

  private boolean isInstalled() throws IOException {
    return Files.exists(mark()) && PlanFile.readShared(mark()).equals(plan);
  }

  private RingFolder ring() {
    return RingFolder.of(home, plan.ring());
  }

  private Path mark() {
    return ring().path().resolve(host.name() + JOINED);
  }

  /**
   * Returns when the host's nodes are installed, and their ports are free.
   *
   * @param settings the database, if the coordinators share one
   * @param made a directory of manufacturer-certified keys
   */
  public void run(
      NodeSettings settings,
      Optional<Path> made,
      String table,
      Ceremonies.PersonSource person,
      Clock clock,
      Listener listener)
      throws IOException, InterruptedException {
    CeremonyFolder folder = CeremonyFolder.of(home, plan.ring());
    if (isInstalled()) {
      if (folder.known().equals(Optional.of(plan))) {
        folder.leave(host.seats());
      }
      for (Plan.Seat seat : host.seats()) {
        token.requireProtected(ring().node(seat.name()).path(), seat.name(), seat.kind());
      }
      if (store.isPresent() && !hasStore()) {
        tryStore(listener);
        Renewal.prepare(ring(), store.get());
      }
      listener.progress("installed already, and left unchanged: " + String.join(", ", nodes()));
      return;
    }
    if (folder.makeWayFor(plan)) {
      listener.progress("destroyed what an earlier, unfinished ceremony of this ring left here");
    }
    token.requireUse(host.seats().stream().map(Plan.Seat::kind).toList());
    LocalSeats seats = new LocalSeats(plan, host.seats(), token);
    boolean begun = Files.exists(folder.path().resolve("seats").resolve(host.name()));
    if (folder.known().isPresent() || Files.exists(ring().path())) {
      folder.begin(plan); // Refuses another ceremony or ring of this name.
    }
    RoomScript.summary(plan).forEach(listener::progress);
    checkAlone(seats, settings, begun, listener);

    Optional<Fault> fault;
    if (host.seats().stream().anyMatch(seat -> Files.exists(ring().node(seat.name()).path()))) {
      // The other hosts' nodes may be running, and must get no probes.
      fault = seats.run(home, made, table, person, clock, listener);
    } else {
      String software = CeremonySoftware.ofThisProcess().hex();
      try (Preflight preflight =
          new Preflight(
              host,
              new Peers(plan, host, software, clock, Preflight::ticks),
              Preflight.resolver(host, HostRoutes.SYSTEM))) {
        if (!begun) {
          preflight.await(listener);
          listener.progress("all hosts have passed their checks");
          seats.requireInTime(home, clock);
          folder.begin(plan);
        }
        preflight.enterCeremony();
        fault = seats.run(home, made, table, person, clock, listener);
      }
    }
    if (fault.isEmpty()) {
      complete(settings, listener);
    }
    folder.leave(host.seats());
    CeremonyFailure.requireNone(fault);
  }

  private void checkAlone(LocalSeats seats, NodeSettings settings, boolean begun, Listener listener)
      throws IOException, InterruptedException {
    plan.requireRunnable();
    seats.requireFreeUnits(home);
    HostCheck.requireJava();
    if (nodes().contains(plan.lead())) {
      ExistingKey.require(plan, listener::progress);
    }
    tryStore(listener);
    if (asksForTokenAndStore() && takesToken() && token.choice().isEmpty()) {
      listener.progress(
          "warning: %s goes without a token, so a copy of its disk gives away its secrets"
              .formatted(host.name()));
    }
    Optional<NodeConfig.DatabasePart> database = HostCheck.database(settings);
    for (Plan.Seat seat : host.seats()) {
      settings.requireComplete(seat.kind());
      if (seat.kind() == Role.DEVICE) {
        HostCheck.requireLibraries(seat.name(), !plan.contributedBy(seat.name()).isEmpty());
        if (!begun) {
          token.rehearse(seat.name(), seat.kind());
        }
      } else if (seat.kind() == Role.COORDINATOR && database.isPresent()) {
        // In a resumed ceremony, another host's coordinator may have made the tables.
        HostCheck.requireUsable(
            host.name(), database.get(), begun ? Optional.empty() : Optional.of(Octets.EMPTY));
      }
    }
  }

  private void tryStore(Listener listener) throws IOException, InterruptedException {
    if (store.isPresent()) {
      Renewal.tryStore(
          store.get(),
          plan.seats(Role.COORDINATOR).stream().map(Plan.Seat::name).toList(),
          listener);
    } else if (asksForTokenAndStore()) {
      listener.progress(
          "warning: %s goes without a backup store, so its shares are lost with its disk. 'countersign status' will keep asking for one"
              .formatted(host.name()));
    }
  }

  private void complete(NodeSettings settings, Listener listener) throws IOException {
    Optional<SystemPlace> system = SystemPlace.forHome(home);
    for (Plan.Seat seat : host.seats()) {
      ConfigFile config = new ConfigFile(ring().node(seat.name()).config());
      Binding.applyTo(config);
      settings.applyTo(config, seat.kind(), listener);
      config.save();
      if (system.isPresent()) {
        system.get().expose(plan.ring(), seat.name());
      }
    }
    if (store.isPresent()) {
      Renewal.prepare(ring(), store.get());
    }
    PrivateFiles.replace(mark(), new String(plan.octets(), StandardCharsets.UTF_8));
  }
}
