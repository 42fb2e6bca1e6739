package io.countersign.deploy.node;

import io.countersign.agent.internal.console.ConsoleFolder;
import io.countersign.agent.internal.console.ConsoleHistory;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.console.internal.NodeConsole;
import io.countersign.protocol.internal.node.ConsoleExpiry;
import io.countersign.protocol.internal.node.KeptCard;
import io.countersign.protocol.log.NodeLog;
import java.io.IOException;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The web console of an approvers' node, with the timer that erases revoked people's keys. */
final class ConsolePart implements AutoCloseable {
  private final NodeConsole console;
  private final ConsoleFolder folder;
  private final Sweeper sweeper;

  /**
   * @throws IOException if its folder cannot be created
   */
  ConsolePart(
      NodeConfig config,
      NodeConfig.Console settings,
      NodeKeys keys,
      NodeLog log,
      ConsoleHistory history,
      Clock clock)
      throws IOException {
    try {
      console = new NodeConsole(config, settings, keys, log, history, clock);
    } catch (IOException e) {
      throw new IOException(
          "cannot serve the console: %s. Correct that, or remove console from node.conf"
              .formatted(e.getMessage()),
          e);
    }
    folder = new ConsoleFolder(settings.folder());
    sweeper = new Sweeper("console", console::sweep);
  }

  /** Returns the accounts' keys, by serial. */
  Map<String, KeptCard> cards() {
    Map<String, KeptCard> cards = new HashMap<>();
    for (ConsoleFolder.Entry account : folder.list()) {
      cards.put(account.serial(), account.suspended() ? KeptCard.LOCKED : KeptCard.USABLE);
    }
    return cards;
  }

  /** Returns the console's entry in the node's report. */
  Optional<String> report() {
    return console.certificateEnd().map(ConsoleExpiry::report);
  }

  @Override
  public void close() {
    console.close();
    sweeper.close();
  }
}
