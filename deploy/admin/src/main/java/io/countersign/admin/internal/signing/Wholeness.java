package io.countersign.admin.internal.signing;

import static io.countersign.admin.internal.signing.ListVerification.rejected;
import static io.countersign.admin.internal.signing.ListVerification.require;

import io.countersign.admin.internal.file.VerificationException.Kind;
import io.countersign.client.FileFormat;
import io.countersign.client.FormatException;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.client.internal.formats.RebuiltResult;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that every published byte of a release with good signatures is approved, or is a
 * signature, its certificates or its time stamp.
 */
final class Wholeness {
  private Wholeness() {}

  /** Requires that the input and the result have no byte beyond the approval and the signature. */
  static void requireNothingElse(ListedFiles.Item item, Verification.Result good, Ring ring)
      throws IOException {
    SigningList.Rule rule = item.rule();
    var found = good.evidence().orElseThrow().findings();
    RebuiltResult rebuilt =
        new RebuiltResult(
            SigningKey.of(ring, ring.key(rule.key()).orElseThrow()),
            found.request(),
            found.signature().octets());
    Optional<FileFormat> format = rule.format();
    require(
        good.fileConfirmed()
            || format.map(one -> FormatSigning.checked(one).coversEveryByte()).orElse(true),
        Kind.ALTERED,
        item.input()
            + " lacks the SHA-256 that was approved, so it and its result may hold bytes that nobody approved: restore it, or sign it again");
    Optional<Path> certificate = rule.certificate().filter(Files::exists);
    if (format.isPresent() && certificate.isPresent()) {
      format = Optional.of(format.get().withCertificates(certificate.get()));
    }
    try {
      if (format.isPresent()) {
        rebuilt.requireSame(format.get(), item.input(), item.result());
      } else {
        rebuilt.requireSame(item.result());
      }
    } catch (FormatException e) {
      throw rejected(
          Kind.ALTERED,
          "%s %s, so it may hold bytes that nobody approved: restore it and its rule, or sign it again"
              .formatted(item.result(), e.getMessage()));
    }
  }

  /**
   * Names the results whose time stamp was removed or added. Without one a signature expires with
   * its certificate, and anybody can act as an authority.
   */
  static List<String> timeStamps(ListedFiles files) throws IOException {
    List<String> found = new ArrayList<>();
    for (ListedFiles.Item item : files.all()) {
      SigningList.Rule rule = item.rule();
      boolean wanted = rule.option(FormatOptions.TIMESTAMP_URL).isPresent();
      if (rule.format().isPresent()
          && FormatSigning.stampable(rule.formatName(), item.input(), item.result()).stream()
              .anyMatch(signature -> signature.stamped() != wanted)) {
        String what =
            wanted
                ? " has no time stamp: run 'sign --list' with --force"
                : " has a time stamp, and its rule no 'timestamp-url': restore the file or the setting";
        found.add(files.list().at(rule.line(), item.result() + what));
      }
    }
    return found;
  }

  /**
   * Names what else would be published. Other rounds are verified only if this round leaves files
   * unexplained.
   */
  static List<String> otherFiles(
      ListVerification own, ListVerification.Result signed, KnownOpenPgpKeys keys)
      throws IOException {
    PublishedFiles published = new PublishedFiles(List.of(own.files()));
    List<String> causes = List.of();
    if (published.hasFurtherFiles()) {
      ReleaseRounds rounds = ReleaseRounds.of(own, signed, keys);
      published = rounds.verified().size() > 1 ? new PublishedFiles(rounds.verified()) : published;
      causes = published.hasFurtherFiles() ? rounds.failures() : causes;
    }
    return Stream.concat(
            published.rejections().stream(),
            causes.stream().map(cause -> "another round does not count: " + cause))
        .toList();
  }
}
