package io.countersign.coordinator.internal.status;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import io.countersign.assessment.internal.facts.Issuer;
import io.countersign.assessment.internal.facts.Observed;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.OidcIdentity;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Remembers the keys that the record's OIDC issuers publish. Whoever asks gets what is known at
 * once, and starts a fetch in the background if that is old. Thread-safe.
 */
public final class IssuerWatch implements akka.actor.Extension {
  static final Duration REFRESH = Duration.ofMinutes(10);
  static final Duration RETRY = Duration.ofMinutes(1);
  private static final Duration KEPT = REFRESH.multipliedBy(3);
  private static final Id ID = new Id();

  /** Fetches an issuer's moduli by key id, within a short time. */
  @FunctionalInterface
  public interface Fetch {
    Map<String, String> keys(String issuer) throws IOException, InterruptedException;
  }

  /** An answer from before a change of the pinned keys says nothing about the new ones. */
  private record Question(String issuer, Map<String, String> pinned) {}

  private record Answer(Observed<Map<String, String>> keys, Instant time, Instant next) {}

  private final Map<Question, Answer> answers = new HashMap<>();
  private final Executor background;
  private final InstantSource clock;
  private Optional<Fetch> fetch = Optional.empty();

  IssuerWatch(Executor background, InstantSource clock) {
    this.background = background;
    this.clock = clock;
  }

  public static IssuerWatch get(ClassicActorSystemProvider system) {
    return ID.get(system.classicSystem());
  }

  /** Until this is called, nothing is fetched and all is unknown. */
  public synchronized void use(Fetch given) {
    fetch = Optional.of(given);
  }

  /**
   * @param identities by requester
   */
  public synchronized List<Issuer> issuers(Map<String, OidcIdentity> identities) {
    answers.keySet().retainAll(identities.values().stream().map(IssuerWatch::question).toList());
    return identities.entrySet().stream()
        .map(one -> new Issuer(one.getKey(), one.getValue(), keys(question(one.getValue()))))
        .toList();
  }

  private static Question question(OidcIdentity identity) {
    return new Question(identity.issuer(), identity.keys());
  }

  private Observed<Map<String, String>> keys(Question question) {
    Instant now = clock.instant();
    Answer known = answers.get(question);
    if (known == null || known.time().plus(KEPT).isBefore(now)) {
      known = new Answer(Observed.unknown("the coordinator has not fetched them yet"), now, now);
    }
    if (!now.isBefore(known.next())) {
      answers.put(question, new Answer(known.keys(), known.time(), now.plus(RETRY)));
      fetch.ifPresent(given -> background.execute(() -> renew(question, given)));
    }
    return known.keys();
  }

  private void renew(Question question, Fetch given) {
    try {
      store(question, Observed.of(given.keys(question.issuer())), REFRESH);
    } catch (IOException | EvidenceException e) {
      store(question, Observed.unknown(String.valueOf(e.getMessage())), RETRY);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void store(
      Question question, Observed<Map<String, String>> keys, Duration pause) {
    answers.put(question, new Answer(keys, clock.instant(), clock.instant().plus(pause)));
  }

  private static final class Id extends AbstractExtensionId<IssuerWatch> {
    @Override
    public IssuerWatch createExtension(ExtendedActorSystem system) {
      return new IssuerWatch(
          system.dispatchers().lookup("akka.actor.default-blocking-io-dispatcher"),
          InstantSource.system());
    }
  }
}
