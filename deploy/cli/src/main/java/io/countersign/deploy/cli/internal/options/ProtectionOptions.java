package io.countersign.deploy.cli.internal.options;

import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.deploy.ceremony.internal.ReleaseKeys;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that weaken the keys of a new ring. */
public final class ProtectionOptions {
  @Option(
      names = "--unattended",
      description =
          "Make keys that grants, machines and tools can use: no card locks their shares, and"
              + " approvers must compare only the files that devices cannot read whole.")
  private boolean unattended;

  @Mixin private UnlockOption unlock = new UnlockOption();

  public ReleaseKeys.Protection chosen() {
    return unattended
        ? new ReleaseKeys.Protection(
            FileLimits.Compare.DIGESTS, unlock.mode().or(() -> Optional.of(Custody.Storage.FILE)))
        : new ReleaseKeys.Protection(RecommendedRing.COMPARE, unlock.mode());
  }
}
