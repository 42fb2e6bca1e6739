package io.countersign.admin.internal.changes.member;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.join.Installer;
import io.countersign.admin.internal.changes.join.Welcome;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.admin.internal.changes.party.Newcomer;
import io.countersign.admin.internal.changes.party.PartyChanges;
import io.countersign.admin.internal.hosts.NodeSettings;
import io.countersign.admin.internal.session.RequesterFiles;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.oidc.JobRequests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;

/**
 * Replaces a lost requester: generates new keys on this machine, proposes them with an
 * administrator's card, and installs them.
 */
public record RequesterReplacement(String name) {
  /**
   * Returns the replacement, unless the name is that of another kind of party.
   *
   * @param name empty for the ring's only requester that has keys of its own and may use any key
   */
  public static Optional<RequesterReplacement> of(Ring ring, String name) {
    if (!name.isEmpty()) {
      return ring.party(name)
          .filter(party -> party.role() == Role.REQUESTER)
          .map(party -> new RequesterReplacement(name));
    }
    List<String> all =
        ring.inForce(Role.REQUESTER).stream()
            .map(Ring.Party::name)
            .filter(one ->
                ring.policy()
                    .requester(one)
                    .map(rights -> rights.oidc() == null && !rights.keys().isEmpty())
                    .orElse(true))
            .toList();
    if (all.size() != 1) {
      throw new AdminException(
          Reason.LOCAL, "name the requester that this machine is to be: one of " + all);
    }
    return Optional.of(new RequesterReplacement(all.get(0)));
  }

  public ChangeResult apply(RingUpdater updater, Path home)
      throws IOException, InterruptedException {
    RingRecord.PartyEntry listed = PartyChanges.replaceable(updater.ring(), name);
    RingFolder folder = updater.folder();
    if (!updater.session().isByCard()
        || RequesterFiles.name(folder).filter(other -> !other.equals(name)).isPresent()) {
      throw new AdminException(
          Reason.LOCAL,
          "a requester has its own home: run this there with an administrator's --card and --connection, or run 'countersign node new' there and give its join request");
    }
    if (JobRequests.identity(updater.ring().policy(), name).isPresent()) {
      throw new AdminException(
          Reason.REFUSED,
          name + " asks with OIDC tokens and has no keys: see 'countersign member add-requester'");
    }
    String done = "this machine is the requester " + listed.name();
    Newcomer newcomer = Newcomer.of(home, name);
    if (!newcomer.exists() && RequesterFiles.areCurrent(folder, updater.ring())) {
      return updater.apply(
          RingChange::of,
          "%s. If these keys were copied, delete %s and repeat the command"
              .formatted(done, RequesterFiles.directory(folder)));
    }
    newcomer.create(Role.REQUESTER, "", "", Clock.systemUTC().instant());
    JoinRequest request = newcomer.request();
    updater.whenSigned(() -> install(updater, home, newcomer));
    return updater.apply(
        ring ->
            PartyChanges.replace(ring, request)
                .policy(policy -> controlledBy(updater.session().config().requester(), policy)),
        List.of("Every other copy of " + name + " stops working, and so do its access tokens."),
        done);
  }

  /**
   * Returns the policy with a linked requester relinked to the person who now holds its keys.
   * Otherwise that person could approve their own requests.
   */
  AccessPolicy controlledBy(String person, AccessPolicy policy) {
    return policy
        .requester(name)
        .filter(rights -> !rights.person().isEmpty())
        .map(rights -> policy.with(new AccessPolicy.Requester(name, person, rights.keys())))
        .orElse(policy);
  }

  private void install(RingUpdater updater, Path home, Newcomer newcomer) throws IOException {
    Path old = RequesterFiles.directory(updater.folder());
    if (Files.exists(old) && RequesterFiles.damage(updater.folder()).isPresent()) {
      Path remains = newcomer.path().resolveSibling(name + ".remains-" + updater.ring().sequence());
      PrivateFiles.move(old, remains);
      updater.progress("what was left of " + name + " is kept in " + remains);
    }
    Welcome welcome = Welcome.of(updater.session(), updater.folder());
    Installer installer = new Installer(home, welcome, updater.ring(), updater::progress);
    updater.report("installed", installer.installNewcomers(NodeSettings.NONE));
    installer.updateParties(welcome.apis());
  }
}
