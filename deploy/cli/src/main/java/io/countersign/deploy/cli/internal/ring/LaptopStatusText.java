package io.countersign.deploy.cli.internal.ring;

import io.countersign.admin.internal.meeting.BetweenMeetings;
import io.countersign.deploy.cli.internal.terminal.FindingText;
import java.util.ArrayList;
import java.util.List;

/** Formats the status of a ring of laptops between its meetings. */
final class LaptopStatusText {
  private LaptopStatusText() {}

  static List<String> lines(BetweenMeetings.Status status) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "ring %s, record %d, on %s between meetings: %s"
            .formatted(
                status.ring(),
                status.record(),
                status.laptop(),
                status.needsStep() ? "NEEDS A STEP" : "good"));
    lines.add("keys");
    lines.add("  " + String.join(", ", status.keys()));
    lines.add("last meetings");
    status.lastMeetings().forEach((laptop, date) -> lines.add("  " + date + "  " + laptop));
    lines.add("expiries");
    status.expiries().forEach(one -> lines.add("  " + one.date() + "  " + one.subject()));
    status.findings().forEach(one -> lines.addAll(FindingText.lines(one)));
    lines.addAll(status.warnings());
    lines.add(status.nextMeeting() + " To hold it, run: countersign key meeting start");
    return lines;
  }
}
