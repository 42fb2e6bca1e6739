package io.countersign.admin.internal.signing;

import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.client.FileFormat;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.client.internal.formats.RawSubject;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.sheets.internal.SafeText;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A project's file that says what is signed, in which format and with which key.
 *
 * @param from the directory of the inputs
 * @param to the directory of the results
 * @param consoles the addresses at which people approve
 * @param after the receipt of the previous round
 * @param signedPaths false for an earlier release, whose requests name no file's directory below
 *     {@code from}. Such a list asks for nothing new
 * @param except the patterns of files that no rule takes, each with its line
 */
public record SigningList(
    Path file,
    Path from,
    Path to,
    Path evidence,
    List<String> consoles,
    Optional<ListReceipt> after,
    boolean signedPaths,
    Map<String, Integer> except,
    List<Rule> rules) {

  /** Stands for the input's name in a rule's {@code result}. */
  static final String NAME = "{name}";

  /**
   * The signing of some files.
   *
   * @param patterns each with its line
   * @param result the name of each result; empty for the format's usual one
   * @param format without certificates; empty for a raw signature
   * @param algorithm empty if the rule names neither scheme nor hash
   */
  public record Rule(
      int line,
      Map<String, Integer> patterns,
      Map<String, Integer> except,
      Optional<String> result,
      String key,
      Optional<FileFormat> format,
      Optional<SignatureAlgorithm> algorithm,
      Optional<Path> certificate) {
    String formatName() {
      return format.map(FileFormat::name).orElse(RawSubject.FORMAT);
    }

    /** Returns true if the results are signed copies. */
    boolean embeds() {
      return format.filter(one -> FormatSigning.checked(one).embeds()).isPresent();
    }

    Optional<String> option(String name) {
      return format.flatMap(one -> Optional.ofNullable(one.options().get(name)));
    }
  }

  /**
   * Reads a list, and none of the files that it signs.
   *
   * @throws AdminException that names the line of a mistake
   */
  public static SigningList read(Path file) {
    return new SigningListReader(file).read();
  }

  /** Returns the directory that keeps the requests while people decide. */
  public Path pending() {
    return Path.of(file + PendingFile.SUFFIX);
  }

  /** Returns a copy that admits requests without paths. */
  SigningList withoutPaths() {
    return new SigningList(file, from, to, evidence, consoles, after, false, except, rules);
  }

  /** Returns the file that holds the evidence of the whole release. */
  public Path evidenceFile() {
    return evidence.resolve(file.getFileName() + ".evidence");
  }

  ListReceipt receipt() {
    return new ListReceipt(file, evidence);
  }

  /** Returns the directory of {@link EarlierEvidence}. */
  Path earlierReleases() {
    return evidence.resolve("earlier-releases");
  }

  /** Returns the absolute paths of the directories that hold output, and so no inputs. */
  List<Path> ownFolders() {
    return Stream.of(to, evidence, earlierReleases(), pending())
        .map(ListedFiles::absolute)
        .filter(folder -> !ListedFiles.absolute(from).startsWith(folder))
        .toList();
  }

  /** Returns a file's path relative to {@code from}. */
  Path below(Path input) {
    return ListedFiles.absolute(from).relativize(ListedFiles.absolute(input));
  }

  /** Rewrites the options that a format's message advises as the settings of a rule. */
  public static String inSettings(String message) {
    return message
        .replaceAll("(?<!\\S)--(add-signature|no-attributes|pem|binary|bundle)\\b", "'$1 = true'")
        .replaceAll("(?<!\\S)--(as|certificate|hash) (cms|CHAIN\\.pem|sha\\d+)", "'$1 = $2'")
        .replaceAll(
            "(?<!\\S)--(certificate|timestamp-url|hash|scheme|key|namespace|description)(?![\\w-])",
            "'$1'");
  }

  /** Returns a message about the whole list. */
  String about(String what) {
    return file + ": " + SafeText.line(what);
  }

  /** Returns a message about one line. */
  String at(int line, String what) {
    return SettingsReader.at(file, line, what);
  }

  static AdminException mistake(Path file, int line, Reason reason, String what) {
    return new AdminException(reason, SettingsReader.at(file, line, what));
  }

  AdminException mistake(int line, String what) {
    return mistake(file, line, Reason.LOCAL, what);
  }
}
