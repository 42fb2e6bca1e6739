package io.countersign.deploy.cli.internal.policy;

import io.countersign.admin.internal.changes.ChangeResult;
import io.countersign.admin.internal.changes.RingUpdater;
import io.countersign.admin.internal.changes.policy.CardEnrolment;
import io.countersign.admin.internal.changes.policy.MemberCertificates;
import io.countersign.admin.internal.changes.policy.Names;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.WordsPrompt;
import io.countersign.deploy.config.internal.EnrolmentFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * The options of commands that enrol cards: who vouches for them, their validity, and certificates.
 */
final class EnrolmentOptions {

  @Option(
      names = "--words",
      paramLabel = "WORDS",
      description =
          "The words that the card's holder read to you, in quotes; once for each enrolment"
              + " (default: a prompt).")
  private List<String> words = new ArrayList<>();

  @Option(
      names = "--accept-enrolments",
      description = "Do not compare words. Use this only if you created the cards yourself.")
  private boolean accept;

  @Option(
      names = "--days",
      paramLabel = "DURATION",
      defaultValue = "825d",
      converter = DurationConverter.Days.class,
      description = "Validity of a new card from now (default: 825d; a bare number is days).")
  private Duration validity = Duration.ZERO;

  @Option(
      names = "--certificates",
      paramLabel = "DIR",
      description =
          "Then also request each card's X.509 certificate, and write or replace DIR/NAME.pem.")
  private Optional<Path> certificates = Optional.empty();

  /** Returns when a new card expires. */
  Instant until(Instant now) {
    return CardEnrolment.until(now, validity);
  }

  /**
   * Confirms the enrolments, applies the change that contains them, and gets their certificates.
   */
  ChangeResult enrol(
      RingUpdater updater, RingOptions options, List<Path> paths, CardEnrolment cards)
      throws IOException, InterruptedException {
    Map<String, OutputFile> outputs = new LinkedHashMap<>();
    if (certificates.isPresent()) {
      Files.createDirectories(certificates.get());
      for (EnrolmentFile file : cards.files()) {
        String output = certificates.get().resolve(file.name() + ".pem").toString();
        outputs.put(file.name(), OutputFile.of(output, OutputFile.Existing.REPLACE, paths));
      }
    }
    BufferedReader answers = WordsPrompt.answers(options.isNonInteractive());
    updater.whenActive(() -> {
      if (outputs.isEmpty()) {
        Console.say(
            "for an X.509 certificate under the admin key, run 'countersign member certificate"
                + " NAME --output NAME.pem'");
      } else {
        MemberCertificates.issue(updater, outputs);
      }
    });
    updater.laterSteps().neededOnlyIf(!outputs.isEmpty());
    return cards.apply(updater, file -> confirm(file, answers));
  }

  /**
   * Requires that someone vouches for an enrolment: it proves possession of a card, but not whose
   * it is.
   */
  void confirm(EnrolmentFile file, BufferedReader answers) throws IOException {
    if (!words.isEmpty()) {
      CardEnrolment.requireWords(file, words);
      return;
    }
    Console.say("The enrolment of %s has the words: %s".formatted(file.name(), file.words()));
    if (accept) {
      return;
    }
    if (!WordsPrompt.confirms(file.name(), answers)) {
      throw Names.mistake(
          "the enrolment of %s is not confirmed, so nothing was changed: answer yes, or give --words or --accept-enrolments"
              .formatted(file.name()));
    }
  }
}
