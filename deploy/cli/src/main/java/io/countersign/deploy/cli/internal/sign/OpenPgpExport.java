package io.countersign.deploy.cli.internal.sign;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.session.Session;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.openpgp.KeyCertification;
import io.countersign.client.internal.openpgp.OpenPgpKey;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.session.FrozenSigning;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.SigningOutcome;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Has the ring sign a key's OpenPGP self-signature, and writes the finished key. */
final class OpenPgpExport {
  private final Session session;
  private final KeyCertification certification;

  OpenPgpExport(Session session, Ring.KeySet key, String userId) {
    if (key.deleted()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "key " + key.name() + " was deleted and cannot certify itself: use --as pem");
    }
    this.session = session;
    this.certification =
        new KeyCertification(session.access().key(key.name()), algorithm(key), userId);
  }

  /** Returns the PKCS#1 v1.5 algorithm with the shortest hash that the key allows. */
  private static SignatureAlgorithm algorithm(Ring.KeySet key) {
    return key.record().algorithms().values().stream()
        .flatMap(List::stream)
        .map(SignatureAlgorithm::fromLabel)
        .filter(algorithm -> !algorithm.isPss())
        .sorted()
        .findFirst()
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.LOCAL,
                    "key %s signs only with PSS, which OpenPGP does not allow: use another key"
                        .formatted(key.name())));
  }

  /**
   * @param result receives the JSON fields
   */
  ExitCode run(RequestOptions options, OutputFile target, boolean json, Map<String, Object> result)
      throws IOException, InterruptedException {
    target.requireReplaceable(content -> certification.isExport(content.toByteArray()));
    String fingerprint = OpenPgpKey.of(certification.key()).fingerprint();
    FrozenSigning.Job job =
        new FrozenSigning.Job() {
          @Override
          public Map<String, String> subject() {
            return Map.of("OpenPGP key", fingerprint, "--user-id", certification.userId());
          }

          @Override
          public Prepared prepare() {
            return new Prepared(certification.toBeSigned());
          }

          @Override
          public void attach(Prepared prepared, SigningOutcome.Signed signed)
              throws IOException, InterruptedException {
            if (!prepared.toBeSigned().equals(certification.toBeSigned())) {
              throw new CommandFailure(
                  ExitCode.INTEGRITY,
                  "the .pending file is for another request: delete it to start again");
            }
            byte[] armored = certification.attach(signed.signature());
            result.put("openpgp", new String(armored, StandardCharsets.US_ASCII));
            if (!json || !target.isStandardOutput()) {
              target.write(Octets.of(armored));
            }
          }
        };
    SigningOutcome outcome =
        new FrozenSigning(session, options)
            .run(certification.key().name(), Optional.of(pendingFile(target)), job);
    ExitCode exit = Outcomes.exit(outcome);
    Console.say(Outcomes.sentence(outcome.view(), exit, "the OpenPGP key " + fingerprint));
    result.put("fingerprint", fingerprint);
    result.put("exit", exit.code());
    result.put("id", outcome.view().id());
    result.put("state", outcome.view().state());
    if (exit != ExitCode.DONE && !json) {
      Console.report(target, outcome.view().id());
    }
    return exit;
  }

  /** A stream has no place beside it, so its request is kept in the requester's directory. */
  private Path pendingFile(OutputFile target) {
    String id = certification.toBeSigned().digest().hex().substring(0, 16);
    return FrozenSigning.pendingFile(target)
        .orElse(session.config().folder().resolve("openpgp-" + id + PendingFile.SUFFIX));
  }
}
