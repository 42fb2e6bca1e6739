package io.countersign.admin.internal.meeting;

import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.form.MayLack;
import io.countersign.protocol.evidence.internal.form.ReadsUpTo;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Keeps each laptop's last meeting in a file. Laptops pass these notes on in their greetings, and
 * any two meetings share a laptop, so each meeting knows of all earlier ones. Each laptop signs its
 * own note, so that no other can hide that its shares are about to be lost. Thread-safe.
 */
final class Attendance {
  private static final int VERSION = 2;
  private static final String TYPE = "countersign-visit+jws";
  private static final int MAX_PROOF_CHARS = 4096;
  private static final String CHECK = "attendance";
  private static final Comparator<Visit> BY_TIME =
      Comparator.comparing(Visit::hasProof)
          .thenComparingLong(Visit::record)
          .thenComparingLong(Visit::time);

  private final Path file;
  private final Map<String, Visit> visits = new TreeMap<>();
  private Map<String, Visit> saved = Map.of();

  /**
   * A laptop's last meeting.
   *
   * @param time when the laptop noted this, in milliseconds since 1970
   * @param record the number of the newest configuration record that the laptop's device had
   * @param cards the holders whose cards opened all its locked shares then; empty if unknown
   * @param proof the laptop's signature on the rest, as a JWS; empty in notes of release 0.8.0
   */
  @MayLack("proof")
  record Visit(long time, long record, List<String> cards, String proof) {
    Visit {
      proof = Objects.requireNonNullElse(proof, "");
    }

    /** Returns this visit with the signature of the laptop's requester. */
    Visit signedBy(IdentitySigner requester, Ring ring, Laptop laptop) {
      Jws signed =
          Jws.sign(
              "ES256",
              TYPE,
              requester.publicKey().serial(),
              payload(ring, laptop),
              requester::sign);
      return new Visit(time, record, cards, signed.text());
    }

    boolean hasProof() {
      return !proof.isEmpty();
    }

    private boolean isSignedBy(Ring ring, Laptop laptop) {
      Optional<Ring.Party> requester = ring.party(laptop.requester());
      if (requester.isEmpty()) {
        return false;
      }
      try {
        Jws signed = Jws.parse(proof, TYPE, MAX_PROOF_CHARS);
        signed.verify("ES256", requester.get().serial(), requester.get()::verify, CHECK);
        return signed.payload().equals(Octets.of(payload(ring, laptop)));
      } catch (EvidenceException forged) {
        return false;
      }
    }

    private byte[] payload(Ring ring, Laptop laptop) {
      return Json.write(new Payload(1, ring.genesis().hex(), laptop.name(), time, record, cards));
    }

    LocalDate date() {
      return LocalDate.ofInstant(Instant.ofEpochMilli(time), ZoneId.systemDefault());
    }
  }

  private record Payload(
      int v, String ring, String laptop, long time, long record, List<String> cards) {}

  @ReadsUpTo(VERSION)
  private record Stored(int v, Map<String, Visit> laptops) {}

  /** Reads the file. A missing or damaged one counts as empty, because the others refill it. */
  Attendance(Path file) throws IOException {
    this.file = file;
    try {
      visits.putAll(Json.read(CHECK, Files.readAllBytes(file), Stored.class).laptops());
    } catch (NoSuchFileException | EvidenceException missingOrDamaged) {
      visits.clear();
    }
  }

  /** Notes the visits that another laptop passes on, except those whose signature is wrong. */
  synchronized void hear(Ring ring, Map<String, Visit> claimed) {
    for (Laptop laptop : Laptop.in(ring)) {
      Visit visit = claimed.get(laptop.name());
      Visit known = visits.get(laptop.name());
      if (visit != null
          && (known == null || BY_TIME.compare(visit, known) > 0)
          && (!visit.hasProof() || visit.isSignedBy(ring, laptop))) {
        note(laptop.name(), visit);
      }
    }
  }

  /** Returns true if a laptop has signed that it was at a meeting after this time. */
  synchronized boolean hasMetSince(String laptop, Instant time) {
    Visit visit = visits.get(laptop);
    return visit != null && visit.hasProof() && visit.time() > time.toEpochMilli();
  }

  /** Notes a laptop's visit, unless a later one is known. A signed one outranks any other. */
  synchronized void note(String laptop, Visit visit) {
    visits.merge(laptop, visit, BinaryOperator.maxBy(BY_TIME));
  }

  synchronized Map<String, Visit> all() {
    return new TreeMap<>(visits);
  }

  /** Writes the file, if anything has changed. */
  synchronized void save() throws IOException {
    if (!visits.equals(saved)) {
      DurableFiles.replace(file, Json.write(new Stored(VERSION, visits)));
      saved = all();
    }
  }
}
