package io.countersign.deploy.cli.internal.card;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.CardException;
import io.countersign.agent.internal.held.HeldAnswer;
import io.countersign.agent.internal.held.HeldCard;
import io.countersign.agent.internal.held.UnlockStatement;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.inbox.ApproverOptions;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.internal.HeldAt;
import io.countersign.deploy.client.internal.HeldNodes;
import io.countersign.deploy.client.internal.HeldState;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign card unlock}: one approver's consent to unlock another's held card. */
@Command(
    name = "unlock",
    description = {
      "Consent to unlock a held card after wrong PINs.",
      "It takes the quorum of one of that person's devices. Each approver runs this with their own"
          + " card, and passes the file of consents to the next. The PIN stays the same.",
      "Example: countersign card unlock ada --card bo.card",
      "Exit codes: 0 not locked any more; 1 local error; 2 a node is unreachable; 3 refused; 4 more"
          + " consents are needed."
    },
    mixinStandardHelpOptions = true)
final class UnlockCardCommand implements Callable<Integer> {
  @Mixin private ApproverOptions options = new ApproverOptions();
  @Mixin private Confirmation confirmation = new Confirmation();

  @Parameters(paramLabel = "NAME", description = "The person whose card is locked.")
  private String name = "";

  @Option(
      names = "--consents",
      paramLabel = "FILE",
      description = "The public file that collects the consents (default: NAME.unlock).")
  private Optional<Path> file = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (ApproverCard card = options.cardOptions().unlock(options.ringOptions())) {
      if (card.name().equals(name)) {
        throw new CommandFailure(
            ExitCode.REFUSED, "nobody unlocks their own card: ask other approvers to run this");
      }
      Ring ring = options.currentRing(card);
      List<HeldAt> nodes = HeldState.nodesOf(ring, name);
      if (nodes.isEmpty()) {
        throw new CommandFailure(
            ExitCode.REFUSED,
            "no node holds a key of '%s': see 'countersign admin members'"
                .formatted(Name.printable(name)));
      }
      String serial = ring.agent(name).orElseThrow().serial();
      Map<HeldAt, HeldState> states = new LinkedHashMap<>();
      nodes.forEach(at -> states.put(at, HeldState.of(at, serial)));
      if (states.values().stream().anyMatch(state -> state.is(HeldAnswer.LOCKED))) {
        consent(ring, card, serial, states);
      }
      return report(List.copyOf(states.values()));
    }
  }

  private void consent(Ring ring, ApproverCard card, String serial, Map<HeldAt, HeldState> states)
      throws IOException {
    Path path = file.orElse(Path.of(name + ".unlock"));
    UnlockConsents consents = UnlockConsents.read(path);
    confirmation.require(
        List.of(
            "This gives whoever has the card file of %s more PIN tries. Consent only if %s has told you that the wrong PINs were theirs."
                .formatted(name, name)),
        options.ringOptions().isNonInteractive());
    List<String> pending = new ArrayList<>();
    for (Map.Entry<HeldAt, HeldState> copy : states.entrySet()) {
      HeldAt at = copy.getKey();
      if (copy.getValue().is(HeldAnswer.LOCKED)) {
        UnlockStatement own =
            new UnlockStatement(
                UnlockStatement.VERSION,
                ring.genesis().hex(),
                at.node(),
                serial,
                copy.getValue().counter(),
                card.name());
        List<String> all = new ArrayList<>(consents.beside(own));
        all.add(own.sign(card));
        try {
          HeldCard.unlock(HeldNodes.of(at), at.node(), serial, all);
          copy.setValue(HeldState.of(at, serial));
        } catch (CardException e) {
          Console.say(String.valueOf(e.getMessage()));
          pending.addAll(all);
        }
      }
    }
    if (!pending.isEmpty()) {
      UnlockConsents.write(path, pending);
      Console.say(
          "your consent is in %s: give that file to the next approver, who runs 'countersign card unlock %s --consents %s'"
              .formatted(path, name, path));
    }
  }

  private int report(List<HeldState> states) {
    if (options.json()) {
      Console.json(Map.of("name", name, "heldAt", states));
    } else {
      states.forEach(state -> Console.print("The key of " + name + " " + state.text(name)));
    }
    if (states.stream().anyMatch(state -> state.is(HeldAnswer.LOCKED))) {
      return ExitCode.PENDING.code();
    }
    if (states.stream().anyMatch(state -> state.is(HeldState.UNREACHABLE))) {
      return ExitCode.REMOTE.code();
    }
    return states.stream().anyMatch(state -> state.is(HeldAnswer.OK))
        ? ExitCode.DONE.code()
        : ExitCode.REFUSED.code();
  }
}
