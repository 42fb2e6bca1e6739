package io.countersign.admin.internal.incidents.pause;

import io.countersign.client.internal.Ticker;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.pause.Pause;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Runs the logic of {@code pause --all} and {@code resume --all} for a simulated person. */
public record PauseTerminal(
    Ring ring,
    String name,
    String serial,
    Jws.Signer card,
    Routes routes,
    Ticker ticker,
    Clock clock) {
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  /** The coordinator's routes, for other packages to implement. */
  public interface Routes extends PauseCalls {}

  /** A command's result, and all that it printed. */
  public record Told(PauseResult result, List<String> lines) {}

  public Told pause(String... distrusted) throws InterruptedException {
    List<String> lines = new ArrayList<>();
    return told(
        new Pausing(Pause.RING, "", "", PATIENCE, lines::add, Set.of(distrusted)).run(holder()),
        lines);
  }

  public Told resume(Optional<List<String>> keep) throws InterruptedException {
    List<String> lines = new ArrayList<>();
    return told(new Resuming(Pause.RING, "", keep, PATIENCE, lines::add).run(holder()), lines);
  }

  private static Told told(PauseResult result, List<String> lines) {
    lines.addAll(result.lines());
    return new Told(result, lines);
  }

  private CardHolder holder() {
    return new CardHolder(ring, name, serial, card, routes, ticker, clock);
  }
}
