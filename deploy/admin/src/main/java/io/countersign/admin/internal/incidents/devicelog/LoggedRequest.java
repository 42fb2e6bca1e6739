package io.countersign.admin.internal.incidents.devicelog;

import com.fasterxml.jackson.annotation.JsonValue;
import io.countersign.coordinator.internal.history.HistoryCsv;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.sheets.internal.SafeText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A request as the devices logged it, compared with the coordinator's history.
 *
 * @param time of the first use of a share within the period, in Unix seconds
 * @param devices those that used their share
 * @param approvers of the request, or of its batch or grant
 * @param state as in the history; empty if the history lacks the request
 */
public record LoggedRequest(
    LogExcerpt.Request request,
    long time,
    List<String> devices,
    List<String> approvers,
    String state,
    Result result) {
  public static final String CSV_HEAD =
      "\uFEFFid,time,result,state,key,requester,name,digest,fileSha256,under,underGrant,approvers,devices\r\n";

  /** The result of the comparison. */
  public enum Result {
    SIGNED("signed"),
    UNWRAPPED("unwrapped"),
    UNFINISHED("unfinished: a share was used, but no signature is known; possibly signed"),
    MISSING("MISSING from the coordinator's history"),
    DIFFERS("DIFFERS from its entry in the coordinator's history"),
    UNREPORTED("UNREPORTED: a signature may exist, but the coordinator's history has none"),
    UNLOGGED("UNLOGGED: signed according to the coordinator, but in no log that was read"),
    /** The history was not read. */
    LOGGED("in the devices' logs; possibly signed");

    private final String text;

    Result(String text) {
      this.text = text;
    }

    boolean isPossiblySigned() {
      return this != SIGNED && this != UNWRAPPED && this != UNLOGGED;
    }

    @JsonValue
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns the request as text that is safe for a terminal. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    lines.add(request.id() + "  " + Instant.ofEpochSecond(time) + "  " + result.text);
    add(
        lines,
        "document",
        NamedFile.plain(request.name())
            + ", key "
            + request.key()
            + ", asked by "
            + request.requester());
    add(lines, "digest", request.digest());
    add(lines, "file", request.fileSha256().isEmpty() ? "" : "SHA-256 " + request.fileSha256());
    add(
        lines,
        "under",
        request.underGrant()
            ? "grant " + request.under() + "; nobody saw this document"
            : request.under());
    add(lines, request.underGrant() ? "grant by" : "approved", String.join(", ", approvers));
    add(lines, "devices", String.join(", ", devices));
    add(lines, "history", result == Result.SIGNED ? "" : state);
    return lines;
  }

  private static void add(List<String> lines, String label, String text) {
    if (!text.isEmpty()) {
      lines.add("  %-9s %s".formatted(label, SafeText.line(text, 1000)));
    }
  }

  /** Returns one line under {@link #CSV_HEAD}. */
  public String csv() {
    return Stream.of(
            result.label(),
            state,
            request.key(),
            request.requester(),
            request.name(),
            request.digest(),
            request.fileSha256(),
            request.under(),
            request.underGrant() ? "yes" : "no",
            String.join(", ", approvers),
            String.join(", ", devices))
        .map(HistoryCsv::text)
        .collect(
            Collectors.joining(
                ",",
                HistoryCsv.text(request.id()) + "," + Instant.ofEpochSecond(time) + ",",
                "\r\n"));
  }
}
