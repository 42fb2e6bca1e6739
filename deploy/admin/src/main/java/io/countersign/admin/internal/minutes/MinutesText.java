package io.countersign.admin.internal.minutes;

import io.countersign.admin.internal.incidents.devicelog.Trust;
import io.countersign.admin.internal.minutes.Minutes.Entry;
import io.countersign.admin.internal.minutes.Minutes.Proof;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.text.Plural;
import io.countersign.sheets.internal.SafeText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Writes verified {@link Minutes} as text, under headings that say whose word each part is. */
public final class MinutesText {
  private static final int LONGEST_LINE = 1000;

  private MinutesText() {}

  /** Returns the lines of {@code minutes.txt}. */
  static List<String> ofFile(Minutes minutes) {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "This text proves nothing. To verify the folder, run: countersign audit minutes FOLDER --ring FINGERPRINT",
                "Take the fingerprint from a source that you trust, and not from here.",
                ""));
    lines.addAll(lines(minutes));
    return lines;
  }

  public static List<String> lines(Minutes minutes) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "Minutes of ring %s, fingerprint %s".formatted(minutes.ring(), minutes.fingerprint()));
    Long until = minutes.until();
    lines.add(
        "%s %s, from %s %s"
            .formatted(
                Plural.form(minutes.keys().size(), "Key", "Keys"),
                String.join(", ", minutes.keys()),
                minutes.since() == 0 ? "the ring's start" : time(minutes.since()),
                until == null ? "on" : "to " + time(until)));
    boolean isRingTrusted = minutes.vouchedKey().isEmpty();
    String proven = isRingTrusted ? "PROVEN" : "ON THE WORD OF THAT RING";
    addEntries(
        lines,
        minutes,
        Proof.SIGNED,
        proven + ": approved and signed. A name in quotes is the requester's word");
    addEntries(
        lines,
        minutes,
        Proof.APPROVED,
        proven
            + ": approved. The signature is left out, and that it was made is the coordinator's word");
    addEntries(
        lines, minutes, Proof.LOGGED, "ONLY THE DEVICES' WORD: possibly signed, without evidence");
    addEntries(
        lines,
        minutes,
        Proof.UNFINISHED,
        "ONLY THE DEVICES' WORD: not signed, because too few of them used their shares");
    addMeeting(lines, minutes);
    lines.addAll(List.of("", "THE DEVICES' LOGS"));
    minutes.logs().forEach(line -> lines.add("  " + line));
    minutes.trusts().stream().map(Trust::line).forEach(line -> lines.add("  " + line));
    lines.add("");
    lines.addAll(verdict(minutes));
    return lines.stream().map(line -> SafeText.line(line, LONGEST_LINE)).toList();
  }

  /** Returns the last lines, which count the entries and say whether they are all. */
  static List<String> verdict(Minutes minutes) {
    List<String> lines = new ArrayList<>();
    long signed = minutes.entries().stream().filter(one -> one.proof() == Proof.SIGNED).count();
    long others = minutes.entries().size() - signed;
    lines.add(
        "%s with evidence%s%s"
            .formatted(
                Plural.count(signed, "signature"),
                others == 0 ? "" : ", and " + Plural.count(others, "other request"),
                minutes.meeting() == null
                    ? ""
                    : "; " + Plural.count(minutes.publish().size(), "file") + " to publish"));
    if (minutes.complete()) {
      lines.add(
          "complete: the devices' logs show that nothing else was signed up to "
              + time(minutes.completeUntil()));
    }
    if (!minutes.vouchedKey().isEmpty()) {
      lines.add(
          "The public key proves only the signatures of key %s. Anybody could invent a ring around them, so compare the ring's fingerprint to prove the rest"
              .formatted(minutes.vouchedKey()));
    }
    minutes.lacks().forEach(why -> lines.add("INCOMPLETE: " + why));
    minutes.faults().forEach(why -> lines.add("FALSE: " + why));
    return lines;
  }

  /**
   * Lists the entries with one kind of proof. Those that were approved together share a heading.
   */
  private static void addEntries(List<String> lines, Minutes minutes, Proof proof, String title) {
    Map<List<String>, List<Entry>> groups = new LinkedHashMap<>();
    for (Entry one : minutes.entries()) {
      if (one.proof() == proof) {
        String approved =
            one.request().under().isEmpty() ? one.request().id() : one.request().under();
        groups.computeIfAbsent(List.of(approved, heading(one)), _ -> new ArrayList<>()).add(one);
      }
    }
    if (!groups.isEmpty()) {
      lines.addAll(List.of("", title));
    }
    groups.forEach((group, entries) -> {
      lines.add("  " + group.getLast());
      entries.forEach(one ->
          lines.add(
              "    %s  %s  %s"
                  .formatted(time(one.time()), one.request().id().substring(0, 12), what(one))));
    });
  }

  private static String heading(Entry entry) {
    LogExcerpt.Request request = entry.request();
    return "key %s, asked by %s, %s by %s, devices %s"
        .formatted(
            request.key(),
            request.requester(),
            request.underGrant()
                ? "unseen under a grant"
                : request.under().isEmpty() ? "approved" : "approved as a batch",
            String.join(", ", entry.approvers()),
            String.join(", ", entry.devices()));
  }

  private static String what(Entry entry) {
    LogExcerpt.Request request = entry.request();
    if (!entry.meaning().isEmpty()) {
      return entry.meaning();
    }
    return SafeText.quoted(NamedFile.plain(request.name()))
        + (request.fileSha256().isEmpty()
            ? ", digest " + request.digest()
            : ", stated SHA-256 " + request.fileSha256());
  }

  private static void addMeeting(List<String> lines, Minutes minutes) {
    MinutesIndex.Attendance meeting = minutes.meeting();
    if (meeting == null) {
      lines.addAll(
          List.of(
              "",
              "No laptop has signed these minutes: they state no meeting, and have no files to publish."));
      return;
    }
    lines.addAll(
        List.of("", "ONLY THE WORD OF %s, which signed these minutes".formatted(meeting.laptop())));
    lines.add("  present: " + String.join(", ", meeting.present()));
    lines.add(
        "  absent: "
            + (meeting.absent().isEmpty() ? "nobody" : String.join(", ", meeting.absent())));
    lines.add(
        minutes.publish().isEmpty()
            ? "  no files to publish: they are on the laptop that ran the agenda, if there was one"
            : "  files to publish, with their SHA-256. gpg or openssl checks the signatures in them:");
    minutes.publish().forEach((path, hash) -> lines.add("    %s  %s".formatted(hash, path)));
  }

  private static String time(long second) {
    return Instant.ofEpochSecond(second).toString();
  }
}
