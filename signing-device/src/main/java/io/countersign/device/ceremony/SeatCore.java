package io.countersign.device.ceremony;

import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Kind;
import io.countersign.protocol.ceremony.Said;
import io.countersign.protocol.ceremony.Stage;
import io.countersign.protocol.evidence.EvidenceException;
import java.util.List;
import java.util.Optional;

/**
 * The state machine of a ceremony participant (a "seat"), as a pure function of state and input. It
 * sends a message whenever the {@link Board} shows that it is its turn:
 *
 * <pre>
 * HELLO      introduces itself
 * AGREED     asks its operator to confirm the roster, then agrees
 * REVEAL     a device encrypts its seed for each lead                    (task)
 * DEALT      a lead deals the keys                                       (task)
 * CONTRIBUTED  a holder of an Ed25519 key sends its sub-shares           (task)
 * HOLDS      a device stores its shares, then destroys its transport key (task)
 * ERASED     a lead confirms erasing the keys, once all hold their shares
 * COMMITTED  a signer of an Ed25519 admin key commits to its nonces      (task)
 * PARTIALS   a device signs the outputs that it computed itself          (task)
 * INSTALLED  installs its files, then confirms
 * </pre>
 *
 * <p>A participant stops when it detects a violation, naming the party at fault, or when another
 * objects. Nothing stops it once the configuration record is signed. Invalid messages that anyone
 * could have forged are ignored (I8).
 *
 * <p>Secrets: the identity key, inside its signer.
 */
public final class SeatCore {
  private final SeatSetup setup;
  private final Board empty;

  /**
   * @param empty an empty board of the same plan, shared with other participants in this process
   */
  public SeatCore(SeatSetup setup, Board empty) {
    this.setup = setup;
    this.empty = empty;
  }

  /**
   * Starts the participant, or resumes it after a restart.
   *
   * @param said all messages stored for {@link SeatEffect.Say}, in order; empty on the first start
   */
  public SeatStep begin(List<String> said) {
    List<Said> own = said.stream().map(Said::read).toList();
    // An objection counts only if the relay records it before there is an outcome.
    List<Said> stands = own.stream().filter(one -> objection(one).isEmpty()).toList();
    SeatState state =
        new SeatState(
            empty,
            new Backlog(stands, List.of()),
            Optional.empty(),
            Optional.empty(),
            own.stream().flatMap(one -> objection(one).stream()).findFirst(),
            false);
    boolean holds = own.stream().anyMatch(one -> one.kind() == Kind.HOLDS);
    return holds || state.objection().isPresent()
        ? SeatStep.of(state).effect(new SeatEffect.Forget())
        : SeatStep.of(state);
  }

  /**
   * Returns true if this participant has objected and the configuration record is not signed yet.
   */
  private static boolean isObjecting(SeatState state) {
    return state.objection().isPresent() && state.board().outcome().isEmpty();
  }

  private static Optional<Fault> objection(Said said) {
    return said.message() instanceof CeremonyMessage.Objects objects
        ? Optional.of(objects.fault())
        : Optional.empty();
  }

  public SeatStep step(SeatState state, SeatInput input) {
    if (state.over()) {
      return SeatStep.of(state);
    }
    if (input instanceof SeatInput.Heard heard) {
      return heard(state, heard.text());
    }
    if (isObjecting(state)) {
      return SeatStep.of(state);
    }
    if (input instanceof SeatInput.Confirmed confirmed) {
      return advance(SeatStep.of(state.confirmed(confirmed.roster())));
    }
    if (input instanceof SeatInput.Declined declined) {
      return object(
          SeatStep.of(state),
          new Fault("ceremony:declined", setup.name(), declined.why()),
          List.of());
    }
    if (input instanceof SeatInput.Worked worked) {
      return isNow(state, worked.task().kind(), worked.task().round())
          ? say(SeatStep.of(state), worked.message())
          : SeatStep.of(state);
    }
    if (input instanceof SeatInput.Failed failed) {
      return object(SeatStep.of(state), failed.fault(), List.of());
    }
    if (input instanceof SeatInput.Placed) {
      return isNow(state, Kind.INSTALLED, 1)
          ? say(SeatStep.of(state), messages(state).installed(setup.identity()))
          : SeatStep.of(state);
    }
    throw new IllegalStateException("no handler for " + input.getClass().getName());
  }

  private boolean isNow(SeatState state, Kind kind, int round) {
    return turn(state.board()).stream()
        .anyMatch(stage -> stage.kind() == kind && stage.round() == round);
  }

  private SeatStep heard(SeatState state, String text) {
    SeatStep step = SeatStep.of(state);
    try {
      Said said = Said.read(text);
      if (said.from().equals(setup.name())) {
        // Anyone can send a hello under this name, and may be first.
        said.requireSignedBy(setup.identity().publicKey());
      }
      try {
        Board board = state.board().take(said);
        return board == state.board() ? step : advance(step, board);
      } catch (CeremonyException wrong) {
        return object(step, wrong.fault(), wrong.evidence());
      } catch (EvidenceException refused) {
        return refused.check().equals("ceremony:early")
            ? step.with(state.with(state.board(), state.backlog().with(said)))
            : step;
      }
    } catch (EvidenceException unreadable) {
      return step;
    }
  }

  /** Adopts an updated board, applies the buffered messages that are now due, and advances. */
  private SeatStep advance(SeatStep step, Board board) {
    try {
      Backlog.Taken taken = step.state().backlog().take(board);
      return advance(step.with(step.state().with(taken.board(), taken.left())));
    } catch (CeremonyException wrong) {
      return object(step, wrong.fault(), wrong.evidence());
    }
  }

  /** Stops, finishes or takes this participant's turn, as the board requires. */
  private SeatStep advance(SeatStep step) {
    SeatState state = step.state();
    if (state.over()) {
      return step;
    }
    if (state.board().fault().isPresent()) {
      return stop(step, state.board().fault().get());
    }
    if (state.board().stage().isEmpty()) {
      return step.with(state.ended()).effect(new SeatEffect.Finish());
    }
    Optional<Stage> turn = turn(state.board());
    return turn.isEmpty() || isObjecting(state) ? step : speak(step, turn.get());
  }

  private Optional<Stage> turn(Board board) {
    return board.stage().filter(stage -> board.missing(stage).contains(setup.name()));
  }

  private SeatStep speak(SeatStep step, Stage stage) {
    SeatState state = step.state();
    return switch (stage.kind()) {
      case HELLO -> say(step, setup.hello());
      case AGREED -> agree(step);
      case ERASED -> say(step, messages(state).erased());
      case INSTALLED ->
          once(step, stage, new SeatEffect.Install(state.board().outcome().orElseThrow()));
      default ->
          once(
              step,
              stage,
              new SeatEffect.Work(new SeatTask(stage.kind(), stage.round(), state.board())));
    };
  }

  private SeatStep agree(SeatStep step) {
    String roster = step.state().board().roster().orElseThrow().hash();
    if (step.state().confirmed().equals(Optional.of(roster))) {
      return say(step, messages(step.state()).agreed());
    }
    return once(
        step,
        new Stage(Kind.AGREED, 1, List.of()),
        new SeatEffect.Ask(step.state().board().rosterView()));
  }

  private static SeatStep once(SeatStep step, Stage stage, SeatEffect effect) {
    String what = stage.kind().label() + " " + stage.round();
    return step.state().underWay().equals(Optional.of(what))
        ? step
        : step.with(step.state().underWay(what)).effect(effect);
  }

  private SeatMessages messages(SeatState state) {
    return new SeatMessages(setup.name(), state.board());
  }

  /** Stores and sends a message, after validating it on the participant's own board. */
  private SeatStep say(SeatStep step, CeremonyMessage message) {
    Said said = Said.say(message, setup.identity());
    try {
      Board board = step.state().board().take(said);
      SeatStep kept = step.effect(new SeatEffect.Say(said.text()));
      return advance(
          said.kind() == Kind.HOLDS ? kept.effect(new SeatEffect.Forget()) : kept, board);
    } catch (CeremonyException wrong) {
      return object(step, wrong.fault(), wrong.evidence());
    }
  }

  /**
   * Sends an objection, once, unless the configuration record is already signed. The participant
   * stops when the relay has recorded it.
   */
  private SeatStep object(SeatStep step, Fault fault, List<String> evidence) {
    if (step.state().board().outcome().isPresent() || step.state().objection().isPresent()) {
      return step;
    }
    Said said = Said.say(messages(step.state()).objects(fault, evidence), setup.identity());
    return step.with(step.state().objecting(fault))
        .effect(new SeatEffect.Say(said.text()))
        .effect(new SeatEffect.Forget());
  }

  private static SeatStep stop(SeatStep step, Fault fault) {
    return step.with(step.state().ended())
        .effect(new SeatEffect.Forget())
        .effect(new SeatEffect.Stop(fault));
  }
}
