package io.countersign.deploy.simulate.internal.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.incidents.devicelog.DeviceLogs;
import io.countersign.admin.internal.incidents.pause.PauseTerminal;
import io.countersign.assessment.internal.PauseView;
import io.countersign.client.internal.Ticker;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.coordinator.internal.history.HistoryPage;
import io.countersign.coordinator.internal.pause.HeldRequests;
import io.countersign.coordinator.internal.pause.PauseBoard;
import io.countersign.deploy.simulate.internal.fixture.DerivedKeys;
import io.countersign.deploy.simulate.internal.runtime.SimulatedClock;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.internal.form.Feature;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Threshold;
import io.countersign.protocol.wire.DeviceProtocol;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The honest people of a simulated 2-of-3 ring, who run the commands' own logic against it. */
final class Team implements AutoCloseable {
  /** Longer than the interval at which the coordinator asks the devices for their pauses. */
  static final Duration SETTLING = Duration.ofSeconds(8);

  final World world;
  final Cast cast;
  final Keeping keeping;
  private final Deque<String> lastLines = new ArrayDeque<>();

  Team(long seed) {
    int version = Feature.PAUSES.version();
    Founding founding = Founding.of(new Threshold(2, 3), Founding.Types.RSA, version, false);
    world = World.of(seed, founding.fixture(), Optional.empty(), this::remember);
    cast = Cast.of(world, founding, version);
    Operator operator =
        new Operator(cast, new Examiner(cast), new Commands(cast, new Staffing(cast, false)));
    keeping = new Keeping(cast, operator);
    cast.site().start();
    cast.calls().runFor(SETTLING);
  }

  private void remember(String line) {
    lastLines.add(line);
    if (lastLines.size() > 30) {
      lastLines.remove();
    }
  }

  String trace() {
    return String.join("\n", lastLines);
  }

  Ring ring() {
    return cast.machines().ring();
  }

  /** Returns a request of the document key that is valid for an hour. */
  Errand request(String purpose, Octets content) {
    return cast.requester()
        .errand(
            new Client.Order(Client.KEY, purpose, "release", Errand.ALGORITHM, "parallel", content),
            Duration.ofHours(1));
  }

  Errand document() {
    return request(Purposes.DOCUMENT, Octets.of(new byte[] {1}));
  }

  PauseTerminal terminal(String person) {
    return terminal(person, routes(person, view -> view));
  }

  PauseTerminal terminal(String person, PauseTerminal.Routes routes) {
    SimulatedCard card = cast.people().card(person).orElseThrow();
    Ticker ticker =
        new Ticker() {
          @Override
          public long nanoTime() {
            return world.timeline().nanos();
          }

          @Override
          public void sleep(Duration time) {
            cast.calls().runFor(time);
          }
        };
    return new PauseTerminal(
        ring(),
        person,
        card.serial(),
        card::sign,
        routes,
        ticker,
        new SimulatedClock(world.timeline()));
  }

  /** Returns the real coordinator's routes, with a filter on what they show. */
  PauseTerminal.Routes routes(String person, UnaryOperator<PauseView> shown) {
    PauseBoard board = PauseBoard.get(world.actors());
    return new PauseTerminal.Routes() {
      @Override
      public List<PauseView> list() {
        return board.views(Optional.of(person)).stream().map(shown).toList();
      }

      @Override
      public List<PauseView> pause(String signed) {
        return after(board.pause(person, signed));
      }

      @Override
      public List<PauseView> resume(String signed) {
        return after(board.resume(person, signed));
      }

      @Override
      public HeldRequests held(Optional<String> pause) {
        return board.held(person, pause).orElseThrow();
      }

      private List<PauseView> after(CompletableFuture<Boolean> stored) {
        cast.calls().await(stored::isDone, SETTLING);
        assertThat(stored).isCompletedWithValue(true);
        return list();
      }
    };
  }

  DeviceLogs logs(DeviceLogs.Source source, List<HistoryEntry> history) {
    return new DeviceLogs(
        ring(),
        () ->
            Stream.concat(
                    Stream.of(world.known().firstRecord()),
                    cast.machines().records().records().stream())
                .toList(),
        source,
        (query, limit, after) -> new HistoryPage(history, ""),
        List.of(Client.KEY),
        "",
        new SimulatedClock(world.timeline()));
  }

  /**
   * Replaces a host. The first record goes straight to the other devices. It revokes the host's
   * device, and gives the coordinator new keys and an empty journal. The next ones add a device.
   */
  void replaceHost(String device, List<String> others) {
    Errand record =
        cast.requester()
            .errand(
                cast.administrator()
                    .draft(
                        "rebuilds the host",
                        ring(),
                        ring ->
                            RingChange.of(ring)
                                .revoke(device)
                                .put(DerivedKeys.of(Site.COORDINATOR, 1).entry(Role.COORDINATOR)))
                    .orElseThrow());
    Octets signature =
        cast.impostor().sign(record, cast.people().approveAside(record), others).orElseThrow();
    var next =
        new DeviceProtocol.NextRecord(HostileCoordinator.compact(record.content(), signature));
    others.forEach(other -> cast.impostor().ask(other, next));
    cast.calls().runFor(SETTLING);
    keeping.reshare("replaces " + device, List.of(), 1);
    cast.machines().startNewDevices();
    cast.calls().await(() -> ring().policy().custody().reshares().isEmpty(), Duration.ofMinutes(1));
    assertThat(cast.impostor().holders(Client.KEY))
        .as(this::trace)
        .hasSize(3)
        .doesNotContain(device);
    cast.calls().runFor(SETTLING);
  }

  /** Fails if the simulator's own checkers have seen a broken invariant. */
  @Override
  public void close() {
    String end = trace();
    cast.close();
    assertThat(world.trace().broken()).as(end).isEmpty();
  }
}
