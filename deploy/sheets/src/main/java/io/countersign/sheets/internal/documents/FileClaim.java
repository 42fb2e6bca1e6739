package io.countersign.sheets.internal.documents;

import io.countersign.client.internal.formats.Formats;
import io.countersign.client.internal.openpgp.KeySignature;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.subject.SignedPath;
import io.countersign.protocol.wire.Wire;
import io.countersign.sheets.internal.Headline;
import io.countersign.sheets.internal.Page;
import io.countersign.sheets.internal.SafeText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Describes for an approver the file that a request claims to sign, and says whether the approver's
 * own copy has confirmed that claim.
 *
 * @param match present if the signature would cover the approver's copy
 */
public record FileClaim(SigningRequest request, Optional<CopyComparison> match) {

  private static final String INDENT = " ".repeat(10);

  /** Returns true if the signed bytes stand for a file that is too large to enclose. */
  public static boolean needsCopy(SigningRequest request) {
    FileSubject subject = request.subject();
    return subject != null
        && subject.size() > Wire.MAX_CONTENT
        && Formats.named(subject.format())
            .map(format ->
                format.needsCopyIfLarge(SignedPath.formatParameters(subject.parameters())))
            .orElse(true);
  }

  /** Returns the file, unless the request's own name, size and digest say all of it. */
  public Optional<NamedFile> file() {
    return NamedFile.of(request)
        .filter(file -> KeySignature.behind(request).isEmpty())
        .filter(file -> request.subject() != null || !file.name().equals(request.name()));
  }

  /** Returns true if the copy has the stated size, SHA-256 and parameters. */
  public boolean isConfirmed() {
    FileSubject subject = request.subject();
    String format = subject == null ? "raw" : subject.format();
    return match.filter(one -> one.format().equals(format) && one.warnings().isEmpty()).isPresent();
  }

  /** Returns the lines of a sheet. The requester's text never begins one. */
  public List<String> lines() {
    if (file().isEmpty()) {
      return List.of();
    }
    NamedFile file = file().get();
    List<String> lines = new ArrayList<>();
    lines.addAll(
        Page.rows(
            SafeText.line("file      " + Headline.name(file.name()) + ", " + facts(file)), INDENT));
    if (!file.sha256().isEmpty()) {
      lines.add("SHA-256   " + file.sha256());
    }
    lines.addAll(parameters(file));
    lines.add("these are " + standing());
    return List.copyOf(lines);
  }

  private String standing() {
    if (isConfirmed()) {
      return "confirmed by your copy, except the name"
          + (SignedPath.of(request).isPresent() ? " and the directory" : "");
    }
    return "stated by the requester"
        + (match.isPresent() ? "" : ": check your own copy with --document FILE");
  }

  static String facts(NamedFile file) {
    return SafeText.line(
        (file.size() < 0 ? "size not stated" : file.size() + " bytes")
            + (file.format().isEmpty() ? "" : ", format " + file.format()));
  }

  static List<String> parameters(NamedFile file) {
    List<String> rows = new ArrayList<>();
    new TreeMap<>(file.parameters())
        .forEach((name, value) ->
            rows.addAll(Page.rows(SafeText.line("  | " + name + ": " + value), "  |     ")));
    return rows;
  }
}
