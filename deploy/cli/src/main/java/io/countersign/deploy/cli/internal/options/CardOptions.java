package io.countersign.deploy.cli.internal.options;

import io.countersign.agent.Card;
import io.countersign.agent.CardException;
import io.countersign.agent.PinFile;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.protocol.evidence.Ring;
import java.io.Console;
import java.nio.file.Path;
import java.util.Arrays;
import picocli.CommandLine.Option;

/**
 * Options that locate an approver's software card. The PIN comes from a file or a prompt and is
 * wiped after use.
 */
public final class CardOptions {
  private static final String SUFFIX = ".p12";

  @Option(
      names = "--card",
      paramLabel = "FILE",
      defaultValue = "${env:COUNTERSIGN_CARD}",
      description = "Your card, a PKCS#12 file (default: $COUNTERSIGN_CARD).")
  private Path card = Path.of("");

  @Option(
      names = "--pin-file",
      paramLabel = "FILE",
      defaultValue = "${env:COUNTERSIGN_PIN_FILE}",
      description = "File that holds the card's PIN (default: $COUNTERSIGN_PIN_FILE, or a prompt).")
  private Path pinFile = Path.of("");

  @Option(
      names = "--agent",
      paramLabel = "NAME",
      description = "Your approver name (default: the card's file name without .p12).")
  private String agent = "";

  public boolean isGiven() {
    return !isNone(card);
  }

  /**
   * Returns true for an unset option. Picocli injects null if the environment variable is unset
   * too.
   */
  private static boolean isNone(Path path) {
    return path == null || path.toString().isEmpty();
  }

  /**
   * Opens the card. The caller closes it.
   *
   * @param options decides whether the user may be prompted for the PIN
   * @throws CommandFailure if it cannot be opened, or the configuration record lists a different
   *     card
   */
  public Card open(Ring ring, RingOptions options) {
    if (!isGiven()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "this needs your card: name it with --card FILE or $COUNTERSIGN_CARD");
    }
    String file = card.getFileName().toString();
    String name =
        !agent.isEmpty() || !file.endsWith(SUFFIX)
            ? agent
            : file.substring(0, file.length() - SUFFIX.length());
    Ring.Agent known =
        ring.agent(name)
            .orElseThrow(
                () ->
                    new CommandFailure(
                        ExitCode.REFUSED,
                        "ring "
                            + ring.name()
                            + " has no agent '"
                            + name
                            + "': give your approver name with --agent"));
    try {
      char[] pin = isNone(pinFile) ? typed(name, options) : PinFile.read(pinFile);
      try {
        Card opened = Card.open(card, name, pin);
        if (!opened.serial().equals(known.serial())) {
          opened.close();
          throw new CommandFailure(
              ExitCode.REFUSED, "this is not the card of " + name + " in the ring's record");
        }
        return opened;
      } finally {
        Arrays.fill(pin, '\0');
      }
    } catch (CardException e) {
      throw new CommandFailure(ExitCode.LOCAL, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Prompts for the PIN. Java 22 and later may have a console without a terminal; reading then
   * returns null.
   */
  @SuppressWarnings("SystemConsoleNull")
  private static char[] typed(String name, RingOptions options) {
    Console terminal = System.console();
    char[] pin =
        options.isNonInteractive() || terminal == null
            ? null
            : terminal.readPassword("PIN of the card of %s: ", name);
    if (pin == null) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "the PIN is missing: name its file with --pin-file FILE or $COUNTERSIGN_PIN_FILE");
    }
    return pin;
  }
}
