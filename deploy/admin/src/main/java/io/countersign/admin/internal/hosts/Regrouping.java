package io.countersign.admin.internal.hosts;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.coordinator.internal.replication.FormerDatabase;
import io.countersign.coordinator.internal.replication.MemberFolder;
import io.countersign.coordinator.internal.replication.RegroupOrder;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Carries out {@code node regroup}: tells a coordinator of this machine to leave its Raft group or
 * its database, and to form a new group with the others. It stores the order in the coordinator's
 * directory, where the coordinator reads it when it restarts.
 *
 * @param name the coordinator's name
 */
public record Regrouping(RingHome here, String name) {

  /**
   * Has the listener confirm what is lost, stores the order, and restarts the coordinator if a
   * supervisor or systemd runs it.
   *
   * @param source the coordinator that founds the group
   * @param fresh true to start with an empty journal, and not with the source's
   * @return the lines that say what happens next
   */
  public List<String> order(String source, boolean fresh) throws IOException {
    RingHome.requireOwn(here.home());
    Ring ring = RingHome.ringOf(NodeConfigReader.read(here.node(name).config()));
    List<String> stolen =
        ring.inForce(Role.COORDINATOR).stream()
            .filter(ring::isShutOut)
            .map(Ring.Party::name)
            .toList();
    if (stolen.isEmpty()) {
      return storeAndRestart(source, fresh);
    }
    if (stolen.contains(source) || !fresh) {
      throw new AdminException(
          Reason.LOCAL,
          stolen.get(0)
              + " is shut out, and its thief may have written to every journal: give --fresh, and another coordinator to --from");
    }
    List<String> lines = new ArrayList<>(storeAndRestart(source, fresh));
    lines.add("Once the group has formed, an administrator follows 'countersign status'.");
    return lines;
  }

  private List<String> storeAndRestart(String source, boolean fresh) throws IOException {
    NodeConfig config = NodeConfigReader.read(here.node(name).config());
    if (!(config.part() instanceof NodeConfig.CoordinatorPart coordinator)) {
      throw new AdminException(Reason.LOCAL, name + " is no coordinator: name this host's");
    }
    Ring ring = RingHome.ringOf(config);
    List<String> coordinators =
        ring.inForce(Role.COORDINATOR).stream().map(Ring.Party::name).toList();
    MemberFolder folder = new MemberFolder(coordinator.journal());
    DatabaseExit exit = new DatabaseExit(here, name, coordinator);
    Optional<FormerDatabase.Login> database = exit.database();
    if (coordinators.size() == 1 && !folder.wasReplicated() && database.isEmpty()) {
      throw new AdminException(
          Reason.LOCAL, name + " is the ring's only coordinator, and needs no group: start it");
    }
    if (!coordinators.contains(source)) {
      throw new AdminException(
          Reason.LOCAL,
          "--from: '%s' is no coordinator of the ring: name one of %s"
              .formatted(Name.printable(source), String.join(", ", coordinators)));
    }
    if (source.equals(name) && !fresh && folder.isDamaged()) {
      throw new AdminException(
          Reason.LOCAL,
          "--from: the journal of %s is damaged: name another coordinator, or first restore this one from a backup"
              .formatted(name));
    }
    boolean copiesDatabase = database.isPresent() && !fresh;
    if (!copiesDatabase && !here.listener().confirm(List.of(losses(source, fresh)))) {
      throw new AdminException(Reason.LOCAL, RingUpdater.NOT_CONFIRMED);
    }
    // The order comes first: with neither it nor the database, the coordinator would start empty.
    folder.save(
        copiesDatabase
            ? RegroupOrder.leaving(database.get(), source)
            : RegroupOrder.of(source, fresh));
    exit.leave(ring);
    if (copiesDatabase) {
      return List.of(
          "%s %s without PostgreSQL. Give every coordinator the same order. %s then copies the database, and founds the group."
              .formatted(name, restart() ? "restarts" : "must be restarted", source),
          "Nothing is lost, and the database keeps its data.",
          "ACME servers and crypto services do not move: keep the database while one uses it. An ACME server that took this coordinator's database now needs its own --database options.");
    }
    return List.of(
        "%s %s. The new group forms when %d of the %d coordinators have the same order, %s among them."
            .formatted(
                name,
                restart() ? "restarts" : "must be restarted",
                coordinators.size() / 2 + 1,
                coordinators.size(),
                source),
        "No share is touched. The present journal is kept in "
            + coordinator.journal().resolve(MemberFolder.SET_ASIDE));
  }

  private static String losses(String source, boolean fresh) {
    return fresh
        ? "Lost: all requests, grants, uncollected signatures, access tokens, delegations and the history. The devices give back records, pauses and certificates, and 'countersign status' leads to a CA's revocations."
        : "Lost: open requests, grants and access tokens, and whatever %s's journal lacks. The devices give back records, pauses and certificates, and 'countersign status' leads to a CA's revocations."
            .formatted(source);
  }

  /** Restarts the coordinator, and returns false if the operator has to do that. */
  private boolean restart() throws IOException {
    if (here.isSupervised(name)) {
      here.restart(name);
      return true;
    }
    return UnitCalls.ask(UnitCalls.Verb.RESTART, name);
  }
}
