package io.countersign.deploy.cli.internal.backup;

import io.countersign.admin.internal.backup.custodians.CustodianRequest;
import io.countersign.admin.internal.backup.custodians.PieceExchange;
import io.countersign.admin.internal.backup.restoring.Restore;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.agent.ApproverCard;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.CardOptions;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.WordsPrompt;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign backup release}: a custodian's part in a restore or a proof on another
 * machine.
 */
@Writes(DefaultOutput.BACKUP_PIECE)
@Command(
    name = "release",
    description = {
      "Give your piece of a backup's key for a restore or a proof.",
      "Have the person who asks read the request's words to you. Enough pieces give their machine all that the backup holds. Only that machine can read the answer.",
      "Exit codes: 0 written; 1 local error; 3 other words, a revoked member, or not a custodian; 6 damaged."
    },
    mixinStandardHelpOptions = true)
final class PieceCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private CardOptions card = new CardOptions();
  @Mixin private Words words = new Words();

  @Parameters(
      paramLabel = "REQUEST",
      description = "The request that 'countersign backup restore' or 'backup verify --ask' wrote.")
  private Path file = Path.of("");

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "The answer (default: YOUR-NAME.piece).")
  private String output = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    CustodianRequest request = Restore.reviewRequest(options.home(), file, Console::say);
    words.require(
        request.asker(), request.words(), WordsPrompt.answers(options.isNonInteractive()));
    try (ApproverCard unlocked = card.unlock(options)) {
      List<Path> inputs = new ArrayList<>(card.files());
      inputs.add(file);
      OutputFile answer =
          OutputFile.of(
                  output.isEmpty() ? OutputFile.derived(unlocked.name() + ".piece") : output,
                  OutputFile.Existing.KEEP,
                  inputs)
              .apartFromJson(options.json());
      List<byte[]> pieces = request.open(unlocked);
      answer.write(
          Octets.of(Json.write(request.answer(pieces))), PieceExchange.startsWith("pieces"));
      Console.say("send " + answer + " to " + request.asker());
      if (options.json()) {
        Console.json(Map.of("file", answer.toString(), "pieces", pieces.size()));
      }
    }
    return ExitCode.DONE.code();
  }
}
