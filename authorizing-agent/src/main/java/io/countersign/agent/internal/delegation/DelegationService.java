package io.countersign.agent.internal.delegation;

import io.countersign.agent.internal.delegation.DelegationCalls.Outcome;
import io.countersign.agent.internal.held.ClearKey;
import io.countersign.agent.internal.held.HeldKeyService;
import io.countersign.protocol.evidence.Dissent;
import io.countersign.protocol.evidence.Enrolment;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.delegation.DelegationCertificate;
import io.countersign.protocol.evidence.internal.delegation.Revocation;
import io.countersign.protocol.evidence.internal.delegation.Statement;
import io.countersign.protocol.internal.unlock.SealedBox;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Uses held keys for delegates (M32) and for the holders of roles (M34). It serves one call at a
 * time. Each change is logged, then synced, then answered, and every call can be repeated.
 */
public final class DelegationService implements HeldKeyService.Hooks {
  /** The most certificates of one person that have a copy of the key at a time. */
  private static final int MAX_OPEN = 16;

  private static final int MAX_HOLDERS = 32;

  /**
   * The node around the delegation service. Its methods must not lock the {@link HeldKeyService}.
   */
  public interface Host {
    /** As {@link HeldKeyService#audit}. */
    void audit(LogEntry entry);

    /** As {@link HeldKeyService#isUsable}. */
    boolean isUsable(String serial);

    /** Uses up an invitation, and generates the key that it permits. */
    ClearKey generate(String name, String invitation);
  }

  private final String node;
  private final Ring current;
  private final DelegationFolder folder;
  private final DelegationHistory history;
  private final Host host;
  private final InstantSource clock;
  private final Copies copies;
  private final CopyEndings endings;

  /**
   * @param history must receive every entry of the node's audit log
   */
  public DelegationService(
      String node,
      Ring ring,
      Path folder,
      DelegationHistory history,
      Host host,
      InstantSource clock) {
    this.node = node;
    this.current = ring;
    this.folder = new DelegationFolder(folder);
    this.history = history;
    this.host = host;
    this.clock = clock;
    this.copies = new Copies(node);
    this.endings = new CopyEndings(this.folder, history, copies, host::audit, clock);
  }

  /** Returns the handlers by path. They take untrusted JSON and throw {@link EvidenceException}. */
  public Map<String, UnaryOperator<byte[]>> routes() {
    return Map.of(
        DelegationCalls.ACT, route(DelegationCalls.Act.class, this::act),
        DelegationCalls.REVOKE, route(DelegationCalls.Revoke.class, this::revoke),
        DelegationCalls.ROLE, route(DelegationCalls.NewRole.class, this::role),
        DelegationCalls.SHARE, route(DelegationCalls.Share.class, this::share));
  }

  private static <T> UnaryOperator<byte[]> route(Class<T> type, Function<T, Object> handler) {
    return json -> Json.write(handler.apply(Json.read("delegation", json, type)));
  }

  /** Signs the JSON of a substitution certificate, stores a copy of the key and returns the JWS. */
  @Override
  public synchronized byte[] delegate(ClearKey key, byte[] payload) {
    Ring ring = current.snapshot();
    DelegationCertificate terms = Json.read("delegation", payload, DelegationCertificate.class);
    require(
        terms.kind().equals(DelegationCertificate.SUBSTITUTION)
            && terms.principal().equals(key.name())
            && terms.card().equals(key.serial()),
        "delegation",
        "it is not a substitution certificate of this card");
    terms.requireAcceptable(ring, clock.instant());
    Optional<Copy> known = folder.copy(terms.id());
    if (known.isPresent()) {
      requireInForce(known.get());
      return known.get().certificate().getBytes(StandardCharsets.US_ASCII);
    }
    List<DelegationCertificate> open =
        folder.copies().stream()
            .filter(copy -> !copy.hasEnded())
            .flatMap(copy -> copy.terms().stream())
            .toList();
    open.forEach(terms::requireNoLoop);
    require(
        open.stream().filter(other -> other.principal().equals(key.name())).count() < MAX_OPEN,
        "delegation:limit",
        "%s has %d delegations at this node: revoke one first".formatted(key.name(), MAX_OPEN));
    Copy copy = Copy.of(key, terms.sign(key::sign), "");
    host.audit(
        LogEntry.of(
            "delegation-installed",
            copy.logFields(
                Map.of(
                    "delegates",
                    terms.names(),
                    "need",
                    terms.need(),
                    "until",
                    terms.until(),
                    "keys",
                    terms.keys(),
                    "count",
                    terms.count()))));
    wrap(copy, key, terms.names(), ring);
    return copy.certificate().getBytes(StandardCharsets.US_ASCII);
  }

  private synchronized Outcome act(DelegationCalls.Act call) {
    Ring ring = current.snapshot();
    Statement said = Statement.read(call.statement());
    Copy copy = copy(said.principal(), said.certificate(), ring);
    // The last use may be in the log only, after a crash or a rollback. Then it can be repeated.
    require(
        copy.hasEnded() || !copy.isUsedUp() || copy.used().contains(said.request()),
        "delegation:ended",
        "the delegation of " + copy.principal() + " " + CopyEndings.usedUp(copy));
    if (!isLastUse(copy, said)) {
      requireInForce(copy);
    }
    requireUsable(copy, ring);
    VerifiedStatement motion =
        VerifiedStatement.verified(ring, clock.instant(), copy, call.statement(), call.matter());
    require(
        !history.isWithdrawn(copy, said),
        "delegation:replay",
        said.agent()
            + " has made a later statement on this request: check the clock, and try again");
    DelegateStatements before =
        folder.ballot(copy, motion.signed()).without(one -> history.isWithdrawn(copy, one));
    DelegateStatements ballot = before.with(call.statement(), call.matter().validFor());
    if (copy.hasEnded()) {
      return copy.last();
    }
    if (!ballot.equals(before)) {
      host.audit(
          LogEntry.of(
              DelegationHistory.STATEMENT,
              said.request(),
              copy.logFields(
                  Map.of(
                      "delegate",
                      said.agent(),
                      "act",
                      said.act(),
                      "issued",
                      said.issued(),
                      "until",
                      ballot.until()))));
      folder.write(copy, ballot);
    }
    if (said.act().equals(Dissent.WITHDRAW) && !ballot.approved()) {
      return Outcome.NOTHING;
    }
    if (copy.key().isSplit()) {
      return withPiece(motion, ballot, call.key());
    }
    // If it needs several, release 0.2.0 stored this copy, and its next use splits it.
    List<String> statements = motion.statements(ballot, name -> true);
    if (statements.size() < copy.need()) {
      return motion.waiting(statements, ballot, name -> true);
    }
    return withKey(
        copy, said.agent(), call.key(), ring, key -> use(motion, ballot, statements, key));
  }

  /** Takes the caller's piece of a split copy, and uses the key once enough signers gave theirs. */
  private Outcome withPiece(VerifiedStatement motion, DelegateStatements ballot, SealedBox answer) {
    Copy copy = motion.copy();
    String person = motion.said().agent();
    Optional<byte[]> part = copies.take(copy, person, answer, ballot.until(), motion.ring());
    if (part.isEmpty()) {
      return Outcome.wanting(copies.ask(copy, person));
    }
    try {
      Predicate<String> ready = name -> copies.hasPiece(copy, name);
      List<String> statements = motion.statements(ballot, ready);
      if (statements.size() < copy.need()) {
        return motion.waiting(statements, ballot, ready);
      }
      try (ClearKey key =
          copies
              .combine(copy, VerifiedStatement.signers(statements), part.get(), motion.ring())
              .orElseThrow(() -> unopened(copy))) {
        return use(motion, ballot, statements, key);
      }
    } finally {
      Copies.wipe(part.get());
    }
  }

  private EvidenceException unopened(Copy copy) {
    copies.forget(copy);
    return new EvidenceException(
        "delegation:stored",
        "the pieces do not open the key of %s at %s, whose file was replaced or is damaged: the delegates must sign again, or %s must delegate again"
            .formatted(copy.principal(), node, copy.principal()));
  }

  /** Stores a copy under a new key-encrypting key. Statements on open requests keep counting. */
  private void wrap(Copy copy, ClearKey key, List<String> people, Ring ring) {
    Map<String, Long> waiting = copy.need() > 1 ? folder.signers(copy) : Map.of();
    copies.wrap(copy, key, people, waiting, ring, folder::write);
  }

  private static boolean isLastUse(Copy copy, Statement said) {
    return copy.last().signers().contains(said.agent())
        && said.act().equals(Statement.APPROVE)
        && copy.lastRequest().equals(said.request());
  }

  private Outcome use(
      VerifiedStatement motion, DelegateStatements ballot, List<String> statements, ClearKey key) {
    Outcome outcome = motion.sign(key, statements, ballot);
    Copy copy = motion.copy();
    host.audit(
        LogEntry.of(
            "delegation-used",
            ballot.request(),
            copy.logFields(
                Map.of(
                    "delegates",
                    outcome.signers(),
                    "act",
                    motion.said().act(),
                    "signed",
                    outcome.signed().size()))));
    if (motion.approves() && !outcome.signed().isEmpty()) {
      folder.write(copy, ballot.asApproved());
      Copy counted = copy.counting(ballot.request());
      if (!counted.equals(copy)) {
        host.audit(DelegationHistory.counted(copy.terms().orElseThrow(), ballot.request()));
      }
      copy = counted;
    }
    if (copy.isUsedUp() && motion.approves() && copy.lastRequest().equals(ballot.request())) {
      endings.end(copy, CopyEndings.usedUp(copy), outcome);
    } else {
      wrap(copy, key, copy.people(motion.ring()), motion.ring());
    }
    return outcome;
  }

  private Outcome withKey(
      Copy copy, String person, SealedBox answer, Ring ring, Function<ClearKey, Outcome> use) {
    Optional<ClearKey> opened = copies.open(copy, person, answer, ring);
    if (opened.isEmpty()) {
      return Outcome.wanting(copies.ask(copy, person));
    }
    try (ClearKey key = opened.get()) {
      return use.apply(key);
    }
  }

  /** Ignores the revocation's end date, which a caller with only the id cannot know. */
  private synchronized Outcome revoke(DelegationCalls.Revoke call) {
    Ring ring = current.snapshot();
    Revocation revocation = Revocation.verified(call.revocation(), ring);
    Copy copy = copy(revocation.principal(), revocation.certificate(), ring);
    require(
        copy.principal().equals(revocation.principal()),
        "delegation:statement",
        "only " + copy.principal() + " can revoke this delegation");
    if (!copy.hasEnded() || !copy.last().equals(Outcome.NOTHING)) {
      endings.end(copy, "is revoked", Outcome.NOTHING);
    }
    return Outcome.done(List.of(), List.of(copy.certificate()), List.of());
  }

  /** Until a record has the role, its command is repeated and must get the same key. */
  private synchronized DelegationCalls.RoleKey role(DelegationCalls.NewRole call) {
    Ring ring = current.snapshot();
    Optional<Copy> known = folder.copy(DelegationCalls.copyId(call.name(), ""));
    require(
        ring.agent(call.name()).isEmpty(),
        "delegation:role",
        "the name " + call.name() + " is taken: choose another");
    if (call.invitation().isEmpty()) {
      return new DelegationCalls.RoleKey(
          known
              .filter(copy -> copy.key().boxes().keySet().equals(Set.copyOf(call.holders())))
              .map(Copy::enrolment)
              .orElse(""));
    }
    require(
        !call.holders().isEmpty() && call.holders().size() <= MAX_HOLDERS,
        "delegation:role",
        "name 1 to " + MAX_HOLDERS + " holders");
    call.holders().forEach(name -> DelegationCertificate.Delegate.of(ring, name));
    try (ClearKey key = host.generate(call.name(), call.invitation())) {
      Enrolment enrolment =
          new Enrolment(
              Enrolment.VERSION,
              key.name(),
              Octets.of(key.publicKey().getEncoded()).hex(),
              Octets.of(key.agreement().orElseThrow().publicKey().getEncoded()).hex(),
              List.of(),
              clock.instant().getEpochSecond());
      Copy copy = Copy.of(key, "", enrolment.held(node, call.service()).sign(key::sign));
      host.audit(LogEntry.of("role-created", copy.logFields(Map.of("holders", call.holders()))));
      wrap(copy, key, call.holders(), ring);
      return new DelegationCalls.RoleKey(copy.enrolment());
    }
  }

  /** Needs no signature: only a holder can supply the key, and it goes only to the record's. */
  private synchronized Outcome share(DelegationCalls.Share call) {
    Ring ring = current.snapshot();
    Copy copy = copy(call.role(), "", ring);
    requireInForce(copy);
    requireUsable(copy, ring);
    List<String> holders = copy.people(ring);
    require(
        !holders.isEmpty(),
        "delegation:holder",
        "the role "
            + call.role()
            + " has no holders: name some with 'countersign member add-role'");
    return withKey(
        copy,
        Name.require("holder", call.holder()),
        call.key(),
        ring,
        key -> {
          host.audit(LogEntry.of("role-shared", copy.logFields(Map.of("holders", holders))));
          wrap(copy, key, holders, ring);
          return Outcome.done(holders, List.of(), List.of());
        });
  }

  @Override
  public synchronized void destroyed(String name, String serial) {
    for (Copy copy : folder.copies()) {
      if (copy.serial().equals(serial) && !copy.hasEnded()) {
        endings.end(copy, "ended when the key was destroyed", Outcome.NOTHING);
      }
    }
  }

  /**
   * Destroys the copies that have ended, and forgets what has expired. Call it every few seconds.
   */
  public synchronized void sweep() {
    endings.sweep(current.snapshot());
  }

  private Copy copy(String principal, String certificate, Ring ring) {
    return folder
        .copy(DelegationCalls.copyId(principal, certificate))
        .map(history::completed)
        .map(copy -> endings.endIfDue(copy, ring))
        .orElseThrow(() ->
            new EvidenceException(
                DelegationCalls.UNKNOWN,
                "node %s has no key for this delegation of %s: it has ended, or must be made again"
                    .formatted(node, principal)));
  }

  private static void requireInForce(Copy copy) {
    require(
        !copy.hasEnded(),
        "delegation:ended",
        "the delegation of " + copy.principal() + " " + copy.ended());
  }

  private void requireUsable(Copy copy, Ring ring) {
    require(
        ring.policy().delegations().nodesOf(copy.principal()).contains(node) && !ring.revokes(node),
        "delegation:node",
        "record %d does not let %s hold the key of %s: wait until one that does is in force"
            .formatted(ring.sequence(), node, copy.principal()));
    require(
        host.isUsable(copy.serial()),
        "delegation:node",
        "the key of %s is locked at %s: see 'countersign card unlock'"
            .formatted(copy.principal(), node));
  }

  private static void require(boolean holds, String check, String detail) {
    if (!holds) {
      throw new EvidenceException(check, detail);
    }
  }
}
