package io.countersign.admin.internal.changes.join;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.hosts.Binding;
import io.countersign.admin.internal.hosts.ConfigFile;
import io.countersign.admin.internal.hosts.CoordinatorStore;
import io.countersign.admin.internal.hosts.FormerCoordinators;
import io.countersign.admin.internal.hosts.MachineCards;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.admin.internal.hosts.SiteApprovers;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.config.internal.RecordFiles;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.deploy.config.internal.VerifiedRecords;
import io.countersign.deploy.guard.HeartbeatSource;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.internal.ConfigText;
import io.countersign.deploy.local.internal.PartyFiles;
import io.countersign.deploy.local.internal.SystemPlace;
import io.countersign.deploy.membership.internal.Moves;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.InterimCoordinator;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.record.RingSites;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies a trusted {@link Welcome} to one home directory. It gives the parties there the records
 * that they lack, and installs each {@link Newcomer} that the ring now lists. An interrupted run
 * can be repeated.
 */
public final class Installer {
  private final Path home;
  private final Welcome welcome;
  private final Ring ring;
  private final Listener listener;
  private final RingFolder folder;
  private final Clock clock = Clock.systemUTC();

  /**
   * @param ring the welcome file's ring, whose fingerprint the caller has checked
   */
  public Installer(Path home, Welcome welcome, Ring ring, Listener listener) {
    this.listener = listener;
    this.home = home;
    this.welcome = welcome;
    this.ring = ring;
    this.folder = RingFolder.of(home, ring.name());
  }

  /** Returns the fingerprint of the ring of this name that is already in the home directory. */
  public Optional<Octets> knownFingerprint() throws IOException {
    if (folder.hasRequester()) {
      return Optional.of(NodeConfigReader.readClient(folder.clientConfig()).recordPin());
    }
    if (folder.exists()) {
      return Optional.of(
          Jws.parse(TextFile.line(folder.record(), Jws.MAX_CHARS), RingRecord.TYPE, Jws.MAX_CHARS)
              .payloadSha256());
    }
    return RingHome.nodes(folder, listener).stream().map(NodeConfig::recordPin).findFirst();
  }

  /**
   * Installs the newcomers that the ring lists.
   *
   * @return their directories, by name
   */
  public Map<String, String> installNewcomers(NodeSettings settings) throws IOException {
    Map<String, String> installed = new LinkedHashMap<>();
    for (Ring.Party party : ring.parties()) {
      Newcomer newcomer = Newcomer.of(home, party.name());
      if (newcomer.isIn(ring) || isInterim(newcomer)) {
        Path place = place(party);
        if (Files.exists(place.resolve(configName(party.role())))) {
          new KeySwap(ring, party, welcome, newcomer, clock, listener).in(place, settings);
        } else {
          create(party, newcomer, settings, place);
        }
        if (party.role() != Role.REQUESTER) {
          expose(party.name());
        }
        installed.put(party.name(), place.toString());
        listener.progress(party.name() + " is installed in " + place);
      }
    }
    return installed;
  }

  private boolean isInterim(Newcomer newcomer) throws IOException {
    return newcomer.exists()
        && ring.interimCoordinator()
            .map(InterimCoordinator::party)
            .equals(Optional.of(newcomer.request().party()));
  }

  /** Gives a party the records and any interim coordinator. Returns true if it must restart. */
  private boolean inform(Path recordFile) throws IOException {
    Optional<InterimCoordinator> interim = ring.interimCoordinator();
    boolean lacked = welcome.copyTo(recordFile);
    if (interim.isPresent()) {
      new RecordFiles(recordFile).keep(interim.get());
    }
    return lacked || interim.isPresent();
  }

  private void expose(String node) throws IOException {
    Optional<SystemPlace> system = SystemPlace.forHome(home);
    if (system.isPresent()) {
      system.get().expose(ring.name(), node);
      SiteApprovers.in(folder).leaveOff(node);
    }
  }

  private static String configName(Role role) {
    return role == Role.REQUESTER ? "client.conf" : "node.conf";
  }

  private Path place(Ring.Party party) {
    if (party.role() != Role.REQUESTER) {
      return folder.node(party.name()).path();
    }
    boolean first =
        !folder.hasRequester()
            || Files.exists(folder.client())
                && NodeConfigReader.readClient(folder.clientConfig())
                    .requester()
                    .equals(party.name());
    return first ? folder.client() : folder.path().resolve("client-" + party.name());
  }

  /** Completes the newcomer's directory, checks it as the party would, and moves it into place. */
  private void create(Ring.Party party, Newcomer newcomer, NodeSettings settings, Path place)
      throws IOException {
    Role role = party.role();
    settings.requireComplete(role);
    boolean hasPeers = role == Role.COORDINATOR && ring.inForce(role).size() > 1;
    if (hasPeers) {
      CoordinatorStore.here(folder, ring, listener).requireSame(settings.isFor(role));
    }
    NodeSettings complete =
        role == Role.HEARTBEAT
            ? settings.withKnownTargets(ring, party.name(), welcome.guards())
            : settings;
    Path making = newcomer.path();
    for (String leftover : List.of("records", "log", "journal", "guard")) {
      PrivateFiles.deleteTree(making.resolve(leftover));
    }
    PrivateFiles.replace(making.resolve("ring.jws"), welcome.records().get(0));
    inform(making.resolve("ring.jws"));
    Path conf = making.resolve(configName(role));
    String ownApi = newcomer.request().api();
    if (ownApi.isEmpty() && role == Role.SERVICE) { // It listens where the one it replaces did.
      ownApi = welcome.guards().getOrDefault(party.name(), "");
    }
    Map<String, Endpoint> apis =
        role.submitsRequests() ? apis(ring, welcome.apis()) : new LinkedHashMap<>();
    if (!ownApi.isEmpty() && (role != Role.SERVICE || ring.guard(party.name()).isPresent())) {
      apis.put(party.name(), Endpoint.parse(ownApi));
    }
    String peers = hasPeers && !settings.isFor(role) ? peers(party.name()) : "";
    PrivateFiles.replace(conf, PartyFiles.config(ring, party, apis) + peers);
    if (role == Role.REQUESTER) {
      NodeKeys.open(NodeConfigReader.readClient(conf).sources(), clock).close();
    } else {
      ConfigFile config = new ConfigFile(conf);
      complete.applyTo(config, role, listener);
      // Outside a site, a name that does not resolve yet is no reason to open all interfaces.
      if (Binding.resolves(config.endpoint("listen").host())
          || RingSites.names(ring).stream()
              .anyMatch(site -> RingSites.nodes(ring, site).contains(party.name()))) {
        Binding.applyTo(config);
      }
      if (!config.has("held-keys")) {
        ring.policy()
            .delegations()
            .address(party.name())
            .ifPresent(at -> NodeSettings.putHeldKeys(config, Endpoint.parse(at)));
      }
      new MachineCards(newcomer.keys()).applyTo(config, ring.agentsAt(party.name()));
      config.save();
      if (role == Role.DEVICE) {
        PartyFiles.createVault(making);
      }
      try (IdentitySigner identity = PartyFiles.identity(newcomer.keys())) {
        PartyFiles.createState(
            making, party.name(), role, ring.guard(party.name()).isPresent(), identity, clock);
        LostSwitches.record(ring, party, making.resolve("log"), identity, clock, listener);
      }
      NodeKeys.open(NodeConfigReader.read(conf), clock).close();
    }
    PrivateFiles.folder(place.resolveSibling(""));
    if (!folder.exists()) {
      PrivateFiles.create(folder.record(), welcome.records().get(0));
    }
    if (Files.exists(place)) {
      Path remains = making.resolveSibling(party.name() + ".remains-" + ring.sequence());
      PrivateFiles.move(place, remains);
      listener.progress("what was left of " + party.name() + " is kept in " + remains);
    }
    PrivateFiles.move(making, place);
    Files.delete(place.resolve(Newcomer.REQUEST));
  }

  private String peers(String coordinator) {
    Map<String, Endpoint> others = apis(ring, welcome.apis());
    others.remove(coordinator);
    return ConfigText.peers(others, name -> ring.party(name).orElseThrow().address());
  }

  /**
   * Gives the parties in this home the records that they lack, requesters and services the
   * coordinators' addresses, and heartbeat sources those of new devices.
   *
   * @param apis API addresses by coordinator, which override those that a requester has
   * @return the names of the parties whose files changed
   */
  public List<String> updateParties(Map<String, String> apis) throws IOException {
    new ServiceGuards(folder).keep(ring, welcome.guards());
    List<String> updated = new ArrayList<>();
    for (NodeConfig node : RingHome.nodes(folder, listener)) {
      if (inform(node.recordFile())) {
        updated.add(node.node());
      }
      if (node.part() instanceof NodeConfig.HeartbeatPart source) {
        addTargets(node.node(), source);
      } else if (node.part() instanceof NodeConfig.ServicePart service
          && setApis(
              folder.node(node.node()).config(),
              "service.api",
              node.recordFile(),
              service.api(),
              apis)
          && !updated.contains(node.node())) {
        updated.add(node.node());
      }
    }
    for (Path conf : clientConfigs()) {
      updateClient(conf, apis).ifPresent(updated::add);
    }
    updated.removeAll(FormerCoordinators.setAside(new RingHome(home, ring.name(), listener)));
    return updated;
  }

  private List<Path> clientConfigs() throws IOException {
    List<Path> all = new ArrayList<>();
    if (Files.isDirectory(folder.path())) {
      try (DirectoryStream<Path> clients =
          Files.newDirectoryStream(folder.path(), "{client,client-*}")) {
        clients.forEach(client -> all.add(client.resolve("client.conf")));
      }
    }
    return all;
  }

  /** Has the parties here forget their interim coordinator, and returns it if it was in effect. */
  Optional<InterimCoordinator> forgetInterim() throws IOException {
    List<Path> recordFiles = new ArrayList<>();
    RingHome.nodes(folder, listener).forEach(node -> recordFiles.add(node.recordFile()));
    clientConfigs()
        .forEach(conf -> recordFiles.add(NodeConfigReader.readClient(conf).recordFile()));
    Optional<InterimCoordinator> accepted = Optional.empty();
    for (Path recordFile : recordFiles) {
      Ring own = VerifiedRecords.load(recordFile, ring.genesis());
      accepted = accepted.or(own::interimCoordinator);
      if (Files.deleteIfExists(new RecordFiles(recordFile).interimFile())) {
        DurableFiles.syncParent(recordFile);
      }
    }
    return accepted;
  }

  /** Gives a source the known addresses of the devices that count on it and that it lacks. */
  private void addTargets(String source, NodeConfig.HeartbeatPart part) throws IOException {
    Map<String, String> missing = new LinkedHashMap<>(welcome.guards());
    missing.keySet().retainAll(HeartbeatSource.unserved(ring, source, part.targets()));
    if (!missing.isEmpty()) {
      ConfigFile config = new ConfigFile(folder.node(source).config());
      NodeSettings.putTargets(config, missing);
      config.save();
    }
  }

  private Optional<String> updateClient(Path conf, Map<String, String> overrides)
      throws IOException {
    ClientConfig client = NodeConfigReader.readClient(conf);
    boolean changed = inform(client.recordFile());
    changed |= setApis(conf, "api", client.recordFile(), client.coordinators(), overrides);
    return changed ? Optional.of(client.requester()) : Optional.empty();
  }

  /** Brings a list of coordinators up to date, and returns true if the file changed. */
  private boolean setApis(
      Path conf,
      String key,
      Path recordFile,
      List<ClientConfig.Coordinator> listed,
      Map<String, String> overrides)
      throws IOException {
    // The party may have later records than the welcome file.
    Ring latest = ring.snapshot();
    RecordFolder.beside(recordFile).obey(latest);
    Map<String, String> known = new LinkedHashMap<>();
    listed.forEach(one -> known.put(one.name(), one.api().toString()));
    welcome.apis().forEach(known::putIfAbsent);
    known.putAll(overrides);
    List<ClientConfig.Coordinator> wanted =
        apis(latest, known).entrySet().stream()
            .map(one -> new ClientConfig.Coordinator(one.getKey(), one.getValue()))
            .toList();
    if (!wanted.isEmpty() && !wanted.equals(listed)) {
      ConfigFile config = new ConfigFile(conf);
      config.set(
          key,
          wanted.stream()
              .map(one ->
                  "{ coordinator = \"%s\", %s }"
                      .formatted(one.name(), ConfigFile.fields(one.api())))
              .toList());
      return config.save();
    }
    return false;
  }

  /** Returns the API addresses of the unrevoked coordinators among these, after their moves. */
  private static Map<String, Endpoint> apis(Ring ring, Map<String, String> known) {
    Map<String, Endpoint> apis = new LinkedHashMap<>();
    known.forEach((name, address) -> {
      if (ring.inForce(Role.COORDINATOR).stream().anyMatch(one -> one.name().equals(name))) {
        apis.put(name, Moves.port(ring, name, Endpoint.parse(address)));
      }
    });
    return apis;
  }
}
