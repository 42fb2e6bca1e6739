package io.countersign.deploy.simulate.internal.life;

import akka.actor.typed.ActorRef;
import io.countersign.assessment.internal.facts.OpenShares;
import io.countersign.client.ToBeSigned;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorCommand.Found;
import io.countersign.coordinator.CoordinatorCommand.Reply;
import io.countersign.coordinator.CustodyView;
import io.countersign.coordinator.LocksView;
import io.countersign.coordinator.RequestView;
import io.countersign.coordinator.StatusView;
import io.countersign.deploy.simulate.internal.site.Calls;
import io.countersign.deploy.simulate.internal.site.Client;
import io.countersign.deploy.simulate.internal.site.JavaVerifier;
import io.countersign.deploy.simulate.internal.site.Site;
import io.countersign.deploy.simulate.internal.site.World;
import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.request.Grant;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The requester of a {@link Life}. It submits requests, and asks the people until each ends. */
final class Requester {
  /** The validity of a request, and so the longest that a vote for a record blocks others. */
  static final Duration VALIDITY = Duration.ofMinutes(2);

  static final Duration TIMEOUT = Duration.ofSeconds(12);
  private static final Duration LOOK = Duration.ofMillis(500);
  private static final Duration ASK_AGAIN = Duration.ofSeconds(3);
  private static final String NOT_TAKEN = "not taken: ";

  private final World world;
  private final Site site;
  private final Calls calls;
  private final People people;
  private final Artifacts artifacts;
  private final Supplier<Ring> newest;
  private final Random random;
  private final Map<Errand, Octets> signatures = new LinkedHashMap<>();
  private final List<Errand> mandates = new ArrayList<>();
  private int documents;
  private String lastState = "";
  private boolean careful;

  Requester(Site site, Calls calls, People people, Artifacts artifacts, Supplier<Ring> newest) {
    this.world = site.world;
    this.site = site;
    this.calls = calls;
    this.people = people;
    this.artifacts = artifacts;
    this.newest = newest;
    this.random = world.random("requester");
  }

  /** Returns the signatures that it has received. */
  Map<Errand, Octets> signatures() {
    return Collections.unmodifiableMap(signatures);
  }

  /** Returns the batches and grants that were approved. */
  List<Errand> mandates() {
    return List.copyOf(mandates);
  }

  /** One person counts once, so from now on people decide first with the cards that fit a lock. */
  void beCareful() {
    careful = true;
  }

  /** Returns what it last heard of its latest request. */
  String lastState() {
    return lastState;
  }

  /** Returns true if the coordinator would not take its latest request. */
  boolean wasTurnedAway() {
    return lastState.startsWith(NOT_TAKEN);
  }

  Errand errand(Client.Order order) {
    return errand(order, VALIDITY);
  }

  Errand errand(Client.Order order, Duration validity) {
    return known(Client.request(world, random, order, validity.toSeconds()), order.document());
  }

  Errand errand(String key, String purpose, String name, Octets content) {
    return errand(
        new Client.Order(
            key,
            purpose,
            name,
            KeyType.of(world.known().ring().key(key).orElseThrow()).inPlaceOf(Errand.ALGORITHM),
            "parallel",
            content));
  }

  /** Returns the request for a file in a format. */
  Errand errand(ToBeSigned file) {
    Octets content = file.content().orElseThrow();
    var order =
        new Client.Order(
            Client.KEY, file.purpose(), file.name(), file.algorithm(), "parallel", content);
    SigningRequest bare = Client.request(world, random, order, VALIDITY.toSeconds()).request();
    return known(Client.signed(world, bare.withSubject(file.subject().orElseThrow())), content);
  }

  private Errand known(SignedRequest request, Octets content) {
    site.checker.asks(request.id(), content);
    return new Errand(request, content);
  }

  /** Returns the request for a new document. */
  Errand document() {
    String name = "document-" + ++documents;
    if (artifacts.areLimited()) {
      return errand(artifacts.build(name, Artifacts.NAMESPACE));
    }
    return errand(
        Client.KEY, Purposes.DOCUMENT, name, Octets.of(name.getBytes(StandardCharsets.US_ASCII)));
  }

  /** Returns true if the ring signs a request in time. */
  boolean sign(Errand errand) {
    arm(errand.key());
    return isSigned(errand, pursue(errand));
  }

  /** Submits a request that should fail, asks everybody once, and cancels it. */
  void tryOnce(Errand errand) {
    arm(errand.key());
    calls.call(submission(errand));
    askPeople(errand, /* everybody= */ false, () -> {});
    calls.runFor(LOOK);
    cancel(errand);
  }

  private boolean isSigned(Errand errand, Optional<Found> end) {
    Optional<Octets> signature = end.flatMap(Found::signature).map(verified -> verified.octets());
    signature.ifPresent(octets -> receive(errand, octets));
    return signature.isPresent();
  }

  /** Keeps and verifies a signature. */
  void receive(Errand errand, Octets signature) {
    signatures.put(errand, signature);
    PublicKey first = world.known().ring().key(errand.key()).orElseThrow().verificationKey();
    if (!JavaVerifier.verifies(
        first, errand.signed().request().algorithm(), errand.content().toByteArray(), signature)) {
      world.trace().broken("I4", errand.name(), "got a signature that does not verify");
    }
  }

  /** Has a grant of two signatures approved, and asks for three. */
  void signUnderGrant() {
    arm(Client.KEY);
    long now = world.now().getEpochSecond();
    Grant terms =
        new Grant(
            Grant.VERSION,
            Client.KEY,
            Client.NAME,
            List.of(Purposes.DOCUMENT),
            now,
            now + VALIDITY.toSeconds(),
            2);
    Errand grant = errand(Client.KEY, Grant.PURPOSE, "grant", terms.encode());
    if (!isApproved(grant)) {
      return;
    }
    if (artifacts.areLimited()) {
      throw calls.broken("I2", "a grant", "is approved, although each file must be compared");
    }
    int signed = 0;
    for (int i = 0; i <= terms.count(); i++) {
      Errand document = document();
      SigningRequest alone = document.signed().request();
      SigningRequest use =
          new SigningRequest(
              alone.v(),
              alone.key(),
              alone.purpose(),
              alone.alg(),
              alone.mode(),
              alone.digest(),
              alone.size(),
              alone.name(),
              alone.form(),
              alone.requester(),
              terms.notBefore(),
              terms.notAfter(),
              Mandate.nonce(grant.id(), i));
      Errand errand = useOfMandate(use, document.content());
      signed += isSigned(errand, pursueUnder(grant, errand, OptionalInt.empty())) ? 1 : 0;
    }
    if (signed > terms.count()) {
      world.trace().broken("I2", "a grant", "of " + terms.count() + " signatures gives " + signed);
    }
  }

  boolean isApproved(Errand mandate) {
    return isApproved(mandate, () -> {});
  }

  /**
   * Returns true if people approve a batch or grant in time.
   *
   * @param beforeEachPerson runs just before a person decides
   */
  boolean isApproved(Errand mandate, Runnable beforeEachPerson) {
    arm(mandate.key());
    return pursue(mandate, mandate, submission(mandate), beforeEachPerson)
            .filter(found -> !found.view().over())
            .isPresent()
        && mandates.add(mandate);
  }

  /** Signs a request that is made under a batch or grant. */
  Errand useOfMandate(SigningRequest request, Octets content) {
    return known(Client.signed(world, request), content);
  }

  /** Follows a request under a batch or grant, and returns its end if that comes in time. */
  Optional<Found> pursueUnder(Errand mandate, Errand use, OptionalInt slot) {
    return pursue(use, mandate, submission(mandate, use, slot), () -> {});
  }

  static Function<ActorRef<Reply>, CoordinatorCommand> submission(
      Errand mandate, Errand use, OptionalInt slot) {
    return to ->
        new CoordinatorCommand.SubmitUse(use.signed(), use.content(), mandate.id(), slot, to);
  }

  private static Function<ActorRef<Reply>, CoordinatorCommand> submission(Errand errand) {
    return to -> new CoordinatorCommand.Submit(errand.signed(), errand.content(), to);
  }

  void cancel(Errand errand) {
    calls.<Reply>call(to -> new CoordinatorCommand.Cancel(errand.id(), Client.NAME, to));
  }

  Optional<StatusView> status() {
    return calls.call(to -> new CoordinatorCommand.GetStatus(Client.NAME, to));
  }

  /** Returns the locks as the devices report them; empty if the coordinator is down. */
  Optional<LocksView> locks() {
    return calls.call(CoordinatorCommand.GetLocks::new);
  }

  private List<LocksView.Share> locks(String key) {
    return locks().stream()
        .flatMap(view -> view.shares().stream())
        .filter(one -> one.key().equals(key))
        .toList();
  }

  /** Returns the pending orders; none if the coordinator is down. */
  List<CustodyView.Order> orders() {
    return calls
        .<Reply>call(CoordinatorCommand.GetCustody::new)
        .filter(CoordinatorCommand.Shares.class::isInstance)
        .map(reply -> ((CoordinatorCommand.Shares) reply).view().orders())
        .orElse(List.of());
  }

  private void arm(String key) {
    if (newest.get().policy().custody().unlock(key).equals(Custody.Storage.ARMING)) {
      unlock(key);
    }
  }

  /** Does what {@code countersign key unlock} does, and returns true if its request ends. */
  boolean unlock(String key) {
    List<LocksView.Share> locks = locks(key);
    Ring ring = newest.get();
    Custody custody = ring.policy().custody();
    String order = "";
    if (custody.unlock(key).equals(Custody.Storage.REQUEST)) {
      boolean admin = key.equals(RingRecord.SWA);
      order =
          ReshareOrder.pending(ring, world.now()).stream()
              .filter(one -> admin || one.name().equals(key))
              .map(one -> one.id().hex())
              .reduce("", (first, last) -> last);
      if (order.isEmpty()
          && locks.stream().allMatch(one -> one.problem().isEmpty())
          && (!admin || custody.leaving().isEmpty())) {
        return false;
      }
    }
    List<String> locked =
        OpenShares.toUnlock(new LocksView(locks), order.isEmpty() ? List.of() : orders(), key);
    return locked.isEmpty()
        || pursue(
                errand(
                    key,
                    UnlockDocument.PURPOSE,
                    "unlock-" + key,
                    UnlockDocument.of(ring, key, locked, order).encode()))
            .isPresent();
  }

  private Optional<Found> pursue(Errand errand) {
    return pursue(errand, errand, submission(errand), () -> {});
  }

  /**
   * Follows a request until it has ended or, as a batch or grant, is approved.
   *
   * @param approved the request that people decide on
   * @return empty if that does not happen in time
   */
  private Optional<Found> pursue(
      Errand errand,
      Errand approved,
      Function<ActorRef<Reply>, CoordinatorCommand> submit,
      Runnable beforeEachPerson) {
    Instant end = world.now().plus(TIMEOUT);
    Instant nextRound = errand.equals(approved) ? world.now() : world.now().plus(ASK_AGAIN);
    boolean accepted = false;
    boolean everybody = false;
    Optional<Found> result = Optional.empty();
    lastState = "not accepted";
    while (result.isEmpty() && world.now().isBefore(end)) {
      Reply reply = accepted ? show(errand) : calls.call(submit).orElse(null);
      if (reply instanceof CoordinatorCommand.NotTaken && !errand.equals(approved)) {
        // As over HTTP, a use that was accepted before is returned although its slots are taken.
        Reply known = show(errand);
        reply = known instanceof CoordinatorCommand.NotFound ? reply : known;
      }
      if (reply instanceof CoordinatorCommand.NotTaken not) {
        lastState = NOT_TAKEN + not.why().check();
        break;
      } else if (reply instanceof Found found) {
        RequestView view = found.view();
        lastState = (view.state() + " " + view.missing() + view.reason()).strip();
        boolean usable =
            Mandate.isMandate(errand.signed().request())
                && view.state().equals(RequestView.APPROVED);
        result = Optional.of(found).filter(_ -> view.over() || usable);
      } else if (accepted && reply instanceof CoordinatorCommand.NotFound) {
        world.trace().broken("I6", errand.name(), "was accepted, and is not known any more");
      } else if (!(reply instanceof CoordinatorCommand.Accepted)) {
        calls.runFor(LOOK);
        continue;
      }
      accepted = true;
      if (result.isEmpty() && !world.now().isBefore(nextRound)) {
        askPeople(approved, everybody, beforeEachPerson);
        everybody = true;
        nextRound = world.now().plus(ASK_AGAIN);
      }
    }
    world.trace().say(errand.name(), "is " + lastState);
    return result;
  }

  private @Nullable Reply show(Errand errand) {
    return calls
        .<Reply>call(to -> new CoordinatorCommand.Show(errand.id(), Client.NAME, LOOK, to))
        .orElse(null);
  }

  private void askPeople(Errand errand, boolean everybody, Runnable beforeEachPerson) {
    List<People.Actor> actors = new ArrayList<>(people.actors());
    if (careful) {
      List<LocksView.Share> locks = locks(errand.key());
      actors.sort(
          Comparator.comparingLong(actor ->
              locks.stream().filter(one -> !one.agents().contains(actor.principal())).count()));
    }
    for (People.Actor actor : actors) {
      beforeEachPerson.run();
      Optional<RequestView> view = people.approve(errand, actor);
      if (!everybody
          && view.filter(one -> !one.state().equals(RequestView.COLLECTING)).isPresent()) {
        return;
      }
    }
  }
}
