package io.countersign.protocol.internal.subject;

import io.countersign.protocol.evidence.SigningRequest;
import java.text.Normalizer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads and validates the path that a signing request states for its file, relative to the top
 * directory of a release. The requester chooses it, so it is only ever compared with the paths of
 * files that were found, and never opened.
 */
public final class SignedPath {
  /** The subject's parameter: names joined by {@code /}, or {@code .} for the top. */
  public static final String DIRECTORY = "directory";

  /**
   * Matches a drive, an invisible character, a backslash, or a character that resembles a slash.
   */
  private static final Pattern MISLEADING =
      Pattern.compile(
          "^[A-Za-z]:|[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}\\\\\\x{2044}\\x{2215}\\x{2571}\\x{29F8}\\x{FF0F}\\x{FF3C}]");

  /**
   * Matches a path segment that is empty, has only dots and spaces, or begins or ends with a space.
   */
  private static final Pattern NO_NAME = Pattern.compile("[. ]*| .*|.* ");

  private SignedPath() {}

  /**
   * Returns the stated directory and name, such as {@code arm64/tool}; empty without a directory.
   */
  public static Optional<String> of(SigningRequest request) {
    return NamedFile.stated(request)
        .flatMap(file ->
            Optional.ofNullable(file.parameters().get(DIRECTORY))
                .map(where -> where.equals(".") ? file.name() : where + "/" + file.name()))
        .map(SignedPath::composed);
  }

  /** Returns the stated path, or else the file's name. */
  public static String orName(SigningRequest request) {
    return of(request).orElseGet(() -> NamedFile.nameOf(request));
  }

  /** Returns a path in the form that is compared, since file systems store accents differently. */
  public static String composed(String path) {
    return Normalizer.normalize(path, Normalizer.Form.NFC);
  }

  /** Returns true if a directory lies below the top, and cannot be mistaken for another. */
  public static boolean isDirectory(String directory) {
    return directory.equals(".")
        || (!MISLEADING.matcher(directory).find()
            && Stream.of(Normalizer.normalize(directory, Normalizer.Form.NFKC).split("/", -1))
                .noneMatch(NO_NAME.asMatchPredicate()));
  }

  /** Returns the reason why a request's directory is not acceptable, if it is not. */
  public static Optional<String> objection(SigningRequest request) {
    return NamedFile.stated(request)
        .map(file -> file.parameters().get(DIRECTORY))
        .filter(directory -> !isDirectory(directory))
        .map(directory -> "the request states a directory that is not a plain relative path");
  }

  /** Returns a subject's parameters without the directory, which is no input of any format. */
  public static Map<String, String> formatParameters(Map<String, String> stated) {
    Map<String, String> rest = new TreeMap<>(stated);
    rest.remove(DIRECTORY);
    return rest;
  }
}
