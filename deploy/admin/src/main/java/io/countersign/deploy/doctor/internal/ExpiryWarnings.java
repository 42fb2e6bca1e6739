package io.countersign.deploy.doctor.internal;

import io.countersign.protocol.evidence.Ring;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Warnings about the cards and TLS certificates of a ring that have expired or soon will. */
public final class ExpiryWarnings {
  /** Time before an expiry at which the warnings start. */
  public static final Duration AHEAD = Duration.ofDays(60);

  /** The advice in every warning. */
  public static final String NEXT_STEP = "run 'countersign ring renew --all'";

  private static final int NAMES_SHOWN = 3;

  private ExpiryWarnings() {}

  /** Returns one sentence for each kind of finding, or nothing. Revoked names are left out. */
  public static List<String> of(Ring ring, Instant now) {
    Map<String, Instant> cards = new TreeMap<>();
    ring.record()
        .cards()
        .forEach(
            (name, end) -> {
              if (!ring.revokes(ring.agent(name).orElseThrow())
                  && end < now.plus(AHEAD).getEpochSecond()) {
                cards.put(name, Instant.ofEpochSecond(Math.max(0, end)));
              }
            });
    Map<String, Instant> certificates = new TreeMap<>();
    for (Ring.Party party : ring.parties()) {
      Instant end = party.tls().getNotAfter().toInstant();
      if (!party.revoked() && end.isBefore(now.plus(AHEAD))) {
        certificates.put(party.name(), end);
      }
    }
    List<String> warnings = new ArrayList<>(sentences("card", cards, now));
    warnings.addAll(sentences("TLS certificate", certificates, now));
    return warnings;
  }

  private static List<String> sentences(String kind, Map<String, Instant> ends, Instant now) {
    Map<String, Instant> expired = new TreeMap<>(ends);
    expired.values().removeIf(end -> !end.isBefore(now));
    Map<String, Instant> expiring = new TreeMap<>(ends);
    expiring.keySet().removeAll(expired.keySet());
    List<String> sentences = new ArrayList<>();
    if (!expired.isEmpty()) {
      sentences.add(sentence(kind, expired, "expired"));
    }
    if (!expiring.isEmpty()) {
      sentences.add(sentence(kind, expiring, "will expire"));
    }
    return sentences;
  }

  private static String sentence(String kind, Map<String, Instant> ends, String verb) {
    String names = String.join(", ", ends.keySet().stream().limit(NAMES_SHOWN).toList());
    LocalDate first = LocalDate.ofInstant(Collections.min(ends.values()), ZoneOffset.UTC);
    LocalDate last = LocalDate.ofInstant(Collections.max(ends.values()), ZoneOffset.UTC);
    return "the %s of %s %s %s: %s"
        .formatted(
            ends.size() == 1 ? kind : kind + "s",
            ends.size() > NAMES_SHOWN
                ? names + " and " + (ends.size() - NAMES_SHOWN) + " more"
                : names,
            verb,
            first.equals(last) ? "on " + first : "between " + first + " and " + last,
            NEXT_STEP);
  }
}
