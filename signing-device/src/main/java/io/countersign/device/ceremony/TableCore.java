package io.countersign.device.ceremony;

import io.countersign.protocol.ceremony.Board;
import io.countersign.protocol.ceremony.CeremonyException;
import io.countersign.protocol.ceremony.CeremonyMessage;
import io.countersign.protocol.ceremony.Fault;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.Said;
import io.countersign.protocol.ceremony.Stage;
import io.countersign.protocol.ceremony.TableMessages;
import io.countersign.protocol.ceremony.Transcript;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import java.util.List;
import java.util.Optional;

/**
 * The state machine of the ceremony relay (the "table"), which forwards messages between the
 * participants and keeps the transcript. When the {@link Board} shows that it is its turn, it opens
 * the ceremony, publishes the roster, combines partial signatures or announces the end.
 * Participants verify all its messages, so a malicious relay can only stop the ceremony.
 *
 * <p>Secrets: the temporary administrator's key, inside its signer; worthless after the ceremony.
 */
public final class TableCore {
  private final Plan plan;
  private final Board empty;
  private final IdentitySigner administrator;
  private final Optional<Jws.Signer> card;

  /**
   * @param empty an empty board, shared with the participants in this process
   * @param administrator the temporary administrator's P-256 key, generated for this ceremony and
   *     destroyed after it; the caller keeps ownership
   * @param card the administrator's card, if the plan names one. Without it the relay waits where
   *     the card must sign, and can only abort
   */
  public TableCore(Board empty, IdentitySigner administrator, Optional<Jws.Signer> card) {
    this.card = card;
    this.plan = empty.plan();
    this.empty = empty;
    this.administrator = administrator;
  }

  /**
   * Starts the relay, or resumes it after a restart.
   *
   * @param lines the transcript so far; empty on the first start. The caller removes a last line
   *     that a crash truncated, here and in the file
   * @throws CeremonyException if the transcript was altered or belongs to another ceremony
   */
  public TableStep begin(List<String> lines) {
    Transcript transcript = Transcript.of(plan);
    Board board = empty;
    for (String line : lines) {
      Transcript.Next next = transcript.read(line);
      board = board.take(Said.read(next.text()));
      transcript = next.with();
    }
    return advance(new TableStep(new TableState(board, transcript), List.of()));
  }

  public TableStep step(TableState state, TableInput input) {
    TableStep step = new TableStep(state, List.of());
    if (input instanceof TableInput.Heard heard) {
      return heard(step, heard.text());
    }
    if (input instanceof TableInput.Abort abort) {
      return abort(step, abort.reason());
    }
    throw new IllegalStateException("no handler for " + input.getClass().getName());
  }

  private TableStep heard(TableStep step, String text) {
    try {
      Said said = Said.read(text);
      Board board = step.state().board().take(said);
      return board == step.state().board() ? step : advance(record(step, said, board));
    } catch (EvidenceException refused) {
      return refuse(step, refused);
    } catch (CeremonyException wrong) {
      boolean tooLate = step.state().board().outcome().isPresent();
      return tooLate ? step.effect(new TableEffect.Refuse(wrong.fault())) : object(step, wrong);
    }
  }

  private TableStep abort(TableStep step, String reason) {
    if (step.state().board().outcome().filter(made -> !made.isHeld()).isPresent()) {
      // It is too late to announce an abort, but without the missing confirmation the keys are not
      // added.
      return step.effect(new TableEffect.Stop(new Fault("ceremony:aborted", "", reason)));
    }
    try {
      return advance(
          say(
              step,
              new CeremonyMessage.Aborted(
                  CeremonyMessage.VERSION, plan.id(), Plan.TABLE, roster(step), reason)));
    } catch (EvidenceException refused) {
      return refuse(step, refused);
    }
  }

  private static TableStep refuse(TableStep step, EvidenceException refused) {
    return step.effect(
        new TableEffect.Refuse(
            new Fault(refused.check(), "", String.valueOf(refused.getMessage()))));
  }

  /** Sends the relay's own messages for as long as it is its turn. */
  private TableStep advance(TableStep step) {
    Board board = step.state().board();
    if (board.fault().isPresent()) {
      return step.effect(new TableEffect.Stop(board.fault().get()));
    }
    Optional<Stage> stage = board.stage();
    if (stage.isEmpty()) {
      return step.effect(new TableEffect.Finish());
    }
    if (!board.missing(stage.get()).contains(Plan.TABLE)
        || (card.isEmpty() && TableMessages.needsCard(plan, stage.get()))) {
      return step;
    }
    try {
      return advance(say(step, TableMessages.next(board, stage.get(), administrator, card)));
    } catch (CeremonyException wrong) {
      return object(step, wrong);
    }
  }

  private TableStep object(TableStep step, CeremonyException wrong) {
    return advance(
        say(
            step,
            new CeremonyMessage.Objects(
                CeremonyMessage.VERSION,
                plan.id(),
                Plan.TABLE,
                roster(step),
                wrong.fault(),
                wrong.evidence())));
  }

  private static String roster(TableStep step) {
    return step.state().board().roster().map(Said::hash).orElse("");
  }

  private TableStep say(TableStep step, CeremonyMessage message) {
    Said said = Said.say(message, administrator);
    return record(step, said, step.state().board().take(said));
  }

  private static TableStep record(TableStep step, Said said, Board board) {
    Transcript.Next next = step.state().transcript().line(said.text());
    return step.with(new TableState(board, next.with()))
        .effect(new TableEffect.Append(next.line(), next.text()));
  }
}
