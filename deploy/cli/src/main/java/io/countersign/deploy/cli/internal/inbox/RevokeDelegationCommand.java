package io.countersign.deploy.cli.internal.inbox;

import io.countersign.admin.internal.inbox.Approver;
import io.countersign.admin.internal.session.DelegationIds;
import io.countersign.agent.ApproverCard;
import io.countersign.coordinator.internal.delegation.DelegationView;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.internal.NodeRevocation;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code countersign card revoke-delegation}: ends one of the card's delegations. */
@Command(
    name = "revoke-delegation",
    description = {
      "End one of your delegations now.",
      "The coordinator tells the devices, and the node destroys its copy of your key. Without your"
          + " card, use 'countersign admin revoke-delegation'.",
      "Example: countersign card revoke-delegation 7c21",
      "Exit codes: 0 revoked; 1 local error; 2 coordinator or node unreachable, so repeat it; 3 refused."
    },
    mixinStandardHelpOptions = true)
public final class RevokeDelegationCommand implements Callable<Integer> {
  @Mixin private ApproverOptions options = new ApproverOptions();

  @Parameters(paramLabel = "ID", description = "The delegation's id, or a unique prefix of it.")
  private String id = "";

  private NodeRevocation atNodes = NodeRevocation.NONE;

  @Override
  public Integer call() throws InterruptedException {
    try (Approver person = options.openAfter(this::revokeByFullId)) {
      revokeByFullId(person.ring(), person.card());
      DelegationCertificate terms =
          atNodes.destroyed().isPresent() ? atNodes.destroyed().get() : revokeListed(person);
      DelegationView view = person.delegating().revoke(terms);
      atNodes.requireComplete();
      if (options.json()) {
        Console.json(view);
      } else {
        Console.print("the delegation to " + String.join(", ", terms.names()) + " is revoked");
      }
    }
    return ExitCode.DONE.code();
  }

  /** A full id needs no listing, so the coordinator cannot keep the revocation from the nodes. */
  private void revokeByFullId(Ring ring, ApproverCard card) throws InterruptedException {
    String full = id.strip().toLowerCase(Locale.ROOT);
    if (full.matches("[0-9a-f]{64}") && atNodes.destroyed().isEmpty()) {
      revokeAtNodes(ring, card, full);
    }
  }

  private DelegationCertificate revokeListed(Approver person) throws InterruptedException {
    DelegationCertificate terms =
        DelegationIds.one(id, person.delegating().issued(), DelegationCertificate::id);
    atNodes = NodeRevocation.NONE;
    if (terms.kind().equals(DelegationCertificate.SUBSTITUTION)) {
      revokeAtNodes(person.ring(), person.card(), terms.id());
      if (atNodes.equals(NodeRevocation.NONE)) {
        Console.say("no node in force has a copy of your key for this delegation");
      }
    }
    return terms;
  }

  private void revokeAtNodes(Ring ring, ApproverCard card, String full)
      throws InterruptedException {
    atNodes = NodeRevocation.run(ring, card, full, Instant.now());
    if (atNodes.destroyed().isPresent()) {
      Console.say("the node has destroyed its copy of your key; telling the coordinator");
    }
  }
}
