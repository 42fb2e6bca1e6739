package io.countersign.admin.internal.hosts.ring;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.ImportedCertificates;
import io.countersign.admin.internal.hosts.RingHome;
import io.countersign.deploy.ceremony.RingMaking;
import io.countersign.deploy.ceremony.internal.ReleaseKeys;
import io.countersign.deploy.keyfile.internal.OpenPgpIdentity;
import io.countersign.deploy.local.LocalPlan;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.local.RingPlan;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.internal.ed25519.Sodium;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The creation of a local ring.
 *
 * @param shape asked only if the ring is created, so that it cannot fail an existing ring
 * @param noDealer true if no machine may ever hold a whole key
 * @param recommended the keys that people approve; empty for a ring of machines, which has one key
 *     for any document
 * @param stages hears the title of each stage
 * @param details hears the steps within one
 */
public record RingCreation(
    RingHome here,
    Supplier<RingPlan> shape,
    DatabaseSettings database,
    KeyImport existing,
    boolean noDealer,
    FirstPeople people,
    Optional<ReleaseKeys> recommended,
    Listener stages,
    Listener details) {

  /**
   * Creates the ring.
   *
   * @throws FileAlreadyExistsException if a ring with that name exists
   */
  public void run() throws IOException, InterruptedException {
    RingPlan plan = shape.get();
    boolean hasEd25519Admin = noDealer || recommended.isPresent();
    try {
      if (hasEd25519Admin && !Sodium.isUsable()) {
        throw new AdminException(Reason.LOCAL, Sodium.MISSING);
      }
      if (noDealer && existing.isAsked()) {
        throw new AdminException(
            Reason.LOCAL,
            "an imported key has a dealer: leave out --no-dealer, or the --import options");
      }
      List<OpenPgpIdentity> identities = new ArrayList<>();
      LocalPlan.Main main =
          noDealer ? LocalPlan.Main.ED25519 : existing.main(plan, identities::add);
      Optional<ReleaseKeys> keys = recommended.map(chosen -> withImport(chosen, main, identities));
      identities.forEach(one -> one.remarks(Instant.now()).forEach(here.listener()::progress));
      stages.progress("creating ring " + here.ring() + " and generating its keys");
      RingMaking making =
          new RingMaking(here.home(), details::progress, Clock.systemUTC())
              .approvedBy(people.people(here));
      if (keys.isPresent()) {
        making = making.changing(keys.get()::replaceIn);
      }
      RingFolder made = (hasEd25519Admin ? making.withoutDealer() : making).make(plan, main);
      ImportedCertificates.keep(made, identities);
      database.giveTo(made, here.listener());
    } finally {
      existing.forget();
    }
  }

  private ReleaseKeys withImport(
      ReleaseKeys keys, LocalPlan.Main main, List<OpenPgpIdentity> identities) {
    if (!existing.isAsked()) {
      return keys;
    }
    if (!identities.isEmpty() && keys.groups().getFirst() == FormatGroup.RAW) {
      throw new AdminException(
          Reason.LOCAL,
          "this is an OpenPGP key, and it would make only raw signatures: run 'countersign up' with --formats openpgp");
    }
    return keys.importing(new ReleaseKeys.Imported(main.bits(), main.existing()));
  }

  /**
   * Creates the ring unless it exists or another process is creating it.
   *
   * @return true if this call created it
   */
  public boolean runIfMissing() throws IOException, InterruptedException {
    RingFolder ring = here.folder();
    if (!ring.exists()) {
      try {
        run();
        return true;
      } catch (FileAlreadyExistsException e) {
        if (!ring.exists()) {
          throw e;
        }
      }
    }
    existing.refuseFor(here.ring());
    people.refuseFor(ring);
    database.giveTo(ring, here.listener());
    return false;
  }
}
