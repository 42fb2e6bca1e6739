package io.countersign.admin.internal.incidents.lookup;

import io.countersign.admin.internal.file.VerificationException;
import io.countersign.admin.internal.incidents.lookup.Origin.Verdict;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FoundSignature;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.deploy.client.ApiException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Answers "did we sign this?". The public keys say which key made a signature, evidence says under
 * which request, and only the devices' complete logs can say that the ring did not make it.
 */
public record SignatureLookup(SignedRequests requests, DeviceAccount.Source devices) {
  /** The limit on requests for one signature, since each costs a download of its evidence. */
  private static final int MOST_REQUESTS = 20;

  /**
   * Returns an answer for each signature that may be the ring's, the worst first, or else one for
   * the file.
   */
  public List<Origin> run(SuspectFile file) throws IOException, InterruptedException {
    List<Origin> all = new ArrayList<>();
    for (FoundSignature one : file.signatures()) {
      // A key that was imported twice has two names, and either may have signed.
      List<Origin> byKey = new ArrayList<>();
      for (Ring.KeySet key : requests.ring().keys()) {
        Optional<Attribution> made = Attribution.of(one, key.verificationKey());
        if (made.isPresent()) {
          byKey.add(
              withContent(byDigest(key, made.get().withDigestOf(file.document())), file, one, key));
        }
      }
      (byKey.isEmpty()
              ? unattributed(file, one)
              : byKey.stream().min(Comparator.comparing(Origin::verdict)))
          .ifPresent(all::add);
    }
    return all.isEmpty()
        ? List.of(withoutOwnSignature(file))
        : all.stream().sorted(Comparator.comparing(Origin::verdict).reversed()).toList();
  }

  private Origin byDigest(Ring.KeySet key, Attribution made)
      throws IOException, InterruptedException {
    String hash = made.value().sha256().hex();
    Set<String> listed = new HashSet<>();
    List<HistoryEntry> entries =
        requests.find(
            key.name(),
            made.digest().map(Octets::hex).orElse(""),
            entry ->
                made.isOf(entry.digest())
                    && listed.add(entry.id())
                    && (entry.signatureSha256() == null || hash.equals(entry.signatureSha256())),
            MOST_REQUESTS);
    Origin origin = proven(key, entries, made.value());
    if (entries.size() == MOST_REQUESTS) {
      origin =
          origin.with(
              origin.verdict(),
              "only the latest %d requests for these bytes were checked: list all with --text %s"
                  .formatted(MOST_REQUESTS, entries.get(0).digest()));
    }
    return origin.verdict() == Verdict.SIGNED
        ? origin
        : byLogs(
            origin,
            key,
            account(key, made, entries),
            id -> entries.size() == MOST_REQUESTS || listed.contains(id));
  }

  private DeviceAccount account(Ring.KeySet key, Attribution made, List<HistoryEntry> entries)
      throws IOException, InterruptedException {
    Optional<String> digest =
        made.digest()
            .map(Octets::hex)
            .or(() -> entries.stream().map(HistoryEntry::digest).findFirst());
    if (key.name().equals(RingRecord.SWA) || key.record().unwraps()) {
      return DeviceAccount.unavailable(
          "not every use of this key is listed as a signature: see 'countersign ring history' and 'countersign audit signatures'");
    }
    if (digest.isPresent()) {
      return devices.of(key.name(), digest.get());
    }
    // No log can hold a signature in a scheme that devices do not have.
    return made.isPssOfDevices()
        ? DeviceAccount.unavailable(
            "a PSS signature hides its digest, so the devices can be asked only with the signed file")
        : new DeviceAccount(Map.of(), List.of());
  }

  private static Origin byLogs(
      Origin origin, Ring.KeySet key, DeviceAccount logs, Predicate<String> listed) {
    List<String> notes = new ArrayList<>(origin.notes());
    logs.requests().values().forEach(notes::addAll);
    Verdict verdict = origin.verdict();
    if (logs.requests().isEmpty() && logs.gaps().isEmpty()) {
      verdict = Verdict.OUTSIDE;
      notes.add(
          key.record().imported()
              ? "the key was imported, so this is expected of a signature from before the import. Otherwise a copy is in use: replace the key"
              : "replace the key and tell its users: neither a pause nor a refresh stops a copy");
    } else if (logs.requests().isEmpty()) {
      notes.addAll(logs.gaps());
    } else if (verdict == Verdict.UNKNOWN
        ? !logs.requests().keySet().stream().allMatch(listed)
        : logs.requests().keySet().stream().noneMatch(listed)) {
      verdict = Verdict.OMITTED;
      notes.add(
          "the coordinator lost the request, as in a restore, or hides it: examine its machine");
    } else if (verdict == Verdict.UNKNOWN) {
      notes.add(
          "the ring signed the same bytes, but this signature is not among those found: it may be from an abandoned attempt, or from a copy of the key");
    }
    logs.trusts().forEach(one -> notes.add(one.line()));
    return new Origin(verdict, key.name(), origin.requests(), notes);
  }

  /** Checks the entries' evidence, and drops those whose evidence has another signature. */
  private Origin proven(Ring.KeySet key, List<HistoryEntry> entries, Octets value)
      throws InterruptedException {
    List<Origin.Request> found = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    for (HistoryEntry entry : entries) {
      try {
        SignedRequests.Proof proof = requests.prove(entry.id());
        if (!proof.report().findings().hasSignature()) {
          found.add(new Origin.Request(entry, Optional.empty()));
          notes.add(
              "request %s was approved for these bytes, and its signature was sealed to its requester, so it cannot be compared"
                  .formatted(entry.id()));
        } else if (proof.signature().equals(value)
            && proof.report().findings().request().key().equals(key.name())) {
          found.add(new Origin.Request(entry, Optional.of(proof.report())));
        }
      } catch (ApiException | VerificationException e) {
        found.add(new Origin.Request(entry, Optional.empty()));
        notes.add(
            "the evidence of %s is %s: %s"
                .formatted(
                    entry.id(),
                    e instanceof ApiException ? "not available" : "NOT VALID",
                    e.getMessage()));
      }
    }
    Verdict otherwise = found.isEmpty() ? Verdict.UNKNOWN : Verdict.UNPROVEN;
    return new Origin(
        found.stream().anyMatch(one -> one.evidence().isPresent()) ? Verdict.SIGNED : otherwise,
        key.name(),
        found,
        notes);
  }

  /**
   * Searches by the signature's own hash: without its message, Ed25519 reveals no key or digest.
   */
  private Optional<Origin> unattributed(SuspectFile file, FoundSignature one)
      throws IOException, InterruptedException {
    String hash = one.value().sha256().hex();
    List<Ring.KeySet> possible =
        requests.ring().keys().stream()
            .filter(key -> Attribution.isPossible(one, key.verificationKey()))
            .toList();
    for (Ring.KeySet key : possible) {
      Origin origin =
          proven(
              key,
              requests.find(key.name(), hash, entry -> hash.equals(entry.signatureSha256()), 1),
              one.value());
      if (!origin.requests().isEmpty()) {
        return Optional.of(withContent(origin, file, one, key));
      }
    }
    if (possible.isEmpty() || one.message().isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        new Origin(
            Verdict.UNKNOWN,
            "",
            List.of(),
            List.of(
                file.lacksDocument()
                    ? "this signature reveals its key only with the signed file: add --document FILE"
                    : "'sign' makes no signature of this kind: check it with 'countersign verify --public-key'")));
  }

  /**
   * Asks the format's verifier before the answer is no, since it may accept what 'sign' never
   * writes.
   */
  private Origin withoutOwnSignature(SuspectFile file) throws IOException {
    for (Ring.KeySet key : requests.ring().keys()) {
      if (file.verifiesUnder(key.verificationKey())) {
        return new Origin(
            Verdict.UNKNOWN,
            key.name(),
            List.of(),
            List.of("'sign' makes no signature of this kind, so its digest cannot be read"));
      }
    }
    return new Origin(Verdict.FOREIGN, "", List.of(), List.of());
  }

  private static Origin withContent(
      Origin origin, SuspectFile file, FoundSignature one, Ring.KeySet key) throws IOException {
    if (file.lacksDocument()) {
      return origin.with(
          origin.verdict(),
          "this is about the signature alone: add --document FILE to check a file against it");
    }
    return file.objection(one, key.verificationKey())
        .map(why -> {
          Verdict content =
              DetachedSignatures.isUnsupported(why) ? Verdict.UNKNOWN : Verdict.CHANGED;
          return origin.with(
              Collections.max(List.of(origin.verdict(), content)),
              String.valueOf(why.getMessage()));
        })
        .orElse(origin);
  }
}
