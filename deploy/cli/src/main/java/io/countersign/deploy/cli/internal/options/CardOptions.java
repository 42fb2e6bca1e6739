package io.countersign.deploy.cli.internal.options;

import io.countersign.admin.internal.approving.card.Cards;
import io.countersign.agent.ApproverCard;
import io.countersign.agent.CardException;
import io.countersign.agent.PinFile;
import io.countersign.agent.internal.AdoptedLocation;
import io.countersign.agent.internal.CardLocation;
import io.countersign.agent.internal.PublicCard;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Ring;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Option;

/**
 * Options that locate an approver's card. The PIN comes from a file or a prompt and is wiped after
 * use.
 */
public final class CardOptions {
  @Option(
      names = "--card",
      paramLabel = "FILE|pkcs11:URI",
      defaultValue = "${env:COUNTERSIGN_CARD:-}",
      description = "Your card: a file, or a smart card or HSM (default: $COUNTERSIGN_CARD).")
  private String card = "";

  @Option(
      names = "--pin-file",
      paramLabel = "FILE",
      defaultValue = "${env:COUNTERSIGN_PIN_FILE:-}",
      description = "File that holds the card's PIN (default: $COUNTERSIGN_PIN_FILE, or a prompt).")
  private Path pinFile = Path.of("");

  @Option(
      names = {"--approver", "--agent"},
      paramLabel = "NAME",
      description = "Your approver name (default: the name on the card).")
  private String agent = "";

  /**
   * Returns the options for a card that is named elsewhere than on the command line.
   *
   * @param pinFile the empty path for a prompt
   */
  public static CardOptions of(String card, Path pinFile) {
    CardOptions options = new CardOptions();
    options.card = card;
    options.pinFile = pinFile;
    return options;
  }

  /** Names the card, unless the user has. */
  public void defaultTo(String file) {
    if (!isGiven()) {
      card = file;
    }
  }

  /** Takes the environment's defaults without picocli. */
  void takeEnvironment() {
    card = System.getenv().getOrDefault("COUNTERSIGN_CARD", "");
    pinFile = Path.of(System.getenv().getOrDefault("COUNTERSIGN_PIN_FILE", ""));
  }

  /** Returns the card as the user named it, and fails the command if none was. */
  public String named() {
    var _ = location();
    return card;
  }

  /** Returns true if the card is not merely that of the environment. */
  public boolean isTyped() {
    return isGiven() && !card.equals(System.getenv("COUNTERSIGN_CARD"));
  }

  public boolean isGiven() {
    return !isNone(card);
  }

  private static boolean isNone(Object value) {
    return value.toString().isEmpty();
  }

  /** Returns the name given with {@code --approver}, or the empty string. */
  public String agent() {
    return agent;
  }

  /** Returns the place of the card, and fails the command if none was named. */
  public CardLocation location() {
    if (!isGiven()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "this needs your card: name it with --card FILE or $COUNTERSIGN_CARD");
    }
    return Cards.locate(card, Console::say);
  }

  /** Returns the card's file and the PIN file, which no output may replace. */
  public List<Path> files() {
    List<Path> files = new ArrayList<>();
    if (isGiven()) {
      location().file().ifPresent(files::add);
    }
    if (!isNone(pinFile)) {
      files.add(pinFile);
    }
    return files;
  }

  /**
   * Unlocks a card of the ring. The caller closes it.
   *
   * @param options decides whether the user may be prompted for the PIN
   * @throws io.countersign.admin.AdminException if it cannot be opened, or the configuration record
   *     lists a different card
   */
  public ApproverCard unlock(Ring ring, RingOptions options) {
    if (isGiven() && !agent.isEmpty() && ring.agent(agent).isEmpty()) {
      throw Cards.notEnrolled(ring, agent);
    }
    return Cards.requireEnrolled(ring, unlock(options));
  }

  /** Unlocks the card, whether or not a ring lists it. The caller closes it. */
  public ApproverCard unlock(RingOptions options) {
    return unlock(options.isNonInteractive());
  }

  /** See {@link #unlock(RingOptions)}. */
  public ApproverCard unlock(boolean nonInteractive) {
    try {
      CardLocation location = location();
      return withPin(nonInteractive, pin -> location.open(agent, pin));
    } catch (CardException e) {
      throw new CommandFailure(ExitCode.LOCAL, String.valueOf(e.getMessage()));
    }
  }

  /** Runs an action with the PIN of the existing card. A missing card is reported first. */
  public <T> T withPin(boolean nonInteractive, Function<char[], T> action) {
    CardLocation location = location();
    String holder =
        location.publicData().map(PublicCard::name).map("the card of "::concat).orElse(card);
    return erasing(
        isNone(pinFile) ? prompt(nonInteractive).ask("PIN of " + holder) : PinFile.read(pinFile),
        action);
  }

  /** Runs an action with the PIN for a new card: a new one for a file, or the token's own. */
  public <T> T withPinOfNewCard(
      CardLocation location, boolean nonInteractive, Function<char[], T> action) {
    if (!isNone(pinFile)) {
      return erasing(PinFile.read(pinFile), action);
    }
    PinPrompt prompt = prompt(nonInteractive);
    boolean onToken = location.file().isEmpty() || location instanceof AdoptedLocation;
    return erasing(onToken ? prompt.ask("PIN of the token") : prompt.askNew(), action);
  }

  private static <T> T erasing(char[] pin, Function<char[], T> action) {
    try {
      return action.apply(pin);
    } finally {
      Arrays.fill(pin, '\0');
    }
  }

  private static PinPrompt prompt(boolean nonInteractive) {
    return new PinPrompt(nonInteractive, "--pin-file FILE or $COUNTERSIGN_PIN_FILE");
  }
}
