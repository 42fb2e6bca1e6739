package io.countersign.admin.internal.index;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** apt's {@code Release}, of a flat repository or of one with {@code dists}. */
final class AptFormat implements IndexFormat {
  private static final String HASH_FIELD = "(?idm)^(MD5Sum|SHA1|SHA256|SHA512)\\s*+:";
  private static final Pattern HASHES = Pattern.compile(HASH_FIELD);
  private static final Pattern LISTED_FILE =
      Pattern.compile(HASH_FIELD + "\\s*+\\p{XDigit}{32,}+[ \\t]++\\d++[ \\t]++\\S");
  private static final Pattern LISTED_LINE =
      Pattern.compile("\\s++\\p{XDigit}++\\s++\\d++\\s++\\S++\\s*+");
  private static final Pattern STANZA_END = Pattern.compile("\n\r*+\n");

  /** Goes by the content too, because a signature is valid under any name. */
  @Override
  public boolean recognises(String path, byte[] head) {
    String text = new String(head, ISO_8859_1).stripLeading();
    if (IndexPaths.name(path).equals("Release")) {
      return head.length >= IndexCheck.HEAD_BYTES || HASHES.matcher(text).find();
    }
    // apt reads the first stanza, and would look inside a cleartext signature.
    Matcher end = STANZA_END.matcher(text);
    int length = !text.startsWith("-----BEGIN PGP") && end.find() ? end.start() : text.length();
    return LISTED_FILE.matcher(text).region(0, length).find();
  }

  /** Returns true if the first stanza has not ended, so that its hashes may still come. */
  static boolean mayGoOn(byte[] start) {
    return !STANZA_END.matcher(new String(start, ISO_8859_1).stripLeading()).find();
  }

  @Override
  public Index read(String path, byte[] content, IndexFiles files) throws IOException {
    // The signature is valid under any name, so the text could also be published as SHA256SUMS.
    for (String line : new String(content, ISO_8859_1).lines().toList()) {
      if (ChecksumLine.parse(line).isPresent() && !LISTED_LINE.matcher(line).matches()) {
        throw StanzaReader.malformed(
            path, "sha256sum would take this line for a checksum: " + IndexPaths.shown(line));
      }
    }
    return AptIndex.read(AptRelease.parse(path, content), files);
  }

  @Override
  public Index readPublished(String path, byte[] content, IndexFiles files, Index next)
      throws IOException {
    return ((AptIndex) next).readPublished(AptRelease.parse(path, content), files);
  }

  @Override
  public IndexKind kind(byte[] content) {
    return IndexKind.RELEASE;
  }

  @Override
  public List<String> differences(String path, byte[] one, byte[] other) {
    AptRelease first = AptRelease.parse(path, one);
    AptRelease second = AptRelease.parse(path, other);
    return Stream.concat(
            first.fieldsDifferingFrom(second).stream().map(AptFields::title),
            first.filesDifferingFrom(second).stream().map(first::pathOf))
        .toList();
  }

  @Override
  public Optional<Duration> validity(String path, byte[] content) {
    AptRelease release = AptRelease.parse(path, content);
    return IndexCheck.validity(release.date(), release.validUntil());
  }
}
