package io.countersign.deploy.cli.internal.change;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.protocol.ceremony.Fault;
import java.util.Optional;
import java.util.Set;

/** The failure that a ceremony's fault causes. */
public final class CeremonyFailure {
  /** Check codes that mean a person stopped the ceremony on purpose. */
  private static final Set<String> WANTED = Set.of("ceremony:aborted", "ceremony:declined");

  private CeremonyFailure() {}

  /**
   * Fails if the ceremony failed.
   *
   * @throws CommandFailure naming the party at fault
   */
  public static void requireNone(Optional<Fault> fault) {
    if (fault.isPresent()) {
      boolean wanted = WANTED.contains(fault.get().check());
      throw new CommandFailure(
          wanted ? ExitCode.REFUSED : ExitCode.INTEGRITY,
          "the ceremony has stopped, and its keys are destroyed: " + fault.get());
    }
  }
}
