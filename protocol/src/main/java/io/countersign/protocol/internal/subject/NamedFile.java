package io.countersign.protocol.internal.subject;

import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.form.Remarks;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.text.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file that a request claims to sign. It is read from the request's subject or, if there is
 * none, parsed from the request's name. Nothing here is verified.
 *
 * @param size in bytes, or -1 if unknown
 * @param sha256 in hex, or empty if unknown
 * @param format empty if the request names none. Size and hash are then those of the signed bytes
 */
public record NamedFile(
    String name, long size, String sha256, String format, Map<String, String> parameters) {
  /** Maps the words that follow a file's name in a request's name to the format. */
  private static final Map<String, String> FORMATS =
      Map.of(
          "OpenPGP signature", "openpgp",
          "OpenPGP cleartext signature", "openpgp-clear",
          "RPM signature", "rpm",
          "SSH signature", "sshsig",
          "sigstore bundle", "sigstore",
          "minisign", "minisign",
          "DSSE", "dsse");

  /**
   * Matches the format and parameters at the end of a request's name. In a batch's name, ", ..."
   * may follow.
   */
  private static final Pattern SUFFIX =
      Pattern.compile(
          "(?<=.) \\((?:("
              + String.join("|", FORMATS.keySet())
              + ")(?:, (\\d{4}-[-0-9T:]{14}Z), key ([0-9A-F]{40}))?|Authenticode: (.+))\\)"
              + "(?=(?:, \\.{3})?\\z)");

  /**
   * Returns the file that a request names; empty if the request is not made from a file, as for a
   * certificate.
   */
  public static Optional<NamedFile> of(SigningRequest request) {
    return stated(request)
        .or(() -> of(request.purpose(), request.name(), request.size(), request.digest()));
  }

  /**
   * Returns the file that the fields of a request without a subject name; empty if its purpose
   * signs no files.
   */
  public static Optional<NamedFile> of(String purpose, String name, long size, String digest) {
    RequestKind kind = RequestKind.of(purpose);
    if (!kind.signsFiles()) {
      return Optional.empty();
    }
    Matcher suffix = SUFFIX.matcher(name);
    if (suffix.find()) {
      if (suffix.group(4) != null) {
        return Optional.of(
            new NamedFile(
                plain(name), -1, "", "authenticode", Map.of("description", suffix.group(4))));
      }
      Map<String, String> parameters =
          suffix.group(2) == null
              ? Map.of()
              : new TreeMap<>(Map.of("time", suffix.group(2), "fingerprint", suffix.group(3)));
      return Optional.of(
          new NamedFile(
              plain(name), -1, "", FORMATS.getOrDefault(suffix.group(1), ""), parameters));
    }
    return Optional.of(
        kind == RequestKind.DOCUMENT
            ? new NamedFile(name, size, Hex.spells(digest, 32) ? digest : "", "", Map.of())
            : new NamedFile(name, -1, "", "", Map.of()));
  }

  /** Returns the request's subject, if it has one. */
  public static Optional<NamedFile> stated(SigningRequest request) {
    return Optional.ofNullable(request.subject())
        .map(one ->
            new NamedFile(one.name(), one.size(), one.sha256(), one.format(), one.parameters()));
  }

  /** Returns the file's name, or else the request's. */
  public static String nameOf(SigningRequest request) {
    return stated(request).map(NamedFile::name).orElseGet(() -> plain(request.name()));
  }

  /**
   * Returns a request's title: the file's name, or minisign's "trusted comment of" that name. So a
   * title never names another file than the subject does.
   */
  public static String title(String requestName, String fileName) {
    String plain = plain(requestName);
    return plain.equals("trusted comment of " + fileName) ? plain : fileName;
  }

  /** Returns a request's name without its format's parameters. */
  public static String plain(String requestName) {
    return SUFFIX.matcher(requestName).replaceFirst("");
  }

  /** Returns one line, such as {@code app.rpm, 1234 bytes, SHA-256 ab..., format rpm}. */
  public String text() {
    // Quote an unusual name, so that it cannot imitate the size and hash that follow.
    String shown = name.matches("[\\w.@+~-]+") ? name : Remarks.quoted(name);
    return facts().isEmpty() ? shown : shown + ", " + facts();
  }

  /** Returns {@link #text} without the name; empty if nothing else is known. */
  public String facts() {
    List<String> known = new ArrayList<>();
    if (size >= 0) {
      known.add(Plural.count(size, "byte"));
    }
    if (!sha256.isEmpty()) {
      known.add("SHA-256 " + sha256);
    }
    if (!format.isEmpty()) {
      known.add("format " + format);
    }
    return String.join(", ", known);
  }
}
