package io.countersign.admin.internal.index;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line that {@code sha256sum --check} or one of its relatives acts on.
 *
 * @param tag names the hash function, as {@code --tag} writes it; otherwise empty
 * @param hex in lower case
 * @param name with its escapes resolved; empty for a hash alone
 */
public record ChecksumLine(Form form, String tag, String hex, String name) {
  public enum Form {
    /** {@code SHA256 (NAME) = HASH}. */
    TAGGED,
    /** The hash, a blank, a space or a star for the mode, and the name. */
    USUAL,
    /** The hash, one blank and the name, as from BSD's {@code sha256 -r}. */
    SHORT,
    /** A hash without a name. */
    BARE
  }

  private static final String HASH = "(?<hex>\\p{XDigit}{32,128}+)";
  private static final String START = "(?s)[ \\t]*+(?<escaped>\\\\)?";
  private static final Pattern TAGGED =
      Pattern.compile(
          START
              + "(?<tag>[A-Za-z][\\w/-]{1,20}+) ?\\((?<name>.+)\\)[ \\t]*+=[ \\t]*+"
              + HASH
              + "[ \\t]*+(?:\\x00.*)?");
  private static final Pattern UNTAGGED =
      Pattern.compile(START + HASH + "(?:[ \\t]*+|[ \\t](?<mode>[ *])?(?<name>.+))");
  private static final Pattern ESCAPE = Pattern.compile("\\\\([\\\\nr])");

  /** Java's names by the digits of a hash, for lines without a tag. */
  private static final Map<Integer, String> BY_LENGTH =
      Map.of(32, "MD5", 40, "SHA-1", 56, "SHA-224", 64, "SHA-256", 96, "SHA-384", 128, "SHA-512");

  /** Parses a line without its line feed and carriage return. */
  public static Optional<ChecksumLine> parse(String line) {
    Matcher found = UNTAGGED.matcher(line);
    if (found.matches() && BY_LENGTH.containsKey(found.group("hex").length())) {
      Form named = found.group("mode") == null ? Form.SHORT : Form.USUAL;
      return Optional.of(of(found.group("name") == null ? Form.BARE : named, "", found));
    }
    found = TAGGED.matcher(line);
    return found.matches()
        ? Optional.of(of(Form.TAGGED, found.group("tag"), found))
        : Optional.empty();
  }

  private static ChecksumLine of(Form form, String tag, Matcher found) {
    String name = form == Form.BARE ? "" : found.group("name");
    if (found.group("escaped") != null) {
      name =
          ESCAPE
              .matcher(name)
              .replaceAll(escape ->
                  switch (escape.group(1)) {
                    case "n" -> "\n";
                    case "r" -> "\r";
                    default -> "\\\\";
                  });
    }
    return new ChecksumLine(form, tag, found.group("hex").toLowerCase(Locale.ROOT), name);
  }

  /** Returns Java's name of the hash function, or empty if it is unknown or has another length. */
  public Optional<String> function() {
    String usual = BY_LENGTH.getOrDefault(hex.length(), "");
    if (tag.isEmpty() && usual.equals("SHA-512")) {
      return Optional.of(Hashes.SHA_512_OR_BLAKE2B);
    }
    int bits = 4 * hex.length();
    String word = tag.toUpperCase(Locale.ROOT).replaceFirst("^SHA2-", "SHA");
    if (!usual.isEmpty()
        && (tag.isEmpty() || word.replace("-", "").equals(usual.replace("-", "")))) {
      return Optional.of(usual);
    }
    String full = word.equals("BLAKE2B") ? "BLAKE2B-512" : word;
    return Optional.of(full)
        .filter(one -> one.matches("SHA3-(256|384|512)|BLAKE2B-(256|512)"))
        .filter(one -> one.endsWith("-" + bits));
  }

  /** Returns true for the lengths of MD5 and SHA-1, which many other things have too. */
  boolean isShort() {
    return hex.length() <= 40;
  }
}
