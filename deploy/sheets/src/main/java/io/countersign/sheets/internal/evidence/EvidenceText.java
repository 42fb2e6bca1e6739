package io.countersign.sheets.internal.evidence;

import io.countersign.coordinator.internal.survival.AcceptedLoss;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.internal.form.Remarks;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.unwrap.UnwrapDocument;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.offline.Findings;
import io.countersign.protocol.wire.Refusal;
import io.countersign.sheets.internal.KeyNames;
import io.countersign.sheets.internal.SeenText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The text form of verified evidence. */
public final class EvidenceText {
  private EvidenceText() {}

  /** Describes who requested, who approved, which devices signed, and when. */
  public static List<String> lines(EvidenceReport report) {
    Findings found = report.findings();
    List<String> lines = new ArrayList<>();
    if (!found.request().loseKeys().isEmpty()) {
      lines.add(
          "its request accepted losing %s for good"
              .formatted(KeyNames.of(AcceptedLoss.of(found.request()))));
    }
    lines.add(
        "asked for by %s, as '%s': request %s"
            .formatted(
                found.request().requester(),
                NamedFile.plain(found.request().name()),
                found.requestId()));
    NamedFile.of(found.request())
        .filter(file -> !file.format().isEmpty())
        .ifPresent(file -> lines.add("the requester names the file " + file.text()));
    if (!report.job().isEmpty()) {
      lines.add("CI job: " + JobFacts.line(report.job()));
    }
    String requester = found.request().requester();
    note(requester, found.request().note()).ifPresent(lines::add);
    report.cover().map(EvidenceText::line).ifPresent(lines::add);
    report
        .cover()
        .flatMap(cover -> note(requester + " on the " + cover.kind(), cover.note()))
        .ifPresent(lines::add);
    String verb = UnwrapDocument.isRequested(found.request()) ? "unwrapped" : "signed";
    for (Findings.Device device : found.devices()) {
      lines.add(verb + line(device.name(), report.approversOf(device)));
    }
    if (found.request().hasSeal()) {
      lines.add(
          "the devices sealed their parts to "
              + requester
              + ": this proves the approval, and does not hold the signature");
    }
    lines.addAll(seen(report));
    lines.addAll(comments(report));
    report
        .refusals()
        .orElse(List.of())
        .forEach(refusal -> lines.add("refused by " + Refusal.shown(refusal, refusal.length())));
    lines.add(
        "%s, released %s by the clock of %s"
            .formatted(
                found.mode().equals("serial") ? "one after another" : "in parallel",
                found.at(),
                found.coordinator()));
    lines.add(
        "key %s of ring %s, configuration record %d; record 0 is %s"
            .formatted(found.request().key(), found.ring(), found.ringRecord(), found.genesis()));
    return lines;
  }

  private static Optional<String> note(String from, String note) {
    return note.isEmpty()
        ? Optional.empty()
        : Optional.of("note from " + from + ": " + Remarks.quoted(note));
  }

  /** Names each approver once, with the least that they stated at any device. */
  private static List<String> seen(EvidenceReport report) {
    Map<String, Seen> byName = new HashMap<>();
    report.approvers().values().stream()
        .flatMap(List::stream)
        .forEach(one -> one.seen().ifPresent(seen -> byName.merge(who(one), seen, Seen::weaker)));
    return SeenText.lines(byName);
  }

  private static String who(EvidenceReport.Approver one) {
    return one.via().map(via -> String.join(" and ", via.by()) + " for ").orElse("") + one.name();
  }

  /** Lists each comment once, although its author signed it for every device. */
  private static List<String> comments(EvidenceReport report) {
    return report.findings().devices().stream()
        .flatMap(device -> report.approversOf(device).stream())
        .flatMap(approver -> approver.comments().entrySet().stream())
        .map(said -> "comment from " + said.getKey() + ": " + Remarks.quoted(said.getValue()))
        .distinct()
        .toList();
  }

  private static String line(EvidenceReport.Cover cover) {
    return RequestKind.of(cover.kind()) == RequestKind.GRANT
        ? "signature %d of %d under grant %s, valid %s to %s; the approvers approved the grant and did not see this document"
            .formatted(
                cover.number(),
                cover.count(),
                cover.request(),
                Instant.ofEpochSecond(cover.notBefore()),
                Instant.ofEpochSecond(cover.notAfter()))
        : "entry %d of %d in batch %s; the approvers approved the whole list"
            .formatted(cover.number(), cover.count(), cover.request());
  }

  private static String line(String device, List<EvidenceReport.Approver> approvers) {
    String served = approvers.isEmpty() ? device : approvers.get(0).device();
    return " by %s, approved %s by %s"
        .formatted(
            device,
            served.equals(device) ? "there" : "as a local change at " + served,
            approvers.stream().map(EvidenceText::label).collect(Collectors.joining(", ")));
  }

  private static String label(EvidenceReport.Approver one) {
    return one.via()
        .map(via -> via.text() + " (" + via.kind() + ")")
        .orElse(one.name() + " (" + one.kind().label() + ")");
  }
}
