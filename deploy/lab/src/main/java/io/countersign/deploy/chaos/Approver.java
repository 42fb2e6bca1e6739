package io.countersign.deploy.chaos;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.OwnHand;
import io.countersign.agent.internal.CardLocation;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.Inbox;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.TrialCards;
import io.countersign.deploy.local.internal.PartyKeys;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A scripted person at one device, with one card. Holds the card unlocked until {@link #close}. */
final class Approver implements AutoCloseable {
  static final String APPROVE = "approve";
  private static final long RETRY_MILLIS = 400;

  private final String name;
  private final String device;
  private final TrialCards files;
  private final ApproverCard card;
  private final ChaosRing ring;
  private final Inbox inbox;
  private final Clock clock;

  /** Creates a card, its PIN and its enrolment in a directory of their own. */
  Approver(String name, String device, Path folder, ChaosRing ring, Clock clock)
      throws IOException {
    this.name = name;
    this.device = device;
    this.files = new TrialCards(folder);
    this.ring = ring;
    this.clock = clock;
    char[] pin = PartyKeys.passphrase(new SecureRandom());
    try {
      this.card = CardLocation.of(files.card(name)).create(name, pin);
      PartyKeys.secret(files.pin(name), pin);
    } finally {
      Arrays.fill(pin, '\0');
    }
    PrivateFiles.create(
        files.enrolment(name), EnrolmentFile.signedBy(card, List.of(), clock.instant()).text());
    this.inbox = new Inbox(ring.api(), ring.ring(), card);
  }

  String name() {
    return name;
  }

  String device() {
    return device;
  }

  String enrolment() {
    return files.enrolment(name).toString();
  }

  /** Returns the options with which a command opens this card. */
  List<String> cardOptions() {
    return List.of("--card=" + files.card(name), "--pin-file=" + files.pin(name));
  }

  /** Returns true if the latest known record lists this card, and has not revoked it. */
  boolean isEnrolled() {
    return ring.ring()
        .agent(name)
        .filter(agent -> !agent.revoked() && agent.serial().equals(card.serial()))
        .isPresent();
  }

  /**
   * Submits a decision until the ring accepts or rejects it, and records the outcome.
   *
   * @param act {@link #APPROVE}, {@link Dissent#REFUSE} or {@link Dissent#WITHDRAW}
   * @param over stops retries when true
   */
  void decide(Client.Open open, String act, HistoryWriter history, BooleanSupplier over)
      throws InterruptedException {
    SignedRequest request = open.request();
    String id = request.id().hex();
    String asked = request.jws().text();
    Map<String, Object> what =
        Map.of("request", id, "agent", name, "card", card.serial(), "act", act);
    String evidence; // Signed once, so that every retry submits the same.
    try {
      evidence =
          act.equals(APPROVE)
              ? hand().approve(request.id(), asked, open.content()).jws().text()
              : hand().dissent(request.id(), asked, act, "drill").jws().text();
    } catch (EvidenceException e) {
      return; // A record has just revoked this person, or taken the key from their device.
    }
    for (boolean unanswered = false; ; unanswered = true) {
      try {
        if (act.equals(APPROVE)) {
          inbox.approve(id, evidence);
        } else {
          inbox.dissent(id, evidence);
        }
        history.add("decided", what);
        return;
      } catch (ApiException e) {
        if (!ChaosRing.mayPass(e) || over.getAsBoolean()) {
          // A call that got no answer may have been stored.
          if (unanswered || ChaosRing.mayPass(e)) {
            history.add("undecided", what);
          }
          return;
        }
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      }
    }
  }

  /** Tries once to approve the request for a configuration record. Returns true on success. */
  boolean approveChange(String id) throws InterruptedException {
    try {
      String asked = inbox.show(id, Duration.ZERO).request();
      inbox.approve(id, hand().approve(Octets.ofHex(id), asked, inbox.content(id)).jws().text());
      return true;
    } catch (ApiException | EvidenceException e) {
      return false;
    }
  }

  private OwnHand hand() {
    return new OwnHand(ring.ring(), card, clock);
  }

  @Override
  public void close() {
    card.close();
  }
}
