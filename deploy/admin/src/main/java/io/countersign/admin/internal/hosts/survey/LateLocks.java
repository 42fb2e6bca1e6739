package io.countersign.admin.internal.hosts.survey;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.cures.Cures;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;

/**
 * Remembers on a requester's machine the shares that a key had when it was locked, so that {@code
 * status} asks for a refresh until they are replaced. Their earlier backups and disk snapshots open
 * without any card, and the ring's configuration does not say when a key was locked.
 */
public record LateLocks(RingFolder folder) {
  /** Notes a key's present shares, before a change that locks them. */
  public void note(Ring.KeySet key) throws IOException {
    if (folder.hasRequester()) {
      PrivateFiles.replace(file(key), sharing(key));
    }
  }

  /** Returns a finding for the locked keys that still have their noted shares. */
  public List<Finding> findings(Ring ring) {
    Custody custody = ring.policy().custody();
    List<String> keys =
        ring.keys().stream()
            .filter(key -> !key.deleted() && key.sharing(SigningMode.PARALLEL).isPresent())
            .filter(key -> custody.isLocked(key.name()) && custody.reshare(key.name()).isEmpty())
            .filter(this::hasNotedShares)
            .map(Ring.KeySet::name)
            .toList();
    return keys.isEmpty()
        ? List.of()
        : List.of(
            Finding.of(
                FindingCause.SHARES_EXPOSED,
                Wording.of("key", keys),
                Finding.State.ADVICE,
                "any backup or disk snapshot from before the lock has the present shares, unlocked",
                Cures.refresh(keys)));
  }

  private boolean hasNotedShares(Ring.KeySet key) {
    try {
      return Files.readString(file(key)).equals(sharing(key));
    } catch (IOException notNoted) {
      return false;
    }
  }

  private static String sharing(Ring.KeySet key) {
    return String.join(" ", new TreeSet<>(key.record().families().values())) + "\n";
  }

  private Path file(Ring.KeySet key) {
    return folder.path().resolve(key.name() + ".locked");
  }
}
