package io.countersign.admin.internal.minutes;

import io.countersign.admin.internal.incidents.devicelog.Coverage;
import io.countersign.admin.internal.incidents.devicelog.DeviceLogs;
import io.countersign.admin.internal.minutes.Minutes.Entry;
import io.countersign.admin.internal.minutes.Minutes.Proof;
import io.countersign.protocol.ceremony.Laptop;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Works out what the evidence and the logs in a folder of {@link Minutes} prove. {@link
 * EvidenceProofs} proves each signature. The logs prove that none is left out: a signature takes t
 * of a key's n devices, so one of any n - t + 1 whole logs has it. {@link MinutesVerifier} checks
 * the folder's files first.
 */
final class MinutesCheck {
  private static final long SKEW = SignedRequest.CLOCK_SKEW_SECONDS;
  private static final int MOST_FAULTS = 20;

  private final MinutesFolder folder;
  private final MinutesIndex index;
  private final RingHistory rings;
  private final EvidenceProofs evidence;
  private final List<String> lacks = new ArrayList<>();
  private final List<String> faults = new ArrayList<>();
  private boolean isRingTrusted = true;

  MinutesCheck(MinutesFolder folder, MinutesIndex index, RingHistory rings) {
    this.folder = folder;
    this.index = index;
    this.rings = rings;
    this.evidence = new EvidenceProofs(index.keys(), rings, this::fault);
  }

  /** Makes {@link #run} take no proof from the logs, because their ring may be invented. */
  void distrustRing() {
    isRingTrusted = false;
  }

  /**
   * Verifies all evidence, compares it with the logs, and returns what is proven and what is not.
   */
  Minutes run() throws IOException, InterruptedException {
    Ring ring = rings.latest();
    if (!index.keys().stream().allMatch(key -> ring.key(key).isPresent())) {
      throw new EvidenceException(MinutesIndex.CHECK, "the index names a key that the ring lacks");
    }
    evidence.read(folder);
    List<Entry> entries = new ArrayList<>();
    Set<String> logged = new HashSet<>();
    DeviceLogs logs = new KeptLogs(folder.logs(), ring, rings.records(), index.nonce()).kept();
    Coverage coverage = readLogs(logs, entries, logged);
    for (Entry one : evidence.entries()) {
      boolean isLogged = logged.contains(one.request().id());
      if (isLogged || (index.since() <= one.time() && one.time() <= index.until())) {
        entries.add(one);
      }
      if (!isLogged && index.since() + SKEW < one.time() && one.time() < coverage.until() - SKEW) {
        fault(
            "request %s was signed, but whole logs lack it, so a device is dishonest"
                .formatted(one.request().id()));
      }
    }
    entries.sort(Comparator.comparingLong(Entry::time).thenComparing(one -> one.request().under()));
    noteGapsOf(coverage, endToReach(entries, logged, logs));
    boolean complete = lacks.isEmpty() && faults.isEmpty();
    noteMissingEvidence(entries);
    MinutesIndex.Attendance meeting = index.meeting();
    if (meeting != null && new Laptop(meeting.laptop()).isExcludedFrom(ring)) {
      lacks.add(
          "the ring has revoked %s, which signed these minutes: take those of another laptop"
              .formatted(meeting.laptop()));
    }
    Map<String, String> publish = new TreeMap<>(index.files());
    publish.keySet().removeIf(path -> !path.startsWith(MinutesFolder.PUBLISH + "/"));
    return new Minutes(
        ring.name(),
        ring.genesis().hex(),
        "",
        index.keys(),
        index.requester(),
        index.since(),
        hasEnd() ? index.until() : null,
        meeting,
        publish,
        entries,
        complete,
        !isRingTrusted || coverage.until() < index.since() ? 0 : coverage.until(),
        isRingTrusted ? coverage.trusts() : List.of(),
        coverage.logs(),
        lacks,
        faults);
  }

  /** Returns true if {@link #run} has verified a signature against nothing but this public key. */
  boolean hasSignatureOf(String key) {
    return evidence.hasSignatureOf(key);
  }

  private boolean hasEnd() {
    return index.until() < SigningRequest.LAST_SECOND;
  }

  /** Notes the id of each logged request, and adds an entry for each that has no evidence. */
  private Coverage readLogs(DeviceLogs logs, List<Entry> entries, Set<String> logged)
      throws IOException, InterruptedException {
    try {
      return logs.cover(
          index.scope(),
          (one, couldSign) -> {
            logged.add(one.request().id());
            if (!evidence.proves(one.request().id())) {
              entries.add(
                  new Entry(
                      one.request(),
                      one.time(),
                      couldSign ? Proof.LOGGED : Proof.UNFINISHED,
                      "",
                      one.approvers(),
                      one.devices()));
            }
          });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private void fault(String text) {
    if (faults.size() <= MOST_FAULTS) {
      faults.add(faults.size() < MOST_FAULTS ? SafeText.line(text, 1000) : "there are more faults");
    }
  }

  /**
   * Returns the time that the logs must reach: the period's end, or else its last signature.
   *
   * <p>A device seals its log before the coordinator dates the signature, and by another clock, so
   * the logs may end a little earlier. That does not excuse a meeting's logs that lack the
   * signature, since they are read last. An auditor's excerpts need only reach the period's start:
   * the ring signs on after they are read, and an idle device's last seal is minutes old.
   */
  private long endToReach(List<Entry> entries, Set<String> logged, DeviceLogs logs) {
    if (hasEnd()) {
      return index.until();
    }
    boolean isMeeting = index.meeting() != null;
    if (!isMeeting && logs.stored().isEmpty()) {
      return index.since();
    }
    return entries.stream()
        .filter(one -> one.proof() != Proof.UNFINISHED)
        .mapToLong(one ->
            isMeeting && !logged.contains(one.request().id()) ? one.time() + 1 : one.time() - SKEW)
        .reduce(index.since(), Math::max);
  }

  /** Notes each reason why the period may have further signatures. */
  private void noteGapsOf(Coverage coverage, long end) {
    lacks.addAll(coverage.reasons());
    if (lacks.isEmpty() && coverage.until() < end) {
      lacks.add(
          "too few logs reach beyond %s: %s"
              .formatted(
                  Instant.ofEpochSecond(coverage.until()),
                  index.meeting() == null
                      ? "collect the minutes again later, or end the period there with --until"
                      : "take another laptop's minutes, or collect them with 'countersign audit minutes --output'"));
    }
    if (!isRingTrusted) {
      lacks.add(
          "a public key cannot show that nothing else was signed: give --ring the ring's fingerprint");
    }
    if (!index.requester().isEmpty() && hasOtherRequesters(rings.latest())) {
      lacks.add(
          "only the requests of %s are covered: collect the minutes with an approver's --card, or --from the nodes' directories"
              .formatted(index.requester()));
    }
  }

  /**
   * Returns true if anybody but the index's requester can make requests. People count too, because
   * they propose changes of the ring under their own names.
   */
  private boolean hasOtherRequesters(Ring ring) {
    return ring.parties().stream()
            .anyMatch(party ->
                party.role().submitsRequests()
                    && party.role() != Role.COORDINATOR
                    && !party.name().equals(index.requester()))
        || ring.record().agents().stream()
            .anyMatch(agent -> ring.policy().person(agent.name()).isPresent());
  }

  /**
   * Notes how many possible signatures lack full evidence. A secret one needs only that of its
   * approvals, and a JWS none, because a coordinator gives that only to its requester.
   */
  private void noteMissingEvidence(List<Entry> entries) {
    long count =
        entries.stream()
            .filter(one ->
                switch (one.proof()) {
                  case SIGNED, UNFINISHED -> false;
                  case APPROVED -> !evidence.isSecret(one.request().id());
                  case LOGGED -> RequestKind.of(one.request().purpose()) != RequestKind.JWS;
                })
            .count();
    if (count > 0) {
      lacks.add(
          "the evidence of %s is missing, as after a restore or when archives were moved: collect the minutes again, with --from the journals or archives of that time"
              .formatted(Plural.count(count, "possible signature")));
    }
  }
}
