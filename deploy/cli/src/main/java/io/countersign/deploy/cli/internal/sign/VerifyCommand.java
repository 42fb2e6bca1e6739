package io.countersign.deploy.cli.internal.sign;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.EvidenceFiles;
import io.countersign.admin.internal.file.InputFile;
import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.admin.internal.file.SignatureInput;
import io.countersign.client.FormatException;
import io.countersign.client.internal.formats.FormatVerifier;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.options.RingPin;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.deploy.client.Document;
import io.countersign.deploy.client.Requests;
import io.countersign.deploy.review.internal.EvidenceLimits;
import io.countersign.deploy.review.internal.EvidenceText;
import io.countersign.deploy.review.internal.EvidenceView;
import io.countersign.protocol.offline.EvidenceCheck;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.offline.EvidenceReport;
import io.countersign.protocol.offline.Subject;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code countersign verify}: verifies a signature offline, against a public key or with its
 * evidence.
 */
@Command(
    name = "verify",
    description = {
      "Verify a signature offline.",
      "The format, scheme and hash function are detected automatically. A file that holds its own"
          + " signature (a JAR, a JWS, OpenPGP clear text) can be given alone.",
      "With --evidence, the command also checks and shows who requested, approved and"
          + " signed. --ring then names the trusted ring: a local ring, the SHA-256 of its first"
          + " configuration record, or a file with that record.",
      "Example: countersign verify release.jar release.jar.sig --public-key"
          + " release.jar.public.pem",
      "Exit codes: 0 valid; 1 local error; 6 the evidence was altered or is for something"
          + " else; 10 bad signature; 11 signed with another key; 12 incomplete evidence; 13"
          + " something had expired or was revoked at signing time."
    },
    mixinStandardHelpOptions = true)
public final class VerifyCommand implements Callable<Integer> {
  private static final String NAMESPACE = "namespace";

  @Mixin private RingOptions options = new RingOptions();

  @Parameters(
      index = "0",
      paramLabel = "FILE",
      description = "The document; '-' is standard input.")
  private String file = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "SIGNATURE",
      description = "Its signature: raw, base64, hex, or any format of 'sign --as'.")
  private Path signatureFile = Path.of("");

  @Option(
      names = "--namespace",
      paramLabel = "TEXT",
      description = "The namespace that an SSH signature must have, such as git (default: file).")
  private Optional<String> namespace = Optional.empty();

  @Option(
      names = "--public-key",
      paramLabel = "PEM",
      description = "The public key or a certificate: PEM, DER, OpenSSH or JWK.")
  private Path publicKey = Path.of("");

  @Option(
      names = "--evidence",
      paramLabel = "EVIDENCE",
      description = "The evidence file. The public key then comes from the trusted ring (--ring).")
  private Path evidence = Path.of("");

  /** Read only once, because the file may be a pipe. */
  private @Nullable RSAPublicKey givenKey;

  /** Returns the command as picocli makes it from {@code FILE SIGNATURE --public-key PEM}. */
  static VerifyCommand of(String file, Path signatureFile, Path publicKey) {
    VerifyCommand command = new VerifyCommand();
    command.file = file;
    command.signatureFile = signatureFile;
    command.publicKey = publicKey;
    return command;
  }

  @Override
  public Integer call() throws IOException {
    boolean proven = !evidence.toString().isEmpty();
    if (proven != publicKey.toString().isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "give either --public-key PEM or --evidence EVIDENCE with --ring");
    }
    boolean alone = signatureFile.toString().isEmpty();
    Optional<PlainSignature> bare =
        proven || namespace.isPresent() ? Optional.empty() : bareSignature();
    if (bare.isPresent()) {
      try (InputStream document = new DocumentSource(file).open()) {
        Optional<String> algorithm = bare.get().verify(document);
        if (algorithm.isPresent()) {
          return good(algorithm.get());
        }
      }
    }
    Optional<FormatVerifier> verifier = FormatVerifier.of(alone ? Path.of(file) : signatureFile);
    if (namespace.isPresent()
        && verifier.filter(found -> found.format().parameters().contains(NAMESPACE)).isEmpty()) {
      throw new CommandFailure(ExitCode.LOCAL, "--namespace is for SSH signatures: leave it out");
    }
    if (verifier.isPresent() && alone) {
      return inFormat(verifier.get(), Optional.empty(), proven);
    }
    if (verifier.isPresent()) {
      try (InputFile document = InputFile.of(new DocumentSource(file))) {
        return inFormat(verifier.get(), Optional.of(document.path()), proven);
      }
    }
    if (alone) {
      throw new CommandFailure(
          ExitCode.LOCAL, file + " holds no signature of its own: give FILE, then SIGNATURE");
    }
    if (bare.isPresent()) {
      return bad(bare.get());
    }
    return proven ? withEvidence() : withKey();
  }

  /**
   * Returns the signature if its file is as long as the key's modulus, and the document can be read
   * again. It is tried before the formats, which load Bouncy Castle and double the command's time.
   */
  private Optional<PlainSignature> bareSignature() throws IOException {
    return Files.isRegularFile(signatureFile)
            && Files.size(signatureFile) == signatureLength()
            && !file.equals("-")
            && Files.isRegularFile(Path.of(file))
        ? Optional.of(new PlainSignature(givenKey(), Files.readAllBytes(signatureFile)))
        : Optional.empty();
  }

  private RSAPublicKey givenKey() throws IOException {
    if (givenKey == null) {
      givenKey = PublicKeyFile.read(publicKey);
    }
    return givenKey;
  }

  private int signatureLength() throws IOException {
    return (givenKey().getModulus().bitLength() + 7) / 8;
  }

  private int inFormat(FormatVerifier verifier, Optional<Path> document, boolean proven)
      throws IOException {
    try {
      if (proven) {
        Octets pin = RingPin.of(options);
        FormatEvidence found =
            FormatEvidence.check(verifier, document, EvidenceFiles.read(evidence), pin);
        return report(ExitCode.DONE, found.sentence(), Optional.of(found.report()));
      }
      Map<String, String> parameters =
          namespace.map(text -> Map.of(NAMESPACE, text)).orElse(Map.of());
      return report(ExitCode.DONE, verifier.verify(document, givenKey(), parameters));
    } catch (FormatException e) {
      return reported(new CommandFailure(FailureHandler.exit(e), String.valueOf(e.getMessage())));
    } catch (AdminException refused) {
      return reported(refused);
    }
  }

  private int withEvidence() throws IOException {
    Octets pin = RingPin.of(options);
    Document read = EvidenceFiles.document(file);
    Subject document = EvidenceFiles.subject(read);
    try {
      Octets signature = SignatureInput.read(signatureFile, length -> length % 128 == 0);
      EvidenceFile given = EvidenceFiles.read(evidence);
      EvidenceReport found =
          EvidenceFiles.checked(
              () ->
                  EvidenceLimits.require(
                      given,
                      EvidenceCheck.report(given, pin, document, Optional.of(signature)),
                      read.content()));
      return report(
          ExitCode.DONE,
          "good " + found.findings().request().alg() + " signature",
          Optional.of(found));
    } catch (AdminException refused) {
      return reported(refused);
    }
  }

  private int withKey() throws IOException {
    int size = signatureLength();
    try (InputStream document = new DocumentSource(file).open()) {
      Octets bytes = SignatureInput.read(signatureFile, length -> length == size);
      if (bytes.length() != size) {
        return report(
            ExitCode.WRONG_KEY,
            "the signature has %d bytes, one of this key has %d: it was made with another key, or cut"
                .formatted(bytes.length(), size));
      }
      PlainSignature signature = new PlainSignature(givenKey(), bytes.toByteArray());
      Optional<String> algorithm = signature.verify(document);
      return algorithm.isPresent() ? good(algorithm.get()) : bad(signature);
    } catch (AdminException refused) {
      return reported(refused);
    }
  }

  private int good(String algorithm) {
    return report(ExitCode.DONE, "good " + algorithm + " signature");
  }

  private int bad(PlainSignature signature) {
    return report(ExitCode.BAD_SIGNATURE, "bad signature: " + whyBad(signature));
  }

  private static String whyBad(PlainSignature signature) {
    return signature
        .brokenHash()
        .map(hash -> "this key made it with " + hash + ", which is not accepted: ask for SHA-256")
        .orElse("the document or the signature was changed, or another key made it");
  }

  /** Prints a failed verification as the command's result. Local errors are rethrown. */
  private int reported(AdminException refused) {
    if (FailureHandler.exit(refused) == ExitCode.LOCAL) {
      throw refused;
    }
    return report(FailureHandler.exit(refused), String.valueOf(refused.getMessage()));
  }

  private int report(ExitCode exit, String sentence) {
    return report(exit, sentence, Optional.empty());
  }

  private int report(ExitCode exit, String sentence, Optional<EvidenceReport> found) {
    if (options.json()) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("exit", exit.code());
      result.put("good", exit == ExitCode.DONE);
      result.put("detail", sentence);
      found.ifPresent(all -> result.put("evidence", EvidenceView.of(all)));
      Console.json(result);
    } else {
      Console.print(
          Requests.printable(file.replace('/', '\u2215')).replace('\u2215', '/') + ": " + sentence);
      found.map(EvidenceText::lines).orElse(List.of()).forEach(line -> Console.print("  " + line));
    }
    return exit.code();
  }
}
