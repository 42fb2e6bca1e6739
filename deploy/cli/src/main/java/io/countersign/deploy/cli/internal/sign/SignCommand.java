package io.countersign.deploy.cli.internal.sign;

import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.InputFile;
import io.countersign.admin.internal.file.SignatureOutput;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.admin.internal.signing.FileJob;
import io.countersign.admin.internal.signing.FormatJob;
import io.countersign.admin.internal.signing.JobSigning;
import io.countersign.admin.internal.signing.ListSigning;
import io.countersign.admin.internal.signing.ListedFiles;
import io.countersign.admin.internal.signing.RawJob;
import io.countersign.admin.internal.signing.RawSigning;
import io.countersign.admin.internal.signing.SeveralFiles;
import io.countersign.admin.internal.signing.SignatureTargets;
import io.countersign.admin.internal.signing.SigningInputs;
import io.countersign.admin.internal.signing.SigningList;
import io.countersign.client.FileFormat;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Deadline;
import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.formats.FormatSigner;
import io.countersign.client.internal.formats.RawSubject;
import io.countersign.client.internal.minisign.MinisignFormat;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.admin.ExpiryNotice;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.options.Algorithms;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.PlainArguments;
import io.countersign.deploy.cli.internal.options.PlainCommand;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.client.internal.RequestSpecs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import io.countersign.protocol.internal.policy.SigningRule;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code countersign sign}: hashes documents, submits a signing request, waits for the signatures
 * and writes them.
 */
@Writes({DefaultOutput.SIGNATURE, DefaultOutput.SIGNED_COPY, DefaultOutput.EVIDENCE})
@Command(
    name = "sign",
    description = {
      "Sign files.",
      "The result is FILE.sig, an ordinary RSA or Ed25519 signature, or the format that --as names. If FILE"
          + " is '-', the command signs standard input and writes to standard output. Several"
          + " files are one batch, which each approver approves once.",
      "Repeating an unfinished command resumes the same request. A format or a batch keeps it in"
          + " OUTPUT.pending, with which any machine of the same requester can finish. A raw"
          + " signature can be fetched with 'countersign request download ID'.",
      "Example: countersign sign release.jar --as jar --certificate chain.pem",
      "Exit codes: 0 signed; 1 local error; 2 remote error; 3 refused; 4 pending (the id"
          + " is printed; repeat the command later); 5 cannot succeed at present (the request"
          + " stays open); 6 the answer is not a signature of this file, or the file"
          + " changed since the request."
    },
    mixinStandardHelpOptions = true)
public final class SignCommand implements PlainCommand {
  private static final List<String> WITH_LIST =
      List.of(
          "--list",
          "--ring",
          "--home",
          "--non-interactive",
          "--format",
          "--connection",
          "--oidc-token-file",
          "--note",
          "--mode",
          "--wait",
          "--valid-for",
          "--evidence",
          "--force");

  @Mixin private RingOptions options = new RingOptions();

  @Mixin private EvidenceOptions evidence = new EvidenceOptions();

  @Mixin private DigestOptions digest = new DigestOptions();

  @Mixin private FormatArguments formats = new FormatArguments();

  @Mixin private RequestOptions request = new RequestOptions();
  @Mixin private OidcOptions oidc = new OidcOptions();

  @Parameters(
      arity = "0..*",
      paramLabel = "FILE",
      description = "The files to sign; '-' is standard input.")
  private List<String> files = new ArrayList<>();

  @Option(
      names = "--list",
      paramLabel = "LIST",
      description =
          "Sign a whole release, with evidence and one approval. LIST names its files, formats and keys.")
  private Optional<Path> list = Optional.empty();

  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--scheme",
      paramLabel = "pkcs1-v1_5|pss",
      description = "Signature scheme (default: pkcs1-v1_5).")
  private String scheme = "pkcs1-v1_5";

  @Option(
      names = "--hash",
      paramLabel = "sha256|sha384|sha512",
      description = "Hash function (default: sha256, or that of --digest).")
  private String hash = "";

  @Option(
      names = "--key",
      paramLabel = "NAME",
      description =
          "Name of the key (default: main, or else the only key for the format, or the only document key).")
  private Optional<String> namedKey = Optional.empty();

  private String key = SigningSession.MAIN_KEY;

  @Option(
      names = "--force",
      description =
          "Replace an existing signature file that has different content. A finished list is not signed again.")
  private boolean force;

  @Option(
      names = "--or-cancel",
      description =
          "For a tool's hook, which cannot resume: cancel the request if the wait ends (exit 3), and one that an earlier run left for this output and other input.")
  private boolean orCancel;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "OUT",
      description =
          "Where to write the signature (default: FILE.sig, or the format's usual name; '-' is"
              + " standard output). DIRECTORY/ takes the results of several files, and signed copies keep their names there.")
  private String output = "";

  @Override
  public void take(PlainArguments arguments) {
    options.take(arguments);
    evidence.take(arguments);
    request.take(arguments);
    namedKey = arguments.value("--key");
    force = arguments.flag("--force");
    Optional<String> named = arguments.value("--output");
    output = (named.isPresent() ? named : arguments.value("-o")).orElse(output);
    files = arguments.operands();
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.defaultToOnlyRing();
    if (list.isPresent()) {
      return signList(list.get());
    }
    SignatureAlgorithm algorithm =
        Algorithms.of(scheme, hash.isEmpty() ? digest.defaultHash() : hash);
    Optional<FileFormat> format = formats.format(algorithm);
    files = new SigningInputs(destinations(), format).among(files, Console::say);
    DocumentSource source = digest.source(files.isEmpty() ? "" : files.get(0));
    Optional<Document> byDigest = digest.document(algorithm);
    SigningOptions signing = request.signing();
    evidence.check(signing.mode(), !output.isEmpty());
    if (orCancel && (files.size() > 1 || evidence.later())) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--or-cancel is for one file, without --combine later");
    }
    if (format.isEmpty()
        && files.size() < 2
        && !orCancel
        && signing.grant().isEmpty()
        && !oidc.isGiven()) {
      return signRaw(source, byDigest, algorithm, signing);
    }
    if (evidence.later()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--combine later is for one raw signature, without --as, --grant or --connection");
    }
    if (format.isPresent() && byDigest.isPresent()) {
      throw new CommandFailure(ExitCode.LOCAL, "--as needs the file itself, not --digest");
    }
    if (files.size() > 1
        && format.filter(one -> one.name().equalsIgnoreCase(MinisignFormat.NAME)).isPresent()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "minisign takes two requests for a file, so it has no batches: name one file");
    }
    List<DocumentSource> sources =
        files.size() < 2 ? List.of(source) : files.stream().map(DocumentSource::new).toList();
    List<Path> inputs =
        CommandInputs.of(
            options, Stream.concat(formats.inputs().stream(), oidc.inputs()).toArray(Path[]::new));
    List<SignatureOutput> targets = destinations().of(sources, format, inputs);
    targets.forEach(target -> target.signature().apartFromJson(options.json()));
    FormatGroup group =
        format
            .flatMap(one -> FormatGroup.of(one.name().toLowerCase(Locale.ROOT), Map.of()))
            .orElse(FormatGroup.RAW);
    try (SigningSession session =
        oidc.isGiven()
            ? oidc.open(ring -> keyOfJob(ring, group), request)
            : Session.current(options.existing(), Console::say, request.patience())) {
      if (session instanceof Session own) {
        ExpiryNotice.print(own, options.existing());
      }
      Ring.KeySet keySet = chooseKey(session, group);
      algorithm = fitted(algorithm, keySet);
      Optional<FormatSigner> signer = signer(session, format);
      if (sources.size() > 1) {
        List<FileJob> jobs = new ArrayList<>();
        for (int i = 0; i < sources.size(); i++) {
          DocumentSource one = sources.get(i);
          jobs.add(
              signer.isPresent()
                  ? new FormatJob(
                      session, one.argument(), signer.get(), one.path(), targets.get(i), i == 0)
                  : rawJob(session, keySet, one, algorithm, targets.get(i)));
        }
        return SeveralFilesReport.print(
            new SeveralFiles(session, key, jobs, signing, request.waitTime()).sign(),
            options.json());
      }
      if (signer.isEmpty()) {
        return signOne(session, rawJob(session, keySet, source, algorithm, targets.get(0)));
      }
      try (InputFile input = InputFile.of(source)) {
        return signOne(
            session,
            new FormatJob(
                session, source.argument(), signer.get(), input.path(), targets.get(0), true));
      }
    }
  }

  private SignatureTargets destinations() {
    return new SignatureTargets(output, evidence.wanted(), force);
  }

  private int signList(Path file) throws IOException, InterruptedException {
    Optional<String> extra =
        Stream.concat(
                files.stream(),
                Objects.requireNonNull(spec)
                    .commandLine()
                    .getParseResult()
                    .matchedOptions()
                    .stream()
                    .map(option -> option.longestName())
                    .filter(name -> !WITH_LIST.contains(name)))
            .findFirst();
    if (extra.isPresent()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "the list says what is signed, and how: leave out " + extra.get());
    }
    SigningOptions signing = request.signing();
    ListedFiles listed = ListedFiles.of(SigningList.read(file));
    List<Path> inputs = CommandInputs.of(options, oidc.inputs().toArray(Path[]::new));
    try (SigningSession session =
        oidc.openForKeys(listed.byKey().keySet(), options, request.patience())) {
      if (session instanceof Session own) {
        ExpiryNotice.print(own, options.existing());
      }
      ListSigning release = new ListSigning(session, listed, signing, force, inputs);
      return ListReport.signed(listed, release.run(request.waitTime()), options.json());
    }
  }

  private Optional<FormatSigner> signer(SigningSession session, Optional<FileFormat> format)
      throws IOException, InterruptedException {
    if (format.isEmpty()) {
      return Optional.empty();
    }
    FormatSigner signer =
        new FormatSigner(session.access(), key, format.get(), InstantSource.system());
    signer.requireBeforeAsking(Console::say);
    return Optional.of(signer);
  }

  private String keyOfJob(Ring ring, FormatGroup group) {
    return namedKey
        .or(() -> SigningSession.defaultKey(ring, group))
        .orElse(SigningSession.MAIN_KEY);
  }

  private Ring.KeySet chooseKey(SigningSession session, FormatGroup group) {
    key =
        oidc.isGiven()
            ? keyOfJob(session.ring(), group)
            : namedKey.orElseGet(() -> session.defaultKey(group));
    if (namedKey.isEmpty() && session.ring().key(key).isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "ring %s has no key '%s'; it has %s. Name one with --key, or its format with --as"
              .formatted(
                  session.ring().name(),
                  key,
                  session.ring().keys().stream().map(Ring.KeySet::name).toList()));
    }
    return session.signingKey(key);
  }

  /** Returns the algorithm for the key's type, and refuses options that only RSA has. */
  private SignatureAlgorithm fitted(SignatureAlgorithm typed, Ring.KeySet keySet) {
    return switch (KeyType.of(keySet)) {
      case RSA -> typed;
      case ED25519 -> ed25519(typed);
    };
  }

  private SignatureAlgorithm ed25519(SignatureAlgorithm typed) {
    if (digest.isGiven()) {
      throw new CommandFailure(ExitCode.REFUSED, SigningRule.needsMessage(key));
    }
    if (typed.isPss()
        || (!hash.isEmpty() && typed != SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512)) {
      throw new CommandFailure(
          ExitCode.LOCAL, "key " + key + " is an Ed25519 key: leave out --scheme and --hash");
    }
    return SignatureAlgorithm.ED25519;
  }

  private FileJob rawJob(
      SigningSession session,
      Ring.KeySet keySet,
      DocumentSource source,
      SignatureAlgorithm algorithm,
      SignatureOutput target)
      throws IOException {
    Document read =
        digest.isGiven()
            ? digest.document(algorithm).orElseThrow()
            : RawJob.read(source, keySet.record(), algorithm);
    ToBeSigned document =
        RawJob.toBeSigned(session.ring(), keySet, name(source), read, algorithm, files.size() < 2);
    return new RawJob(session, key, source.argument(), document, target).rereading(source);
  }

  private String name(DocumentSource source) throws IOException {
    return digest.isUnnamed() ? "digest" : source.name();
  }

  private int signOne(SigningSession session, FileJob job)
      throws IOException, InterruptedException {
    job.retryUntil(Deadline.after(request.waitTime()));
    job.requireWritable(JobSigning.isPending(job.target().signature()));
    Reply reply =
        new JobSigning(session, request.signing(), request.waitTime(), orCancel)
            .run(key, job.target().signature(), job);
    return Outcomes.report(reply, "signature", job.target(), options.json());
  }

  /**
   * Signs one document. Its request is kept in the requester's directory, not in a pending file.
   */
  private int signRaw(
      DocumentSource source,
      Optional<Document> byDigest,
      SignatureAlgorithm algorithm,
      SigningOptions signing)
      throws IOException, InterruptedException {
    SignatureOutput target =
        destinations().of(List.of(source), Optional.empty(), CommandInputs.of(options)).get(0);
    target.signature().apartFromJson(options.json());
    try (Session session = Session.current(options.existing(), Console::say, request.patience())) {
      ExpiryNotice.print(session, options.existing());
      Ring.KeySet keySet = chooseKey(session, FormatGroup.RAW);
      algorithm = fitted(algorithm, keySet);
      Document document =
          byDigest.isPresent() ? byDigest.get() : RawJob.read(source, keySet.record(), algorithm);
      PendingRequests.Spec spec =
          RequestSpecs.of(
                  document, name(source), keySet, algorithm, signing.mode(), signing.validity())
              .withNote(signing.note())
              .withSubject(
                  RawSubject.of(name(source), algorithm, document.size(), document.digests()));
      Reply outcome =
          new RawSigning(session, spec, target, evidence.later()).run(request.waitTime());
      return Outcomes.report(
          outcome,
          PendingRequests.printable(spec.name()),
          evidence.later() ? "bundle" : "signature",
          target,
          options.json());
    }
  }
}
