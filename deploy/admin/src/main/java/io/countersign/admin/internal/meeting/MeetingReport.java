package io.countersign.admin.internal.meeting;

import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.changes.RecordTitles;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes what the holders read when a meeting opens and when it ends.
 *
 * @param history the ring after each of its configuration records, from record 0 on
 * @param present the laptops that take part now
 * @param left the laptops that took part, and have gone
 * @param visits each laptop's last meeting, by the laptop's name
 */
record MeetingReport(
    List<Ring> history,
    List<Laptop> present,
    List<Laptop> left,
    Map<String, Attendance.Visit> visits) {
  private static final String NEEDS_STEP = "NEEDS A STEP: ";

  /** The start of the closing line about minutes that could not be completed. */
  static final String UNFINISHED_MINUTES = NEEDS_STEP + "the minutes are unfinished";

  /** Returns true for a closing line that says that the meeting has left the ring impaired. */
  static boolean needsStep(String line) {
    return line.startsWith(NEEDS_STEP);
  }

  /** Verifies the records, and returns the ring after each. */
  static List<Ring> replay(List<String> records, Octets genesis) {
    List<Ring> history = new ArrayList<>();
    Ring ring = Ring.pinned(records.get(0), genesis);
    history.add(ring.snapshot());
    for (String record : records.subList(1, records.size())) {
      ring.take(ring.next(record));
      history.add(ring.snapshot());
    }
    return history;
  }

  private Ring ring() {
    return history.get(history.size() - 1);
  }

  /**
   * Returns the lines for the start.
   *
   * @param known the number of the newest record that this laptop had before the meeting
   */
  List<String> opening(long known, List<Expiry> expiries, Instant now) {
    List<String> lines = new ArrayList<>();
    if (known < ring().sequence()) {
      lines.add("This laptop has caught up with:");
      lines.addAll(changesAfter(known));
    }
    lines.addAll(Expiry.warnings(expiries, now));
    lines.addAll(warnings());
    lines.add("The meeting is open. " + attendance());
    return lines;
  }

  /**
   * Returns the lines for the end, which say who has missed what, and when to meet again.
   *
   * @param withoutVote the present laptops whose coordinators have no vote
   */
  List<String> closing(List<Laptop> withoutVote, List<Expiry> expiries, Instant now) {
    List<String> lines = new ArrayList<>();
    for (Laptop laptop : left) {
      List<String> changes = changesAfter(lastRecordOf(laptop));
      lines.add(
          laptop.name() + " left before the end" + (changes.isEmpty() ? "" : ", and has missed:"));
      lines.addAll(changes);
    }
    for (Laptop laptop : absent()) {
      Optional<Attendance.Visit> visit = Optional.ofNullable(visits.get(laptop.name()));
      List<String> changes = changesAfter(lastRecordOf(laptop));
      lines.add(
          "%s %s, and has missed this meeting's signatures%s"
              .formatted(
                  laptop.name(),
                  visit.map(last -> "last met on " + last.date()).orElse("has been to no meeting"),
                  changes.isEmpty() ? ", but no change of the ring" : " and:"));
      lines.addAll(changes);
    }
    lines.addAll(warnings());
    for (Laptop laptop : withoutVote) {
      lines.add(
          NEEDS_STEP
              + "the coordinator of %s has no vote, so it does not count towards a majority. Before anybody leaves, start the meeting again, and follow 'countersign status'"
                  .formatted(laptop.name()));
    }
    Expiry.deadline(expiries, now).ifPresent(lines::add);
    lines.add("The meeting has ended, at record %d. %s".formatted(ring().sequence(), attendance()));
    return lines;
  }

  private String attendance() {
    return "Present: %s. %s"
        .formatted(
            names(Stream.concat(present.stream(), left.stream()).toList()),
            absent().isEmpty() ? "Nobody is absent." : "Absent: " + names(absent()) + ".");
  }

  private static String names(List<Laptop> laptops) {
    return Names.listed(laptops.stream().map(Laptop::name).sorted().toList());
  }

  private List<Laptop> absent() {
    return Laptop.in(ring()).stream()
        .filter(laptop -> !present.contains(laptop) && !left.contains(laptop))
        .toList();
  }

  /** Returns the newest record that a laptop is known to have, or else the one that added it. */
  private long lastRecordOf(Laptop laptop) {
    Attendance.Visit visit = visits.get(laptop.name());
    return Math.min(
        ring().sequence(), Math.max(joinedAt(laptop), visit == null ? 0 : visit.record()));
  }

  private long joinedAt(Laptop laptop) {
    return history.stream().takeWhile(ring -> ring.party(laptop.name()).isEmpty()).count();
  }

  private List<String> changesAfter(long known) {
    List<String> lines = new ArrayList<>();
    for (int number = (int) known + 1; number < history.size(); number++) {
      Ring after = history.get(number);
      String title =
          RecordTitles.title(history.get(number - 1), after.configuration(), after.formatVersion());
      lines.add("  record " + number + ": " + title);
    }
    return lines;
  }

  /** Returns the warnings about revoked and absent laptops, and about unfinished resharings. */
  List<String> warnings() {
    List<String> lines = new ArrayList<>();
    for (Laptop laptop : Laptop.in(ring())) {
      if (ring().policy().custody().leaving().contains(laptop.name())) {
        continue; // The warning about the unfinished order covers it.
      }
      if (laptop.isExcludedFrom(ring())) {
        lines.add(
            "warning: %1$s is revoked, but its shares stay usable. In a full meeting, run: countersign device replace %1$s --with NEW.join"
                .formatted(laptop.name()));
      } else if (!present.contains(laptop)) {
        lockWarning(laptop).ifPresent(lines::add);
      }
    }
    for (String key : Names.activeKeys(ring())) {
      if (ring().policy().custody().reshare(key).isPresent()) {
        lines.add(
            "warning: the new shares of key %s are ordered, but not made. That takes a full meeting: follow 'countersign status' there"
                .formatted(key));
      }
    }
    return lines;
  }

  /**
   * Warns if an absent laptop's shares are one lost card from being lost. Its locks stay with the
   * cards that opened them at its last meeting. Unless it has signed which those were, only the
   * cards from the time of its joining are certain.
   */
  private Optional<String> lockWarning(Laptop laptop) {
    Optional<Attendance.Visit> proved =
        Optional.ofNullable(visits.get(laptop.name()))
            .filter(visit -> visit.hasProof() && !visit.cards().isEmpty());
    long record = proved.isPresent() ? lastRecordOf(laptop) : joinedAt(laptop);
    Map<String, String> opening = cardKeys(history.get((int) record));
    proved.ifPresent(visit -> opening.keySet().retainAll(visit.cards()));
    long usable = cardKeys(ring()).values().stream().filter(opening::containsValue).count();
    int needed = ring().quorum(ring().swa(), laptop.name());
    if (usable > needed) {
      return Optional.empty();
    }
    if (proved.isEmpty()) {
      return Optional.of(
          "warning: only %d cards are known to open the shares on %s, which need %d. Revoke or replace no further card until it has been to a meeting and unlocked its keys"
              .formatted(usable, laptop.name(), needed));
    }
    return Optional.of(
        usable == needed
            ? "warning: only %d cards still open the shares on %s, which need that many. Revoke or replace no further card until it has been to a meeting and unlocked its keys"
                .formatted(usable, laptop.name())
            : "warning: too few cards are left to open the shares on %1$s. In a full meeting, run: countersign device replace %1$s --with NEW.join"
                .formatted(laptop.name()));
  }

  /** Returns the public keys of the cards that are not revoked, by their holders' names. */
  private static Map<String, String> cardKeys(Ring ring) {
    Map<String, String> keys = new HashMap<>();
    ring.record().agents().stream()
        .filter(card -> !card.revoked())
        .forEach(card -> keys.put(card.name(), card.userKey()));
    return keys;
  }
}
