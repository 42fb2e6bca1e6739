package io.countersign.deploy.cli.internal.sign;

import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.client.FileFormat;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/** The options of {@code sign} that choose a signature format and configure it. */
final class FormatArguments {
  @Option(
      names = "--as",
      paramLabel = "FORMAT",
      description =
          "Write cms, jws, jar, rpm, authenticode, openpgp, openpgp-clear, sshsig, sigstore, dsse, cosign or minisign (default: a raw"
              + " signature).")
  private Optional<String> format = Optional.empty();

  @Option(
      names = "--certificate",
      paramLabel = "CHAIN",
      description =
          "With cms, jar, authenticode or jws: the key's certificate, followed by its issuers.")
  private Optional<Path> certificate = Optional.empty();

  @Option(names = "--pem", description = "With cms: write PEM instead of DER.")
  private boolean pem;

  @Option(
      names = "--no-attributes",
      description = "With cms: no signed attributes or certificates, as a kernel module needs.")
  private boolean noAttributes;

  @Option(
      names = "--description",
      paramLabel = "TEXT",
      description = "With authenticode: the program's name in Windows' prompts.")
  private Optional<String> description = Optional.empty();

  @Option(
      names = "--timestamp-url",
      paramLabel = "URL",
      description = "With cms, jar or authenticode: add a time stamp from this RFC 3161 authority.")
  private Optional<String> timestampUrl = Optional.empty();

  @Option(
      names = "--typ",
      paramLabel = "TYPE",
      description = "With jws: the header's typ. With JWT, the file holds the claims.")
  private Optional<String> typ = Optional.empty();

  @Option(
      names = "--add-signature",
      description = "With jar or authenticode: sign a file that is already signed.")
  private boolean addSignature;

  @Option(names = "--binary", description = "With openpgp: no ASCII armor.")
  private boolean binary;

  @Option(names = "--bundle", description = "With dsse: write a sigstore bundle, as cosign 3 uses.")
  private boolean bundle;

  @Option(
      names = "--namespace",
      paramLabel = "TEXT",
      description = "With sshsig: the signature's namespace, such as git (default: file).")
  private Optional<String> namespace = Optional.empty();

  @Option(
      names = "--trusted-comment",
      paramLabel = "TEXT",
      description = "With minisign: the signed comment (default: the time and the file's name).")
  private Optional<String> trustedComment = Optional.empty();

  /** Returns the files that these options name. */
  List<Path> inputs() {
    return certificate.stream().toList();
  }

  /** Returns the format, or empty for a raw signature. */
  Optional<FileFormat> format(SignatureAlgorithm algorithm) throws IOException {
    Map<String, String> given = new TreeMap<>();
    timestampUrl.ifPresent(url -> given.put(FormatOptions.TIMESTAMP_URL, url));
    description.ifPresent(text -> given.put("description", text));
    typ.ifPresent(type -> given.put("typ", type));
    namespace.ifPresent(text -> given.put("namespace", text));
    trustedComment.ifPresent(text -> given.put(Prepared.COMMENT, text));
    Map.of(
            "pem",
            pem,
            "no-attributes",
            noAttributes,
            "add-signature",
            addSignature,
            "binary",
            binary,
            "bundle",
            bundle)
        .forEach((flag, set) -> {
          if (set) {
            given.put(flag, "true");
          }
        });
    if (format.isEmpty()) {
      if (certificate.isPresent() || !given.isEmpty()) {
        throw new CommandFailure(
            ExitCode.LOCAL,
            "--%s needs a format: add --as FORMAT"
                .formatted(given.keySet().stream().findFirst().orElse(FormatOptions.CERTIFICATE)));
      }
      return Optional.empty();
    }
    FileFormat plain = new FileFormat(format.get(), algorithm, List.of(), given);
    return Optional.of(
        certificate.isPresent()
            ? plain.withCertificates(DocumentSource.filePath(certificate.get().toString()))
            : plain);
  }
}
