package io.countersign.deploy.chaos;

import io.countersign.agent.Card;
import io.countersign.agent.OwnHand;
import io.countersign.agent.PinFile;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.Inbox;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A scripted approver that signs a decision with its card and resubmits it until the ring accepts
 * or rejects it. Holds the card unlocked until {@link #close}.
 */
final class Approver implements AutoCloseable {
  static final String APPROVE = "approve";
  private static final long RETRY_MILLIS = 400;

  private final String name;
  private final Card card;
  private final Inbox inbox;
  private final OwnHand hand;
  private final HistoryWriter history;
  private final BooleanSupplier over;

  /**
   * Unlocks the approver's card.
   *
   * @param folder the directory with the card and its PIN
   * @param over stops retries when true
   */
  Approver(
      String name,
      Path folder,
      ChaosRing ring,
      HistoryWriter history,
      BooleanSupplier over,
      Clock clock) {
    this.name = name;
    this.history = history;
    this.over = over;
    char[] pin = PinFile.read(folder.resolve(name + ".pin"));
    try {
      this.card = Card.open(folder.resolve(name + ".p12"), name, pin);
    } finally {
      Arrays.fill(pin, '\0');
    }
    this.inbox = new Inbox(ring.api(), ring.ring(), card);
    this.hand = new OwnHand(ring.ring(), card, clock);
  }

  /**
   * Submits a decision and records the outcome in the history.
   *
   * @param act {@link #APPROVE}, {@link Dissent#REFUSE} or {@link Dissent#WITHDRAW}
   */
  void decide(SignedRequest request, Octets content, String act) throws InterruptedException {
    String id = request.id().hex();
    String asked = request.jws().text();
    Map<String, Object> what = Map.of("request", id, "agent", name, "act", act);
    // Sign once, so that every retry submits the same evidence.
    String evidence =
        act.equals(APPROVE)
            ? hand.approve(request.id(), asked, content).jws().text()
            : hand.dissent(request.id(), asked, act, "drill").jws().text();
    while (true) {
      try {
        if (act.equals(APPROVE)) {
          inbox.approve(id, evidence);
        } else {
          inbox.dissent(id, evidence);
        }
        history.add("decided", what);
        return;
      } catch (ApiException e) {
        if (!e.transientFailure()) {
          return; // Rejected: the request has ended, or it is too late to withdraw.
        }
        if (over.getAsBoolean()) {
          history.add("undecided", what);
          return;
        }
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      }
    }
  }

  @Override
  public void close() {
    card.close();
  }
}
