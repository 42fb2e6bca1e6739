package io.countersign.deploy.cli.internal.change;

import io.countersign.admin.internal.changes.Invocation;
import io.countersign.protocol.internal.text.AddressSecrets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * Reconstructs the command line that the user typed, so that {@code status} can tell them to repeat
 * a command that has steps left.
 */
final class TypedCommand {
  private TypedCommand() {}

  /**
   * Returns the parsed command line without {@code --wait} and {@code --replace-pending}, which
   * suited only this run.
   */
  static Optional<Invocation> of(CommandSpec spec) {
    CommandLine line = spec.commandLine();
    if (line == null || line.getParseResult() == null) {
      return Optional.empty();
    }
    ParseResult parsed = line.getParseResult();
    List<String> words =
        new ArrayList<>(line.getCommandSpec().root().commandLine().getParseResult().originalArgs());
    int wait = words.indexOf("--wait");
    if (wait >= 0 && wait + 1 < words.size()) {
      words.subList(wait, wait + 2).clear();
    }
    words.removeIf(word -> word.startsWith("--wait=") || word.equals("--replace-pending"));
    words.replaceAll(AddressSecrets::hide);
    String subject =
        Stream.concat(
                Stream.of(line.getCommandSpec().qualifiedName().split(" ")).skip(1),
                parsed.matchedPositionalsSet().stream()
                    .flatMap(operand -> operand.originalStringValues().stream())
                    .map(word -> word.substring(word.lastIndexOf('/') + 1)))
            .collect(Collectors.joining(" "));
    return Optional.of(new Invocation(subject, words, Path.of("").toAbsolutePath().toString()));
  }
}
