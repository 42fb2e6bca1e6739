package io.countersign.device;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.internal.unlock.LockFile;
import io.countersign.protocol.internal.unlock.SealedBox;
import io.countersign.protocol.internal.unlock.UnlockAnswer;
import io.countersign.protocol.internal.unlock.UnlockOffer;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The offers of one lock that can still be answered, and the verified answers for each request.
 * Nothing here is stored, so a restart voids every answer.
 *
 * <p>The lock file gets a fresh capsule at each opening. The replaced offer stays here for as long
 * as a request holds answers for it, and for a few minutes for cards that are answering it.
 *
 * <p>Secrets: each offer's private key, erased with the offer. Answers stay sealed. Not
 * thread-safe.
 */
final class AnswerBook implements AutoCloseable {
  static final Duration GRACE = Duration.ofMinutes(5);

  /** The longest that used answers wait for a further attempt. */
  static final Duration IDLE = Duration.ofHours(1);

  private static final int OFFERS_MAX = 64;
  private static final int REQUESTS_MAX = 1024;

  /** Oldest first; the last is current. */
  private final List<Offered> offers = new ArrayList<>();

  private final Map<Octets, Answers> requests = new HashMap<>();

  private final CardsInForce inForce;

  AnswerBook(CardsInForce inForce) {
    this.inForce = inForce;
  }

  private static final class Offered {
    final LockFile lock;
    final UnlockOffer offer;
    final AgreementKey recipient;

    /** Leads to the current lock key; null for the current offer. */
    @Nullable SealedBox link;

    Instant until = Instant.MAX;

    Offered(LockFile lock, UnlockOffer offer, AgreementKey recipient) {
      this.lock = lock;
      this.offer = offer;
      this.recipient = recipient;
    }
  }

  private static final class Answers {
    final Map<Offered, Map<String, UnlockAnswer>> byOffer = new HashMap<>();
    final boolean forRecord;
    final Instant expires;

    /** For a record, the device's record number when the request was signed or ended. */
    long spentAt = Long.MAX_VALUE;

    Instant until;

    Answers(SigningRequest request) {
      this.forRecord = SigningRule.isRingRecord(request);
      this.expires = Instant.ofEpochSecond(request.notAfter());
      this.until = expires;
    }
  }

  /**
   * The answers that count for a request. They all answer one offer.
   *
   * @param offer the one that further cards must answer
   */
  record Count(UnlockOffer offer, List<String> agents) {
    int need() {
      return offer.keepers().need();
    }

    boolean isEnough() {
      return agents.size() >= need();
    }
  }

  /** Makes a lock's offer the current one, and takes ownership of its private key. */
  void offer(LockFile lock, UnlockOffer offer, AgreementKey recipient) {
    offers.add(new Offered(lock.without(name -> true), offer, recipient));
  }

  /** Links the existing offers to the lock key that is about to be offered. */
  void replace(P256KeyPair next, Instant now) {
    last().until = now.plus(GRACE);
    offers.forEach(old -> old.link = old.lock.link(next));
  }

  /** Returns true if there is room for another offer. It may drop one that nobody has answered. */
  boolean makeRoom() {
    if (offers.size() >= OFFERS_MAX) {
      offers.stream().filter(this::isUnused).findFirst().ifPresent(this::drop);
    }
    return offers.size() < OFFERS_MAX;
  }

  UnlockOffer current() {
    return last().offer;
  }

  /** Verifies and keeps answers. Returns the reason for each approver whose answer is of no use. */
  Map<String, String> take(SignedRequest request, List<UnlockAnswer> answers) {
    Map<String, String> unusable = new TreeMap<>();
    answers.forEach(one -> take(request, one).ifPresent(why -> unusable.put(one.agent(), why)));
    answers.forEach(one -> unusable.putIfAbsent(one.agent(), "is for another offer than the rest"));
    count(request.id()).agents().forEach(unusable::remove);
    return unusable;
  }

  private Optional<String> take(SignedRequest request, UnlockAnswer answer) {
    Offered offered =
        offers.stream().filter(one -> one.offer.id().equals(answer.offer())).findAny().orElse(null);
    if (offered == null) {
      return Optional.of(
          "is void, because the device has restarted, disarmed or changed its offer");
    }
    if (isVoid(offered, answer.agent())) {
      return Optional.of("is from a card that was revoked or replaced");
    }
    if (answers(request.id(), offered).containsKey(answer.agent())) {
      return Optional.empty();
    }
    if (requests.size() >= REQUESTS_MAX && !requests.containsKey(request.id())) {
      return Optional.of("must wait until one of " + REQUESTS_MAX + " open requests ends");
    }
    try {
      offered.offer.verify(request.id(), answer, offered.recipient);
    } catch (CheckFailed failed) {
      return Optional.of("is wrong (" + failed.check() + ")");
    }
    requests
        .computeIfAbsent(request.id(), id -> new Answers(request.request()))
        .byOffer
        .computeIfAbsent(offered, key -> new TreeMap<>())
        .put(answer.agent(), answer);
    return Optional.empty();
  }

  Count count(Octets request) {
    Offered best = best(request);
    return new Count(best.offer, List.copyOf(answers(request, best).keySet()));
  }

  /** Returns the approvers whose answers a count still lacks. */
  List<String> missing(Count count) {
    return count.offer().keepers().cards().stream()
        .filter(inForce::contains)
        .map(card -> card.name())
        .filter(name -> !count.agents().contains(name))
        .toList();
  }

  /** Returns a request that has enough answers, if there is one. */
  Optional<Octets> anyComplete() {
    return requests.keySet().stream().filter(request -> count(request).isEnough()).findAny();
  }

  /**
   * Opens the current lock key with a request's answers. The caller closes it.
   *
   * @throws CheckFailed if they are too few
   */
  AgreementKey open(Octets request) {
    Offered used = best(request);
    AgreementKey key =
        used.lock.open(used.offer.root(request, answers(request, used).values(), used.recipient));
    SealedBox link = used.link;
    if (link == null) {
      return key;
    }
    try (key) {
      return used.lock.follow(link, key);
    }
  }

  /** Keeps a request's answers for a further attempt, unless the request expires earlier. */
  void used(Octets request, Instant now, long sequence) {
    Answers answers = requests.get(request);
    if (answers != null && answers.forRecord) {
      answers.spentAt = Math.min(answers.spentAt, sequence);
    } else if (answers != null) {
      answers.until = Collections.min(List.of(answers.expires, now.plus(IDLE)));
    }
  }

  /**
   * Drops the answers of an ended request. A full set for a configuration record stays until a few
   * minutes after the next record, which its requester may submit days after it was signed: if that
   * changes the cards, they open the lock for the new group key.
   *
   * @param sequence the number of the device's current record
   */
  void end(Octets request, Instant now, long sequence) {
    Answers answers = requests.get(request);
    if (answers != null && answers.forRecord && count(request).isEnough()) {
      used(request, now, sequence);
    } else {
      requests.remove(request);
    }
  }

  boolean holds(Octets request) {
    return requests.containsKey(request);
  }

  /** Drops expired answers, and erases the replaced offers that nothing needs. */
  void expire(Instant now, long sequence) {
    for (Answers answers : requests.values()) {
      if (sequence > answers.spentAt) {
        answers.until = Collections.min(List.of(answers.until, now.plus(GRACE)));
      }
    }
    requests.values().removeIf(answers -> now.isAfter(answers.until));
    offers.stream()
        .filter(one -> now.isAfter(one.until) && isUnused(one))
        .toList()
        .forEach(this::drop);
  }

  /** Returns the offer that lacks the fewest answers for a request; of several, the latest. */
  private Offered best(Octets request) {
    Offered best = last();
    int fewest = Integer.MAX_VALUE;
    for (Offered one : offers) {
      int given = answers(request, one).size();
      int lacking = Math.max(0, one.offer.keepers().need() - given);
      if (given > 0 && lacking <= fewest) {
        best = one;
        fewest = lacking;
      }
    }
    return best;
  }

  /** Returns the answers that count. A card may have been revoked since it answered. */
  private Map<String, UnlockAnswer> answers(Octets request, Offered offered) {
    Answers answers = requests.get(request);
    Map<String, UnlockAnswer> given =
        new TreeMap<>(answers == null ? Map.of() : answers.byOffer.getOrDefault(offered, Map.of()));
    given.keySet().removeIf(agent -> isVoid(offered, agent));
    return given;
  }

  private boolean isVoid(Offered offered, String agent) {
    return offered.offer.keepers().cards().stream()
        .anyMatch(card -> card.name().equals(agent) && !inForce.contains(card));
  }

  private boolean isUnused(Offered offered) {
    return offered.link != null
        && requests.values().stream().noneMatch(answers -> answers.byOffer.containsKey(offered));
  }

  private void drop(Offered offered) {
    offered.recipient.close();
    offers.remove(offered);
  }

  private Offered last() {
    return offers.get(offers.size() - 1);
  }

  @Override
  public void close() {
    offers.forEach(offered -> offered.recipient.close());
    requests.clear();
  }
}
