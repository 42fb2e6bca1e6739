package io.countersign.coordinator.internal.request;

import io.countersign.coordinator.internal.delegation.DelegationBook;
import io.countersign.coordinator.internal.event.RequestState;
import io.countersign.coordinator.internal.health.Health;
import io.countersign.protocol.evidence.AgentKind;
import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.quorum.Comparison;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.internal.unlock.UnlockDocument;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a request's state against time and health: which approvals count, who can still be
 * asked and which devices could sign. It caches results, because one step asks the same questions
 * repeatedly. Not thread-safe.
 */
public final class QuorumView {
  private static final long CLOCK_MARGIN_SECONDS = 30;

  private final Ring ring;
  private final RequestState stored;
  private final TransientState progress;
  private final StepContext context;
  private final Map<String, Map<String, SignedApproval>> approvals;
  private final Map<String, Quorum> quorums;
  private final IdentityHashMap<SignedApproval, Optional<Acting>> actings = new IdentityHashMap<>();
  private @Nullable List<String> devices;
  private @Nullable Planner planner;
  private @Nullable Comparison comparison;
  private @Nullable SurvivalGate gate;
  private @Nullable UnlockView unlocking;

  public QuorumView(Ring ring, RequestState stored, TransientState progress, StepContext context) {
    this.ring = ring;
    this.stored = stored;
    this.progress = progress;
    this.context = context;
    this.approvals = new HashMap<>();
    this.quorums = new HashMap<>();
  }

  @SuppressWarnings("ReferenceEquality") // Identity is enough for immutable values.
  private QuorumView(QuorumView before, RequestState stored, TransientState progress) {
    this.ring = before.ring;
    this.stored = stored;
    this.progress = progress;
    this.context = before.context;
    this.quorums = stored.isUse() == before.stored.isUse() ? before.quorums : new HashMap<>();
    boolean sameApprovals =
        stored.approvals() == before.stored.approvals()
            && stored.withdrawn() == before.stored.withdrawn()
            && progress.mandate().orElse(null) == before.progress.mandate().orElse(null)
            && progress.approvals() == before.progress.approvals();
    this.approvals = sameApprovals ? before.approvals : new HashMap<>();
  }

  /**
   * Returns the view of a changed state in the same context, reusing cached results where possible.
   */
  @SuppressWarnings("ReferenceEquality") // Identity is enough for immutable values.
  QuorumView after(RequestState newStored, TransientState newProgress) {
    return newStored == stored && newProgress == progress
        ? this
        : new QuorumView(this, newStored, newProgress);
  }

  public static QuorumView of(TransitionBuilder step) {
    return step.quorumView();
  }

  /** Returns the view of the same state at another time. */
  QuorumView at(Instant time) {
    return new QuorumView(ring, stored, progress, context.at(time));
  }

  /** Returns "people" if the record says that all who may approve are, and else "approvers". */
  String noun() {
    List<Ring.Agent> entitled =
        devices().stream()
            .flatMap(device -> quorum(device).entitled().stream())
            .filter(agent -> !ring.revokes(agent))
            .toList();
    return !entitled.isEmpty() && entitled.stream().allMatch(agent -> isPerson(agent.name()))
        ? "people"
        : "approvers";
  }

  Ring ring() {
    return ring;
  }

  /** Returns why a request for a record must wait for consents, its turn or proof, if it must. */
  Optional<String> whyHeld() {
    if (!SigningRule.isRingRecord(stored.resolved().request())) {
      return Optional.empty();
    }
    // Approvals are proof, so it is too early to miss any while they come in.
    return ConsentGate.whyHeld(stored, ring)
        .or(() -> context.order().whyHeld(stored, this, context.wallClock()))
        .or(() -> planner().approvalsComplete() ? gate().whyHeld() : Optional.empty());
  }

  /** Returns the pause for which the request waits, in words. */
  Optional<String> whyPaused() {
    return context.pauses().whyHeld(ring, stored.resolved().request(), stored.resolved().content());
  }

  /** Returns the reason if a resumption has ended the request, or its batch or grant. */
  Optional<String> whyNotResumed() {
    return context
        .pauses()
        .whyEnded(
            stored
                .mandate()
                .cover()
                .map(cover -> cover.mandate().id())
                .orElse(stored.resolved().id()));
  }

  Health health() {
    return context.health();
  }

  SurvivalGate gate() {
    SurvivalGate known = gate;
    if (known == null) {
      known = new SurvivalGate(stored, this, context);
      gate = known;
    }
    return known;
  }

  /** Returns true if a person's approval counts at some device. */
  boolean isApprovedByAPerson() {
    return devices().stream()
        .flatMap(device -> approvals(device).keySet().stream())
        .anyMatch(this::isPerson);
  }

  Planner planner() {
    Planner known = planner;
    if (known == null) {
      List<Candidate> candidates =
          stored.resolved().key().record().devices().stream()
              .filter(device -> devices().contains(device.name()))
              .map(new Candidates(this, ring, stored, progress, context)::of)
              .toList();
      known =
          new Planner(
              candidates, stored.isUnlock() ? candidates.size() : stored.resolved().threshold());
      planner = known;
    }
    return known;
  }

  /** Returns the approvers that this request still waits for. */
  public AwaitedApprovers awaited() {
    return new AwaitedApprovers(this, stored, progress, context);
  }

  /** Returns the view of this request's access to locked shares. */
  public UnlockView unlocking() {
    UnlockView known = unlocking;
    if (known == null) {
      known = new UnlockView(this, ring, stored, progress, context);
      unlocking = known;
    }
    return known;
  }

  /** Returns the key's devices; for an unlock request, the unrevoked ones that it is for. */
  List<String> devices() {
    List<String> known = devices;
    if (known == null) {
      known =
          stored.resolved().key().record().devices().stream().map(KeyRecord.Device::name).toList();
      if (stored.isUnlock()) {
        Collection<String> named =
            stored.isOpen()
                ? UnlockDocument.read(
                        stored.resolved().request(), stored.resolved().content().orElse(null))
                    .devices()
                : stored.history().answers().opened();
        known = known.stream().filter(name -> named.contains(name) && !ring.revokes(name)).toList();
      }
      devices = known;
    }
    return known;
  }

  /** Returns true if a device needs no further approval or unlock answer. */
  boolean isComplete(String device) {
    return !devices().contains(device)
        || (stored.isUnlock() && unlocking().access(device).way() == ShareAccess.Way.OPEN)
        || (isQuorate(device) && unlocking().access(device).missing() == 0);
  }

  /** Returns the statement that an approval must make to count. */
  Comparison comparison() {
    Comparison known = comparison;
    if (known == null) {
      known = stored.resolved().comparison(ring);
      comparison = known;
    }
    return known;
  }

  /** Returns the ring's rule for a device's approvals. */
  Quorum quorum(String device) {
    return quorums.computeIfAbsent(device, this::quorumOf);
  }

  private Quorum quorumOf(String device) {
    SigningRequest request = stored.resolved().request();
    return stored
        .mandate()
        .cover()
        .map(cover ->
            Quorum.ofUse(ring, cover.mandate().request(), stored.resolved().requests(), device))
        .orElseGet(() -> Quorum.of(ring, request, device));
  }

  /**
   * Returns the state that holds the approvers' decisions: for an open use, that of its mandate.
   */
  RequestState decided() {
    return progress.mandate().orElse(stored);
  }

  /** Returns the approvals that count for a device now, by agent; in chain order if chained. */
  public Map<String, SignedApproval> approvals(String device) {
    Map<String, SignedApproval> known = approvals.get(device);
    if (known == null) {
      known = counting(device);
      approvals.put(device, known);
    }
    return known;
  }

  private Map<String, SignedApproval> counting(String device) {
    Quorum quorum = quorum(device);
    Map<String, SignedApproval> valid = valid(quorum.approvingDevice());
    if (!quorum.chained() && valid.values().stream().allMatch(one -> acting(one).isEmpty())) {
      return valid;
    }
    Map<String, SignedApproval> chain = new LinkedHashMap<>();
    quorum.counting(valid.values()).forEach(link -> chain.put(link.approval().agent(), link));
    return Collections.unmodifiableMap(chain);
  }

  /** Returns those who gave an approval in another's name. Nobody acts for a machine. */
  Optional<Acting> acting(SignedApproval signed) {
    return isPerson(signed.approval().agent())
        ? actings.computeIfAbsent(signed, SignedApproval::acting)
        : Optional.empty();
  }

  DelegationBook delegations() {
    return context.delegations();
  }

  StandIns standIns(String device) {
    return new StandIns(quorum(device), context.delegations(), context.wallClock());
  }

  /** Returns the approvers, delegates and holders who count at a device. */
  Set<String> counted(String device) {
    Set<String> names = new TreeSet<>(approvals(device).keySet());
    approvals(device)
        .values()
        .forEach(one -> acting(one).map(Acting::names).ifPresent(names::addAll));
    return names;
  }

  /**
   * Returns true if nobody could give an agent's missing approval at a device without counting
   * twice there, or for their own request.
   */
  boolean isBlocked(String agent, String device) {
    if (!isPerson(agent) || approvals(device).containsKey(agent)) {
      return false;
    }
    StandIns standIns = standIns(device);
    return standIns.isRole(agent)
        ? standIns.holders(agent, counted(device)).isEmpty()
        : counted(device).contains(agent);
  }

  /** Returns the ways in which others could now approve for an agent at a device. */
  List<StandIns.Option> standInsFor(String agent, String device) {
    return isPerson(agent) && !decided().history().dissentedInPerson(agent) && !isRefused(agent)
        ? standIns(device).of(agent, counted(device))
        : List.of();
  }

  private boolean isRefused(String agent) {
    return decided().declined().containsKey(agent);
  }

  /**
   * Returns true if a delegate gave an agent's approval at a device, and the agent's own can take
   * its place: no attempt is running, and no later link of a chain depends on it.
   */
  boolean isReplaceable(String agent, String device) {
    SignedApproval given = approvals(device).get(agent);
    return given != null
        && acting(given).flatMap(Acting::certificate).isPresent()
        && !stored.running()
        && (!quorum(device).chained() || given.link().equals(lastLink(device)));
  }

  /** Returns the valid approvals that name a device, including those behind a broken link. */
  Map<String, SignedApproval> valid(String device) {
    if (!decided().approvals().containsKey(device) && !progress.approvals().containsKey(device)) {
      return Map.of();
    }
    Map<String, SignedApproval> valid = new TreeMap<>();
    for (Map<String, Map<String, SignedApproval>> source :
        List.of(decided().approvals(), progress.approvals())) {
      source
          .getOrDefault(device, Map.of())
          .forEach((agent, approval) -> {
            if (counts(agent, approval)) {
              valid.put(agent, approval);
            }
          });
    }
    return Collections.unmodifiableMap(valid);
  }

  /** Returns the compact JWS of {@link #approvals}. */
  List<String> texts(String device) {
    return approvals(device).values().stream().map(approval -> approval.jws().text()).toList();
  }

  /** Returns the link that a device's next approval must follow, or an empty string. */
  String lastLink(String device) {
    return quorum(device).chained()
        ? approvals(device).values().stream()
            .reduce((before, last) -> last)
            .map(SignedApproval::link)
            .orElse("")
        : "";
  }

  /** Returns false if the key is chained and the approval does not follow the device's last. */
  boolean extendsChain(SignedApproval signed) {
    String device = signed.approval().device();
    return !quorum(device).chained() || signed.after().equals(lastLink(device));
  }

  /** Returns the devices for which an agent may approve this request. */
  List<String> devicesOf(String agent) {
    return ring.registrations(agent).stream()
        .filter(this::isEntitled)
        .map(Ring.Agent::device)
        .toList();
  }

  /**
   * Returns the compact JWS of the approvals that count at each of {@link #devicesOf}; in person,
   * without approvals that are {@link #isReplaceable}. Another device is included if an approval
   * there has a comment.
   */
  public Map<String, List<String>> chainsOf(String agent, boolean inPerson) {
    Map<String, List<String>> chains = new TreeMap<>();
    for (String device : devicesOf(agent)) {
      Map<String, SignedApproval> shown = new LinkedHashMap<>(approvals(device));
      if (inPerson && isReplaceable(agent, device)) {
        shown.remove(agent);
      }
      chains.put(device, Quorums.texts(shown.values()));
    }
    for (String device : devices()) {
      if (approvals(device).values().stream().anyMatch(one -> !one.comments().isEmpty())) {
        chains.putIfAbsent(device, Quorums.texts(approvals(device).values()));
      }
    }
    return chains;
  }

  private boolean isEntitled(Ring.Agent agent) {
    Quorum quorum = quorum(agent.device());
    return quorum.isEntitled(agent)
        && (quorum.local() || stored.resolved().key().indexOf(agent.device()).isPresent());
  }

  /** Returns true if the agent has no valid approval. */
  boolean lacks(Ring.Agent agent) {
    return !approvals(agent.device()).containsKey(agent.name());
  }

  int need(String device) {
    return quorum(device).need();
  }

  boolean isQuorate(String device) {
    return approvals(device).size() >= need(device);
  }

  /** Returns the number of devices that have their quorum. */
  int quorums() {
    int complete = 0;
    for (KeyRecord.Device device : stored.resolved().key().record().devices()) {
      complete += isQuorate(device.name()) ? 1 : 0;
    }
    return complete;
  }

  boolean isExcluded(int device) {
    return stored.excluded().containsKey(device)
        || stored.resolved().unwanted().contains(stored.resolved().nameOf(device));
  }

  /**
   * Returns a device's agents who are entitled, hold a valid card, and have neither approved nor
   * permanently declined.
   */
  List<Ring.Agent> askable(String device) {
    Map<String, SignedApproval> approved = approvals(device);

    List<Ring.Agent> askable = new ArrayList<>();
    for (Ring.Agent agent : quorum(device).entitled()) {
      boolean answered =
          approved.containsKey(agent.name()) || decided().declined().containsKey(agent.name());
      if (!answered && isValid(agent)) {
        askable.add(agent);
      }
    }
    return askable;
  }

  /** Returns true for an approver whose card is on no node. */
  public boolean isPerson(String agent) {
    return ring.policy().kind(agent) == AgentKind.PERSON;
  }

  /** Returns the wall-clock time at which the next short-lived approval stops counting. */
  Optional<Instant> nextLapse() {
    if (!isAnyShortLived(decided().approvals()) && !isAnyShortLived(progress.approvals())) {
      return Optional.empty(); // Every step asks, and most need not work out which approvals count.
    }
    return stored.resolved().key().record().devices().stream()
        .flatMap(device -> approvals(device.name()).values().stream())
        .map(this::until)
        .filter(expires -> expires < stored.resolved().request().notAfter())
        .min(Long::compare)
        .map(expires -> Instant.ofEpochSecond(expires - CLOCK_MARGIN_SECONDS + 1));
  }

  private boolean isAnyShortLived(Map<String, Map<String, SignedApproval>> byDevice) {
    for (Map<String, SignedApproval> ofDevice : byDevice.values()) {
      for (SignedApproval signed : ofDevice.values()) {
        if (until(signed) < stored.resolved().request().notAfter()) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns true if the device failed recently and is in backoff. */
  boolean isResting(String device) {
    TransientState.Strike strike = progress.strikes().get(device);
    return strike != null
        && (context.monotonicNow().isBefore(strike.until())
            || !context.health().answeredAfter(device, strike.since()));
  }

  /**
   * Returns the seconds by which an approval is dated too far ahead, or 0. A device with a slightly
   * different clock would reject it and count that towards locking out the coordinator.
   */
  static long ahead(SignedApproval approval, Instant wall) {
    long latest = wall.getEpochSecond() + SignedRequest.CLOCK_SKEW_SECONDS - CLOCK_MARGIN_SECONDS;
    return Math.max(0, approval.approval().issued() - latest);
  }

  /** Returns true if an approval has expired or is about to: a device's clock may be ahead. */
  boolean hasLapsed(SignedApproval signed) {
    long now = context.wallClock().getEpochSecond();
    long requestEnds = stored.resolved().request().notAfter();
    return until(signed) < Math.max(now, Math.min(now + CLOCK_MARGIN_SECONDS, requestEnds));
  }

  /**
   * Returns true if an approval was given in person, or by people who may still act for its agent.
   */
  boolean isAuthorized(SignedApproval signed) {
    StandIns standIns = standIns(signed.approval().device());
    return acting(signed)
        .map(standIns::allows)
        .orElseGet(() -> !standIns.isRole(signed.approval().agent()));
  }

  private long until(SignedApproval signed) {
    return acting(signed).isPresent() ? signed.until() : signed.approval().expires();
  }

  /** Returns true if an approval is still valid under the current configuration record. */
  private boolean counts(String agent, SignedApproval signed) {
    Approval approval = signed.approval();
    boolean plain = acting(signed).filter(Acting::isPlain).isPresent();
    return !hasLapsed(signed)
        && approval.issued() > decided().withdrawn().getOrDefault(agent, 0L)
        && !isRefused(agent)
        && isAuthorized(signed)
        && comparison().isMetBy(signed)
        && ring.party(approval.device())
            .filter(device -> device.serial().equals(approval.deviceSerial()))
            .isPresent()
        && ring.agent(agent, approval.device())
            .filter(card -> plain || card.serial().equals(signed.jws().keyId()))
            .filter(quorum(approval.device())::isEntitled)
            .filter(this::isValid)
            .isPresent();
  }

  private boolean isValid(Ring.Agent agent) {
    return !ring.revokes(agent)
        && Renewal.cardEnd(agent, stored.resolved().request())
            >= context.expiryClock().getEpochSecond();
  }

  /** Returns the earliest time at which a device's backoff ends. */
  Optional<Instant> restEnds() {
    if (progress.strikes().isEmpty()) {
      return Optional.empty();
    }
    return progress.strikes().entrySet().stream()
        .filter(e -> isResting(e.getKey()))
        .map(e -> e.getValue().until())
        .min(Instant::compareTo);
  }
}
