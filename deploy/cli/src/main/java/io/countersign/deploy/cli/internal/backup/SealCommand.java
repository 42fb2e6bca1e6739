package io.countersign.deploy.cli.internal.backup;

import io.countersign.admin.internal.backup.Parties;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign backup seal}: the step of a backup that runs on the party's machine. */
@Command(
    name = "seal",
    description = {
      "Write the backup of a party of this machine.",
      "The party's records must list the copy: see 'countersign backup'. It needs no requester and no card, and can be repeated, for example every night.",
      "Exit codes: 0 written; 1 local error; 3 no such copy, or a stale one; 6 damaged share or log."
    },
    mixinStandardHelpOptions = true)
final class SealCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private Sealer.Output output = new Sealer.Output();

  @Parameters(
      arity = "1..*",
      paramLabel = "NAME",
      description = "A node or requester of this machine.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--copy",
      paramLabel = "ID",
      description = "The copy in the record (default: the party's latest).")
  private String copy = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    RingFolder folder = options.existing();
    Sealer sealer = new Sealer(folder, output);
    List<Sealer.Sealed> sealed = new ArrayList<>();
    for (String name : names) {
      Ring.Party party = Parties.require(ring(folder, name), name);
      if (!Parties.isHere(folder, party)) {
        throw new CommandFailure(
            ExitCode.LOCAL, name + " is not in " + folder.path() + ": run this on its machine");
      }
      sealed.add(sealer.seal(party, copy));
    }
    Sealer.sayFingerprint(sealed);
    if (options.json()) {
      Console.json(Map.of("sealed", sealed));
    }
    return ExitCode.DONE.code();
  }

  /**
   * Returns the ring as a node knows it, or else as the requester does after asking for records.
   */
  private Ring ring(RingFolder folder, String name) throws InterruptedException {
    if (folder.nodeNames().contains(name) || !folder.hasRequester()) {
      try (NodeKeys keys =
          NodeKeys.open(NodeConfigReader.read(options.node(name).config()), Clock.systemUTC())) {
        return keys.ring();
      }
    }
    try (Session session = Session.current(folder, Console::say)) {
      return session.ring();
    }
  }
}
