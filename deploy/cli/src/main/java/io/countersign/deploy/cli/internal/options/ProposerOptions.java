package io.countersign.deploy.cli.internal.options;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.session.Proposer;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.Patience;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.local.RingFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options with which an administrator's card stands in for a requester. */
public final class ProposerOptions {
  @Mixin private CardOptions card = new CardOptions();

  @Option(
      names = "--connection",
      paramLabel = "FILE",
      description =
          "The ring's connection file, to act with your card (default without a requester: $COUNTERSIGN_CONNECTION).")
  private String connection = "";

  /** Takes the environment's defaults without picocli. */
  public void takeEnvironment() {
    card.takeEnvironment();
  }

  private static String inEnvironment() {
    return System.getenv().getOrDefault("COUNTERSIGN_CONNECTION", "");
  }

  public CardOptions card() {
    return card;
  }

  /**
   * Returns the card's holder, or empty if the requester acts. Environment variables select a card
   * only in a home that has no requester and no node.
   */
  public Optional<Proposer> proposer(RingOptions options) {
    if (connection.isEmpty() && !card.isTyped()) {
      if (inEnvironment().isEmpty() || !card.isGiven()) {
        return Optional.empty();
      }
      options.defaultToOnlyRing();
      if (options.folder().hasRequester() || !options.folder().nodeNames().isEmpty()) {
        return Optional.empty();
      }
    }
    String file = connection.isEmpty() ? inEnvironment() : connection;
    if (file.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--card needs the ring's connection file: name it with --connection FILE or $COUNTERSIGN_CONNECTION");
    }
    ConnectionFile read = ConnectionFile.read(Path.of(file));
    if (!List.of(read.ring(), RingOptions.DEFAULT_RING).contains(options.ringWord())) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "%s is for ring %s, not %s: name the right file, or the ring with --ring"
              .formatted(file, read.ring(), options.ring()));
    }
    return Optional.of(new Proposer(read, options.home(), () -> card.unlock(options)));
  }

  /** Returns the ring's directory, which only a requester needs to have. */
  public RingFolder folder(RingOptions options) {
    return proposer(options).map(Proposer::folder).orElseGet(options::existing);
  }

  /** Like {@link #open}, for work that checks the records or passes them on. */
  public Session openUncached(RingOptions options) throws IOException, InterruptedException {
    return proposer(options).isPresent()
        ? open(options, Console::say)
        : Session.uncached(options.existing(), Console::say);
  }

  /** Opens the session of a command that waits. */
  public Session open(RingOptions options, Listener listener, Patience patience)
      throws IOException, InterruptedException {
    Optional<Proposer> proposer = proposer(options);
    return proposer.isPresent()
        ? Session.of(proposer.get(), listener, patience)
        : Session.open(options.existing(), listener).waitBy(patience);
  }

  public Session open(RingOptions options, Listener listener)
      throws IOException, InterruptedException {
    Optional<Proposer> proposer = proposer(options);
    return proposer.isPresent()
        ? Session.of(proposer.get(), listener)
        : Session.open(options.existing(), listener);
  }
}
