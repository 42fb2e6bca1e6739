package io.countersign.deploy.cli.internal.ceremony;

import io.countersign.deploy.ceremony.RoomScript;
import io.countersign.deploy.cli.internal.file.OutputFile;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Path;
import java.util.List;

/** The {@code --output} of the commands that write a ceremony's plan. */
public final class PlanOutput {
  private PlanOutput() {}

  /**
   * Writes the plan, never over another, and prints the script for the room.
   *
   * @param input the file that the plan was made from
   */
  public static void write(Plan plan, Path output, Path input) throws InterruptedException {
    OutputFile target = OutputFile.of(output.toString(), OutputFile.Existing.KEEP, List.of(input));
    target.writePrivately(Octets.of(plan.octets()));
    RoomScript.of(plan, /* written= */ true).forEach(target::report);
  }
}
