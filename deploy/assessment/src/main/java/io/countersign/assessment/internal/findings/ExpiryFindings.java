package io.countersign.assessment.internal.findings;

import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Finding.State;
import io.countersign.assessment.internal.FindingCause;
import io.countersign.assessment.internal.SignsOfLife;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.Wording;
import io.countersign.assessment.internal.facts.Shares;
import io.countersign.coordinator.TokenView;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.ConsoleExpiry;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the cards, TLS certificates and access tokens that have expired or soon will. */
public final class ExpiryFindings {
  /** Time before an expiry at which the findings start. */
  public static final Duration AHEAD = Duration.ofDays(60);

  public static final Step RENEW = Step.run("ring", "renew", "--all");

  private static final Duration TOKENS_AHEAD = Duration.ofDays(14);

  /** Automatic issuers renew about 30 days before the end. */
  private static final Duration CONSOLES_AHEAD = Duration.ofDays(21);

  /** The end of the year 9999. A record may hold a number that is too large for a date. */
  private static final long LATEST_SECOND = 253_402_300_799L;

  private ExpiryFindings() {}

  /** Judges by the record alone. Revoked names are left out. */
  public static List<Finding> of(Ring ring, Instant now) {
    return of(ring, now, Optional.empty());
  }

  public static List<Finding> of(Ring ring, Instant now, Optional<Shares> shares) {
    Map<String, Instant> cards = cardEnds(ring);
    Map<String, Instant> certificates = certificateEnds(ring);
    cards.values().removeIf(end -> !end.isBefore(now.plus(AHEAD)));
    certificates.values().removeIf(end -> !end.isBefore(now.plus(AHEAD)));
    List<String> parts = new ArrayList<>(clauses("card", cards, now));
    parts.addAll(clauses("TLS certificate", certificates, now));
    if (parts.isEmpty()) {
      return List.of();
    }
    boolean stops = shares.filter(known -> known.stopsAny(withExpiredCards(known))).isPresent();
    String effect = shares.map(known -> known.effect(withExpiredCards(known))).orElse("");
    return List.of(
        Finding.of(
            FindingCause.EXPIRY,
            "expiry",
            stops ? State.NEEDS_STEP : State.ADVICE,
            String.join("; ", parts) + effect,
            RENEW));
  }

  /** Returns a new map with the end of each card that is not revoked, by its holder's name. */
  public static Map<String, Instant> cardEnds(Ring ring) {
    Map<String, Instant> ends = new TreeMap<>();
    ring.record()
        .cards()
        .forEach((name, end) -> {
          if (!ring.revokes(ring.agent(name).orElseThrow())) {
            ends.put(name, Instant.ofEpochSecond(Math.clamp(end, 0, LATEST_SECOND)));
          }
        });
    return ends;
  }

  /** Returns a new map with the end of each unrevoked party's TLS certificate, by its name. */
  public static Map<String, Instant> certificateEnds(Ring ring) {
    Map<String, Instant> ends = new TreeMap<>();
    ring.parties().stream()
        .filter(party -> !party.revoked())
        .forEach(party -> ends.put(party.name(), party.tls().getNotAfter().toInstant()));
    return ends;
  }

  /** Returns the keys of which a device lacks its quorum and has an expired card. */
  private static List<Ring.KeySet> withExpiredCards(Shares shares) {
    return shares.living().stream()
        .filter(key ->
            shares.holders(key).stream()
                .filter(device -> shares.spareApprovers(key, device) < 0)
                .flatMap(device -> shares.approvers(key, device).stream())
                .anyMatch(agent -> agent.state().equals("expired")))
        .toList();
  }

  private static List<String> clauses(String kind, Map<String, Instant> ends, Instant now) {
    Map<String, Instant> expired = new TreeMap<>(ends);
    expired.values().removeIf(end -> !end.isBefore(now));
    Map<String, Instant> expiring = new TreeMap<>(ends);
    expiring.keySet().removeAll(expired.keySet());
    List<String> clauses = new ArrayList<>();
    if (!expired.isEmpty()) {
      clauses.add(clause(kind, expired, "expired"));
    }
    if (!expiring.isEmpty()) {
      clauses.add(clause(kind, expiring, "will expire"));
    }
    return clauses;
  }

  private static String clause(String kind, Map<String, Instant> ends, String verb) {
    LocalDate first = LocalDate.ofInstant(Collections.min(ends.values()), ZoneOffset.UTC);
    LocalDate last = LocalDate.ofInstant(Collections.max(ends.values()), ZoneOffset.UTC);
    return "the %s of %s %s %s"
        .formatted(
            ends.size() == 1 ? kind : kind + "s",
            Wording.list(ends.keySet()),
            verb,
            first.equals(last) ? "on " + first : "between " + first + " and " + last);
  }

  public static List<Finding> ofConsoles(Ring ring, SignsOfLife signs, Instant now) {
    List<Finding> found = new ArrayList<>();
    for (Ring.Party node : ring.inForce(Role.AGENTS)) {
      signs
          .of(node.name() + ConsoleExpiry.NAME)
          .flatMap(sign -> ConsoleExpiry.read(sign.detail()))
          .filter(end -> end.isBefore(now.plus(CONSOLES_AHEAD)))
          .ifPresent(end -> found.add(ofConsole(node.name(), end, now)));
    }
    return found;
  }

  private static Finding ofConsole(String node, Instant end, Instant now) {
    boolean hasExpired = end.isBefore(now);
    return Finding.of(
        hasExpired ? FindingCause.CONSOLE_TLS_EXPIRED : FindingCause.CONSOLE_TLS_EXPIRING,
        "console of " + node,
        hasExpired ? State.NEEDS_STEP : State.ADVICE,
        "its TLS certificate %s at %s".formatted(hasExpired ? "expired" : "expires", end),
        Step.byHand(
                "renew the certificate that the block console of node.conf names; the node reads it again by itself")
            .at(node));
  }

  public static List<Finding> ofTokens(List<TokenView> tokens, Instant now) {
    return tokens.stream()
        .filter(token -> token.until() < now.plus(TOKENS_AHEAD).getEpochSecond())
        .map(token ->
            Finding.of(
                FindingCause.TOKEN_EXPIRY,
                "token " + token.name(),
                State.ADVICE,
                "expires at " + Instant.ofEpochSecond(token.until()),
                Step.run("member", "token", "create", "NAME"),
                Step.byHand("give the new token to its user")))
        .toList();
  }
}
