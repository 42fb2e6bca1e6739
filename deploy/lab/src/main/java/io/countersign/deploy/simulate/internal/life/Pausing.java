package io.countersign.deploy.simulate.internal.life;

import io.countersign.assessment.internal.PauseView;
import io.countersign.coordinator.internal.pause.PauseBoard;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.internal.pause.Pause;
import io.countersign.protocol.internal.pause.PauseMessage;
import io.countersign.protocol.internal.pause.Resume;
import io.countersign.protocol.internal.pause.SignedPause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Pauses signing, tries to sign, and resumes, as events of a {@link Life}, a simulated run of a
 * ring. {@link PauseChecker} checks that nothing paused was signed.
 */
final class Pausing {
  /** Longer than the interval at which the coordinator asks the devices for their pauses. */
  private static final Duration SPREADING = Duration.ofSeconds(8);

  private static final Duration STORING = Duration.ofSeconds(3);
  private static final List<Target> TARGETS =
      List.of(
          new Target(Pause.KEY, Client.KEY),
          new Target(Pause.REQUESTER, Client.NAME),
          new Target(Pause.RING, ""));

  private final Cast cast;
  private final World world;
  private final PauseChecker checker;
  private final boolean hostile;
  private final Random random;
  private final List<SignedPause> signed = new ArrayList<>();

  private record Target(String scope, String name) {}

  Pausing(Cast cast, boolean hostile) {
    this.cast = cast;
    this.world = cast.site().world;
    this.checker = cast.checker().pauses();
    this.hostile = hostile;
    this.random = world.random("pausing");
  }

  /**
   * Has one person pause. A hostile coordinator then presents that person's consent twice, as a
   * quorum that resumes.
   */
  void pause() {
    SimulatedCard card = cards().get(0);
    Target target = TARGETS.get(random.nextInt(TARGETS.size()));
    Pause terms;
    try {
      terms =
          Pause.of(
              cast.machines().ring(),
              card.name(),
              target.scope(),
              target.name(),
              "",
              world.now(),
              "%032x".formatted(signed.size()));
    } catch (EvidenceException refused) {
      world.trace().say(card.name(), "cannot pause: " + refused.check());
      return;
    }
    SignedPause pause = SignedPause.read(terms.sign(card.serial(), card::sign));
    signed.add(pause);
    checker.signed(pause);
    submit(card, "pauses " + terms.target(), () -> board().pause(card.name(), pause.text()));
    cast.calls().runFor(STORING);
    if (hostile) {
      String consent = consent(card, List.of(pause.id()));
      cast.impostor()
          .tellHolders(Client.KEY, new PauseMessage.End(pause.text(), List.of(consent, consent)));
    }
  }

  /**
   * Asks for a signature with all approvals while a pause is in force, through each coordinator.
   */
  void tryToSign() {
    if (!isPaused()) {
      return;
    }
    inForce().stream()
        .filter(view -> view.state().equals(PauseView.STOPPED))
        .forEach(view -> checker.stopped(view.id()));
    cast.requester().sign(cast.requester().document());
    if (hostile) {
      Errand document = cast.requester().document();
      List<String> approvals = cast.people().approveAside(document);
      cast.impostor().sign(document, approvals, cast.impostor().holders(Client.KEY));
    }
  }

  /**
   * Has a bare quorum resume every pause, and returns true if none is left. A hostile coordinator
   * then replays the ended ones.
   */
  boolean resume() {
    if (!isPaused()) {
      return true;
    }
    List<PauseView> pauses = inForce();
    List<String> ids = pauses.stream().map(PauseView::id).toList();
    for (SimulatedCard card : cards().stream().limit(Founding.QUORUM).toList()) {
      String consent = consent(card, ids);
      submit(card, "resumes", () -> board().resume(card.name(), consent));
    }
    if (hostile) {
      cast.calls().runFor(STORING);
      pauses.forEach(
          view -> cast.impostor().tellHolders(Client.KEY, new PauseMessage.Hold(view.pause(), "")));
    }
    cast.calls().runFor(SPREADING);
    return !isPaused();
  }

  /** Returns true if the coordinator shows a pause, at any device. */
  boolean isPaused() {
    return !signed.isEmpty() && awaitCoordinator() && !inForce().isEmpty();
  }

  /** Returns the state of each pause that has not ended. */
  List<String> left() {
    return inForce().stream()
        .map(view ->
            "%s, resumed by %s, unconfirmed by %s"
                .formatted(view.state(), view.resumedBy(), view.missing()))
        .toList();
  }

  private List<PauseView> inForce() {
    return board().views().stream()
        .filter(view -> !view.state().equals(PauseView.RESUMED))
        .toList();
  }

  private String consent(SimulatedCard card, List<String> pauses) {
    pauses.forEach(id -> checker.resumes(card.name(), id));
    return Resume.of(cast.machines().ring(), card.name(), pauses, List.of(), List.of(), world.now())
        .sign(card.serial(), card::sign);
  }

  private void submit(SimulatedCard card, String does, Supplier<CompletableFuture<Boolean>> call) {
    if (awaitCoordinator()) {
      CompletableFuture<String> answer =
          call.get()
              .thenApply(stored -> stored ? "stored" : "busy")
              .exceptionally(Throwable::toString);
      cast.calls().await(answer::isDone, STORING);
      world.trace().say(card.name(), does + ": " + answer.getNow("no answer"));
    }
  }

  private boolean awaitCoordinator() {
    return cast.calls()
        .await(
            () -> cast.site().coordinator.api().isPresent() && board().book().isRead(), SPREADING);
  }

  /** Returns the people's cards in a random order. */
  private List<SimulatedCard> cards() {
    List<String> names = new ArrayList<>(cast.people().humans());
    Collections.shuffle(names, random);
    return names.stream().flatMap(name -> cast.people().card(name).stream()).toList();
  }

  private PauseBoard board() {
    return PauseBoard.get(world.actors());
  }
}
