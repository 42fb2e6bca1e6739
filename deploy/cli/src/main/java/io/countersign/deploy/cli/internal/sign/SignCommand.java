package io.countersign.deploy.cli.internal.sign;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.admin.ExpiryNotice;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.file.DocumentSource;
import io.countersign.deploy.cli.internal.file.EvidenceFiles;
import io.countersign.deploy.cli.internal.file.SignatureOutput;
import io.countersign.deploy.cli.internal.options.Algorithms;
import io.countersign.deploy.cli.internal.options.DurationConverter;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.session.RecordSync;
import io.countersign.deploy.cli.internal.session.RequestProgress;
import io.countersign.deploy.cli.internal.session.Session;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.ApiException;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.client.Requests;
import io.countersign.deploy.client.Signing;
import io.countersign.deploy.client.SigningOutcome;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SignatureVerifier;
import io.countersign.protocol.time.internal.Durations;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign sign}: hashes a document, submits a signing request, waits for the signature
 * and writes it.
 */
@Command(
    name = "sign",
    description = {
      "Sign a file.",
      "The result is FILE.sig, an ordinary RSA signature. If FILE is '-', the command"
          + " signs standard input and writes to standard output.",
      "Repeating an unfinished command resumes the same request. Any machine of the same"
          + " requester can fetch the result with 'countersign download ID'.",
      "Example: countersign sign release.jar --evidence",
      "Exit codes: 0 signed; 1 local error; 2 remote error; 3 refused; 4 pending (the id"
          + " is printed; repeat the command later); 5 cannot succeed at present (the request"
          + " stays open); 6 the answer is not a signature of this file."
    },
    mixinStandardHelpOptions = true)
public final class SignCommand implements Callable<Integer> {
  private static final Duration SHORTEST_VALIDITY = Duration.ofMinutes(5);

  /** Part of the first release's answer to a request whose size is zero or unknown. */
  private static final String FIRST_RELEASE_SIZE_REFUSAL = "size must be at least 1 octet";

  @Mixin private RingOptions options = new RingOptions();

  @Mixin private EvidenceOptions evidence = new EvidenceOptions();

  @Mixin private DigestOptions digest = new DigestOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "The file to sign; '-' is standard input.")
  private String file = "";

  @Option(
      names = "--mode",
      paramLabel = "serial|parallel|any",
      defaultValue = "parallel",
      description = "One device after another, or all at once (default: parallel).")
  private String mode = "parallel";

  @Option(
      names = "--scheme",
      paramLabel = "pkcs1-v1_5|pss",
      defaultValue = "pkcs1-v1_5",
      description = "Signature scheme (default: pkcs1-v1_5).")
  private String scheme = "";

  @Option(
      names = "--hash",
      paramLabel = "sha256|sha384|sha512",
      description = "Hash function (default: sha256, or that of --digest).")
  private String hash = "";

  @Option(
      names = "--key",
      paramLabel = "NAME",
      defaultValue = "main",
      description = "Name of the key (default: main).")
  private String key = "";

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      defaultValue = "60s",
      converter = DurationConverter.Seconds.class,
      description = "How long to wait for the signature (default: 60s; a bare number is seconds).")
  private Duration wait = Duration.ZERO;

  @Option(
      names = "--valid",
      paramLabel = "DURATION",
      defaultValue = "24h",
      converter = DurationConverter.Hours.class,
      description = "Time that approvers have to decide (default: 24h; a bare number is hours).")
  private Duration valid = Duration.ZERO;

  @Option(
      names = "--force",
      description = "Replace an existing signature file that has different content.")
  private boolean force;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "OUT",
      description = "Where to write the signature (default: FILE.sig; '-' is standard output).")
  private String output = "";

  @Override
  public Integer call() throws IOException, InterruptedException {
    SignatureAlgorithm algorithm =
        Algorithms.of(scheme, hash.isEmpty() ? digest.defaultHash() : hash);
    DocumentSource source = digest.source(file);
    Optional<Document> byDigest = digest.document(algorithm);
    if (!List.of("serial", "parallel", "any").contains(mode)) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--mode is serial, parallel or any, got '" + mode + "'");
    }
    if (valid.compareTo(SHORTEST_VALIDITY) < 0
        || valid.toSeconds() > SigningRequest.MAX_VALIDITY_SECONDS) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--valid must be 5 minutes to 400 days, got " + Durations.text(valid));
    }
    evidence.check(mode, !output.isEmpty());
    SignatureOutput target =
        SignatureOutput.of(
            output.isEmpty() ? source.defaultOutput() : output,
            evidence.wanted(),
            force,
            CommandInputs.of(options, source.path()));
    target.signature().apartFromJson(options.json());
    try (Session session = Session.open(options.existing())) {
      RecordSync.refresh(session);
      ExpiryNotice.print(session, options.existing());
      Ring.KeySet keySet = session.key(key);
      Document document =
          byDigest.isPresent() ? byDigest.get() : source.read(List.of(algorithm.hashAlgorithm()));
      String name = digest.isUnnamed() ? "digest" : source.name();
      Requests.Wish wish = new Requests.Wish(document, name, keySet, algorithm, mode, valid);
      target.requireReplaceable(content -> !evidence.later() && isSignature(wish, content));
      Requests requests = session.requests();
      SigningOutcome outcome = sign(session, requests, wish);
      if (outcome instanceof SigningOutcome.Signed signed) {
        deliver(session, wish, signed, target);
        requests.ended(wish);
      }
      return Outcomes.report(
          outcome,
          Requests.printable(wish.name()),
          evidence.later() ? "bundle" : "signature",
          target,
          options.json());
    }
  }

  private SigningOutcome sign(Session session, Requests requests, Requests.Wish wish)
      throws IOException, InterruptedException {
    try {
      return new Signing(
              session.api(), requests, Clock.systemUTC(), new RequestProgress(Console::say))
          .run(wish, wait);
    } catch (ApiException e) {
      if (String.valueOf(e.getMessage()).contains(FIRST_RELEASE_SIZE_REFUSAL)) {
        throw new CommandFailure(
            ExitCode.REFUSED,
            "this ring's coordinator is too old to sign a digest or an empty file: upgrade the"
                + " ring's nodes");
      }
      throw e;
    }
  }

  private static boolean isSignature(Requests.Wish wish, Octets octets) {
    return SignatureVerifier.verify(
        wish.key().modulus(),
        wish.key().publicExponent(),
        wish.algorithm(),
        wish.document().digest(wish.algorithm()),
        octets);
  }

  private void deliver(
      Session session, Requests.Wish wish, SigningOutcome.Signed signed, SignatureOutput target)
      throws InterruptedException {
    boolean delivered = false;
    try {
      if (evidence.later()) {
        target.signature().writePrivately(evidence(session, wish, signed));
      } else {
        target.signature().write(signed.signature(), content -> isSignature(wish, content));
        if (target.evidence().isPresent()) {
          target.evidence().get().writePrivately(evidence(session, wish, signed));
        }
      }
      delivered = true;
    } finally {
      if (!delivered) {
        Console.say(
            "request "
                + signed.view().id()
                + " is signed, but the output could not be written. Run the same command again;"
                + " approvals are kept");
      }
    }
  }

  private static Octets evidence(Session session, Requests.Wish wish, SigningOutcome.Signed signed)
      throws InterruptedException {
    return VerifiedEvidence.fetch(
            session, signed.view().id(), EvidenceFiles.subject(wish.document()), signed.signature())
        .file();
  }
}
