package io.countersign.agent;

import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.evidence.SignedDissent;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.delegation.Acting;
import io.countersign.protocol.evidence.internal.delegation.Via;
import io.countersign.protocol.evidence.internal.quorum.Quorum;
import io.countersign.protocol.internal.rehearsal.Answer;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.internal.unlock.AddressedAnswer;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.AgentProtocol.AskApproval;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A manual approver: a person who holds their own card. Makes the same checks as an approvers' node
 * and produces the same evidence. The caller closes the card.
 */
public final class OwnHand {
  /**
   * The checks that may fail at one of a person's devices and pass at another. {@code request:key}
   * fails at a device that still awaits its share from a resharing.
   */
  private static final Set<String> OF_ONE_DEVICE =
      Set.of(
          "ask:device",
          "request:device",
          "request:key",
          "agent:key",
          "approval:device",
          "approval:key");

  private final Ring ring;
  private final Ring.Agent agent;
  private final Optional<ApproverCard> signer;
  private final Optional<Acting> acting;
  private final Via via;
  private final InstantSource clock;

  /**
   * Creates an approver who signs with a file card.
   *
   * @throws IllegalArgumentException if the ring lists no agent with the card's name
   */
  public OwnHand(Ring ring, Card card, InstantSource clock) {
    this(ring, (ApproverCard) card, clock);
  }

  /**
   * Creates an approver who signs with any kind of card.
   *
   * @throws IllegalArgumentException if the ring lists no agent with the card's name
   */
  public OwnHand(Ring ring, ApproverCard card, InstantSource clock) {
    this(ring, card.name(), Optional.of(card), Optional.empty(), Via.NONE, clock);
  }

  private OwnHand(
      Ring ring,
      String name,
      Optional<ApproverCard> signer,
      Optional<Acting> acting,
      Via via,
      InstantSource clock) {
    this.ring = ring;
    this.signer = signer;
    this.acting = acting;
    this.via = via;
    this.clock = clock;
    this.agent =
        ring.agent(name)
            .orElseThrow(
                () -> new IllegalArgumentException(name + " is no agent of ring " + ring.name()));
  }

  /**
   * Returns a hand that decides in the name of a principal or role. The types are internal, so this
   * method is not part of the supported API.
   *
   * @param acting the content of {@code via}, which the caller has verified
   * @param card the principal's held key, or for a plain delegation the delegate's card
   */
  public static OwnHand onBehalf(
      Ring ring, Acting acting, Via via, ApproverCard card, InstantSource clock) {
    return new OwnHand(
        ring, acting.principal(), Optional.of(card), Optional.of(acting), via, clock);
  }

  /** Like {@link #onBehalf}, but without a key: it only checks requests. */
  public static OwnHand checking(Ring ring, Acting acting, InstantSource clock) {
    return new OwnHand(
        ring, acting.principal(), Optional.empty(), Optional.of(acting), Via.NONE, clock);
  }

  private ApproverCard card() {
    return signer.orElseThrow(() -> new IllegalStateException("this hand only checks requests"));
  }

  /**
   * Verifies a request and signs an approval of it for one device. For a person who serves several,
   * or a key whose approvals are chained, use {@link #approveAll}.
   *
   * @param id the id of the request that the person means to approve
   * @param signedRequest the requester's JWS, from an untrusted source
   * @param content the document, if the request's form is {@code content}
   * @throws EvidenceException with the same check codes as an approvers' node
   */
  public SignedApproval approve(Octets id, String signedRequest, @Nullable Octets content) {
    Entitlement first = entitlements(id, signedRequest, content).get(0);
    return first
        .check()
        .sign(first.check().approvalOf(first.verified()), "", via, "", Seen.NOTHING, card());
  }

  /**
   * Verifies a request and the chains of earlier approvals, without using the card.
   *
   * @param chains the approvals so far, by device, from an untrusted source
   * @return the devices that still lack this person's approval, each with the verified approvers
   *     whom it would follow; none precede it unless the key's approvals are chained
   * @throws EvidenceException as {@link #approve}, and {@code approval:chain}
   */
  public Map<String, List<String>> predecessors(
      Octets id, String signedRequest, @Nullable Octets content, Map<String, List<String>> chains) {
    Map<String, List<String>> byDevice = new LinkedHashMap<>();
    for (Step step : steps(id, signedRequest, content, chains)) {
      String device = step.at().device();
      List<String> chain = step.after().isEmpty() ? List.of() : chainAt(device, chains);
      byDevice.put(device, chain.stream().map(SignedApproval::agentOf).toList());
    }
    return byDevice;
  }

  /**
   * Signs an approval for each device that {@link #predecessors} returns. Everything is verified
   * before the card signs the first.
   *
   * @param validFor the longest that the approvals may count
   */
  public List<SignedApproval> approveAll(
      Octets id,
      String signedRequest,
      @Nullable Octets content,
      Map<String, List<String>> chains,
      Duration validFor) {
    return approveAll(id, signedRequest, content, chains, validFor, "");
  }

  /**
   * As the other overload, and signs a comment with each approval.
   *
   * @param comment one line of at most 256 characters; empty for none
   */
  public List<SignedApproval> approveAll(
      Octets id,
      String signedRequest,
      @Nullable Octets content,
      Map<String, List<String>> chains,
      Duration validFor,
      String comment) {
    return approveAll(id, signedRequest, content, chains, validFor, comment, Seen.NOTHING);
  }

  /**
   * As the other overloads, which state {@link Seen#NOTHING}.
   *
   * @param seen how the caller checked the content; signed from record version 6 on
   */
  public List<SignedApproval> approveAll(
      Octets id,
      String signedRequest,
      @Nullable Octets content,
      Map<String, List<String>> chains,
      Duration validFor,
      String comment,
      Seen seen) {
    List<SignedApproval> approvals = new ArrayList<>();
    for (Step step : steps(id, signedRequest, content, chains)) {
      RequestCheck check = step.at().check();
      approvals.add(
          check.sign(
              check.approvalOf(step.at().verified(), validFor),
              step.after(),
              via,
              comment,
              seen,
              card()));
    }
    return approvals;
  }

  /**
   * Answers the unlock offers of the devices at which the person may approve a request. Call it
   * only once they have decided to. One device's bad offer does not keep the others locked.
   *
   * @param offers compact JWS by device, from an untrusted source; empty for a device that is down
   * @param notes receives a sentence for each device that gets no answer
   * @return the answers, to be submitted like approvals
   * @throws EvidenceException as {@link #approve}
   */
  public List<String> answers(
      Octets id,
      String signedRequest,
      @Nullable Octets content,
      Map<String, String> offers,
      Consumer<String> notes) {
    List<String> answers = new ArrayList<>();
    if (acting.filter(Acting::isPlain).isPresent()) {
      if (!offers.isEmpty()) {
        notes.accept(
            "a plain delegation cannot unlock a share, so others must; your approval counts");
      }
      return answers;
    }
    for (Entitlement at : entitlements(id, signedRequest, content)) {
      String device = at.device();
      String offer = offers.get(device);
      if (offer == null) {
        continue;
      }
      if (offer.isEmpty()) {
        notes.accept(
            "%s is %s, so your approval cannot unlock its share. If the request needs it, approve again when it is back"
                .formatted(
                    device,
                    Laptop.in(ring).isEmpty() ? "down or still starting" : "not at the meeting"));
        continue;
      }
      try {
        answers.add(
            new AddressedAnswer(
                    device, CardAnswers.answer(ring, card(), at.verified().signed(), device, offer))
                .word());
      } catch (EvidenceException e) {
        notes.accept(
            e.check().equals(CardAnswers.NO_PART)
                ? "your card is newer than the lock of %s, so others must unlock it once; your approval counts"
                    .formatted(device)
                : "WARNING: the unlock offer of %s is not valid and gets no answer; tell your administrator: %s"
                    .formatted(device, e.getMessage()));
      }
    }
    return answers;
  }

  /**
   * Proves the card's keys in a rehearsal, which approves nothing. The types are internal, so this
   * method is not part of the supported API.
   */
  public Answer rehearse(Question question) {
    return CardAnswers.rehearse(ring, card(), question);
  }

  /** A device at which the person may approve a verified request. */
  private record Entitlement(
      String device, RequestCheck check, ApprovalPolicy.VerifiedRequest verified) {}

  private record Step(Entitlement at, String after) {}

  private List<Step> steps(
      Octets id, String signedRequest, @Nullable Octets content, Map<String, List<String>> chains) {
    List<Step> steps = new ArrayList<>();
    Set<String> people = Set.copyOf(acting.map(Acting::names).orElse(List.of(agent.name())));
    Optional<String> twice = Optional.empty();
    boolean counts = false;
    for (Entitlement at : entitlements(id, signedRequest, content)) {
      List<String> chain = chainAt(at.device(), chains);
      if (at.check().hasApproved(at.verified(), chain)) {
        counts = true;
        continue;
      }
      Optional<String> counted = at.check().counted(at.verified(), chain, people);
      if (counted.isPresent()) {
        twice = counted;
      } else {
        steps.add(new Step(at, at.check().after(at.verified(), chain)));
      }
    }
    if (twice.isPresent() && steps.isEmpty() && !counts) {
      throw new EvidenceException(
          "approval:twice",
          twice.get()
              + " already counts for this request, and one person counts once: someone else must approve");
    }
    return steps;
  }

  private static List<String> chainAt(String device, Map<String, List<String>> chains) {
    return chains.getOrDefault(device, List.of());
  }

  /** Returns at least one entitlement, or throws the reason why there is none. */
  private List<Entitlement> entitlements(
      Octets id, String signedRequest, @Nullable Octets content) {
    List<Entitlement> found = new ArrayList<>();
    List<EvidenceException> elsewhere = new ArrayList<>();
    for (Ring.Agent at : ring.registrations(agent.name())) {
      RequestCheck check = new RequestCheck(ring, at.name(), at.device());
      AskApproval ask = new AskApproval(id, at.name(), at.device(), signedRequest, content);
      try {
        check.requireAddressed(ask, clock.instant());
        ApprovalPolicy.VerifiedRequest verified = check.verify(ask, clock.instant());
        acting.ifPresent(others -> check.requireEntitled(verified, others));
        found.add(new Entitlement(at.device(), check, verified));
      } catch (EvidenceException e) {
        if (!OF_ONE_DEVICE.contains(e.check())) {
          throw e;
        }
        elsewhere.add(e);
      }
    }
    if (found.isEmpty()) {
      throw elsewhere.get(0);
    }
    return found;
  }

  /**
   * Signs a refusal, or the withdrawal of an earlier approval.
   *
   * @param act {@link Dissent#REFUSE} or {@link Dissent#WITHDRAW}
   * @throws EvidenceException if the request has another id or the reason is malformed
   */
  public SignedDissent dissent(Octets id, String signedRequest, String act, String reason) {
    Dissent dissent = dissentOf(read(id, signedRequest), act, reason);
    return SignedDissent.sign(dissent, via, card().serial(), card()::sign);
  }

  /** Makes the checks of {@link #dissent} on a verified request, without using the card. */
  public void requireDissent(SignedRequest signed, String act, String reason) {
    var _ = dissentOf(signed, act, reason);
  }

  private Dissent dissentOf(SignedRequest signed, String act, String reason) {
    return new Dissent(
        Dissent.VERSION,
        signed.id().hex(),
        deviceFor(signed),
        signed.request().digest(),
        agent.name(),
        act,
        reason,
        clock.instant().getEpochSecond());
  }

  /** Chooses the device that a dissent names. It applies to all of the person's devices. */
  private String deviceFor(SignedRequest signed) {
    Optional<Ring.KeySet> key = ring.key(signed.request().key());
    return ring.registrations(agent.name()).stream()
        .filter(at -> !ring.revokes(at.device()))
        .filter(at -> key.flatMap(held -> held.indexOf(at.device())).isPresent())
        .max(
            Comparator.comparing(
                at -> Quorum.of(ring, signed.request(), at.device()).isEntitled(at)))
        .orElse(agent)
        .device();
  }

  /**
   * Verifies the requester's signature and that the request has the given id.
   *
   * @throws EvidenceException {@code jws}, {@code request}, {@code request:requester}, {@code
   *     request:signature}, {@code request:id}
   */
  public SignedRequest read(Octets id, String signedRequest) {
    SignedRequest signed = SignedRequest.verified(signedRequest, ring);
    if (!signed.id().equals(id)) {
      throw new EvidenceException(
          "request:id", "asked for " + id.hex() + ", was shown " + signed.id().hex());
    }
    return signed;
  }
}
