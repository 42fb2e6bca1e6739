package io.countersign.deploy.cli.internal.backup;

import io.countersign.admin.internal.backup.BackupHeader;
import io.countersign.agent.ApproverCard;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.CardOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options that name custodians' cards. */
final class Custodians {
  @Option(
      names = "--card",
      paramLabel = "FILE|pkcs11:URI",
      description = "A custodian's card, or the standby's. Repeat it for each one who is present.")
  private List<String> cards = new ArrayList<>();

  @Option(
      names = "--pin-file",
      paramLabel = "FILE",
      description =
          "File with a card's PIN, once for each --card and in their order (default: prompts).")
  private List<Path> pins = new ArrayList<>();

  boolean isGiven() {
    return !cards.isEmpty();
  }

  /** Unlocks each card once, and returns the pieces of each backup that the cards open. */
  Map<BackupFile, KeyPieces> pieces(List<BackupFile> files, boolean nonInteractive) {
    if (!pins.isEmpty() && pins.size() != cards.size()) {
      throw new CommandFailure(ExitCode.LOCAL, "give one --pin-file for each --card, or none");
    }
    Map<BackupFile, KeyPieces> pieces = new LinkedHashMap<>();
    files.forEach(file -> pieces.put(file, new KeyPieces(file.header())));
    for (int i = 0; i < cards.size(); i++) {
      try (ApproverCard card =
          CardOptions.of(cards.get(i), pins.isEmpty() ? Path.of("") : pins.get(i))
              .unlock(nonInteractive)) {
        List<byte[]> opened = open(card, files.stream().map(BackupFile::header).toList());
        pieces.values().forEach(some -> opened.forEach(some::add));
      }
    }
    return pieces;
  }

  /**
   * Returns a card's pieces of those backups of which it is a custodian.
   *
   * @throws CommandFailure if there is none
   */
  static List<byte[]> open(ApproverCard card, List<BackupHeader> headers) {
    List<byte[]> pieces =
        card.agreement().stream()
            .flatMap(
                key -> headers.stream().flatMap(header -> KeyPieces.open(header, key).stream()))
            .toList();
    if (pieces.isEmpty()) {
      throw new CommandFailure(
          ExitCode.REFUSED,
          "this card of %s is not a custodian's: use the cards that %s had when the backup was made"
              .formatted(card.name(), Copies.names(headers.get(0).custodians())));
    }
    return pieces;
  }
}
