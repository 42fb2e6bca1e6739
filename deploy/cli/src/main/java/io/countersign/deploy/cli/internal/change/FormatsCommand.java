package io.countersign.deploy.cli.internal.change;

import io.countersign.admin.internal.changes.RecordReaders;
import io.countersign.admin.internal.session.RecordSync;
import io.countersign.admin.internal.session.Session;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.RingFolder;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code countersign ring formats}: the record format version that each node reads. */
@Command(
    name = "formats",
    description = {
      "Show which record format version each node can read.",
      "A change that needs a newer format of configuration record is refused until every"
          + " node can read it.",
      "Exit codes: 0 done; 1 local error; 2 coordinator unreachable."
    },
    mixinStandardHelpOptions = true)
public final class FormatsCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Option(
      names = "--confirm",
      paramLabel = "NODE",
      split = ",",
      description =
          "State that a node of unknown version has been upgraded to this build, or will not run"
              + " again before it is. A node that reports its version is believed instead.")
  private List<String> confirm = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    RingFolder folder = options.existing();
    try (Session session = Session.open(folder)) {
      RecordSync.fetch(session);
      Ring ring = session.ring();
      RecordReaders readers = RecordReaders.of(session, folder);
      readers.confirm(ring, confirm);
      show(ring, readers.survey(ring.record()));
    }
    return ExitCode.DONE.code();
  }

  private void show(Ring ring, Map<String, RecordReaders.Reader> nodes) {
    if (options.json()) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("ring", ring.name());
      result.put("version", ring.formatVersion());
      result.put("nodes", nodes);
      Console.json(result);
      return;
    }
    Console.print("ring " + ring.name() + " writes records of version " + ring.formatVersion());
    nodes.forEach((name, reader) ->
        Console.print(
            "  %-24s %s"
                .formatted(
                    name,
                    reader.version() == RecordReaders.UNKNOWN
                        ? "unknown"
                        : "reads up to " + reader.version() + " (" + reader.source() + ")")));
  }
}
