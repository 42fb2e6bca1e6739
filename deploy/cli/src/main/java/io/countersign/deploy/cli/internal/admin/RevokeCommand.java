package io.countersign.deploy.cli.internal.admin;

import io.countersign.admin.internal.changes.policy.MemberRights;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code countersign member revoke}: revokes a party or an approver. */
@Command(
    name = "revoke",
    description = {
      "Revoke a person, a requester or a node permanently.",
      "NAME is a node, requester, approver, heartbeat source or satellite. It loses its rights"
          + " as soon as the new configuration record applies, even during a signing attempt.",
      "Example: countersign member revoke yuri",
      "The same record revokes the requesters that are linked to a person. For a device, use"
          + " 'countersign device remove', which also makes its shares useless.",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
final class RevokeCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions admin = new ChangeOptions();

  @Parameters(paramLabel = "NAME", description = "The node, requester or approver to revoke.")
  private String name = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    return admin.run(options, updater -> MemberRights.revoke(updater, name));
  }
}
