package io.countersign.coordinator.internal.history;

import io.countersign.coordinator.internal.history.HistoryEntry.Decision;
import io.countersign.protocol.evidence.Seen;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.subject.SignedPath;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes entries as CSV (RFC 4180) in which a spreadsheet takes no text for a formula, a number or
 * a date. The console's {@code core/csv.js} writes the same.
 */
public final class HistoryCsv {
  /** The first line. Without the byte-order mark, Excel would not read UTF-8. */
  public static final String HEAD =
      "\uFEFFid,state,accepted,ended,key,purpose,algorithm,requester,name,size,digest,note,job,"
          + "under,approved,refused,reason,compared,unseen,filePath,fileSize,fileSha256,fileFormat\r\n";

  private static final Pattern INVISIBLE =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}&&[^\\n\\u200c\\u200d]]");

  /** Texts that a spreadsheet leaves alone: most that start with a letter, and most hashes. */
  private static final Pattern SAFE =
      Pattern.compile(
          "(?=.*[a-df])[0-9a-f]{32,}$|(?!(true|false)\\s*$"
              + "|(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*[^a-z]*[0-9][^a-z]*$)\\p{L}",
          Pattern.CASE_INSENSITIVE);

  /** Where a spreadsheet that splits at semicolons would find a formula within a cell. */
  private static final Pattern INNER_FORMULA = Pattern.compile("(?<=[;\\n])(?=[ \"]*[=+\\-@])");

  private static final NamedFile NO_FILE = new NamedFile("", -1, "", "", Map.of());

  private HistoryCsv() {}

  public static String lines(List<HistoryEntry> entries) {
    return entries.stream().map(HistoryCsv::line).collect(Collectors.joining());
  }

  private static String line(HistoryEntry entry) {
    NamedFile file = Objects.requireNonNullElse(entry.shown().file(), NO_FILE);
    return Stream.of(
            text(entry.id()),
            text(entry.state()),
            time(entry.accepted()),
            time(entry.ended()),
            text(entry.key()),
            text(entry.purpose()),
            text(entry.algorithm()),
            text(entry.requester()),
            text(entry.name()),
            size(entry.size()),
            text(entry.digest()),
            text(entry.note()),
            text(JobFacts.line(new TreeMap<>(entry.job()))),
            text(entry.under()),
            text(joined(entry.approvals().stream().map(Decision::who))),
            text(joined(entry.refusals().stream().map(no -> no.who() + ": " + no.text()))),
            text(entry.reason()),
            text(
                joined(
                    entry.approvals().stream()
                        .filter(one -> Seen.MATCHED.label().equals(one.seen()))
                        .map(Decision::who))),
            text(entry.unseen()),
            text(path(file)),
            size(file.size()),
            text(file.sha256()),
            text(file.format()))
        .collect(Collectors.joining(",", "", "\r\n"));
  }

  private static String path(NamedFile file) {
    String directory = file.parameters().getOrDefault(SignedPath.DIRECTORY, ".");
    return directory.equals(".") ? file.name() : directory + "/" + file.name();
  }

  private static String size(long bytes) {
    return bytes < 0 ? "" : Long.toString(bytes);
  }

  private static String joined(Stream<String> texts) {
    return texts.collect(Collectors.joining(", "));
  }

  private static String time(long seconds) {
    return seconds == 0 ? "" : Instant.ofEpochSecond(seconds).toString();
  }

  /** Returns one quoted cell. */
  public static String text(String text) {
    String visible = INVISIBLE.matcher(text).replaceAll("\uFFFD");
    String inert = INNER_FORMULA.matcher(visible).replaceAll("'");
    boolean safe = inert.isEmpty() || SAFE.matcher(inert).lookingAt();
    return "\"" + (safe ? "" : "'") + inert.replace("\"", "\"\"") + "\"";
  }
}
