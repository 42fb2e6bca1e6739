package io.countersign.deploy.cli.internal.ca;

import io.countersign.admin.internal.file.Leftovers;
import io.countersign.admin.internal.signing.ca.CertificateFiles;
import io.countersign.admin.internal.signing.ca.CertificateSearch;
import io.countersign.admin.internal.signing.ca.SshRevocations;
import io.countersign.admin.internal.signing.ca.UnknownSshSerials;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.RevocationReason;
import io.countersign.client.ca.internal.Searches;
import io.countersign.client.ca.internal.SerialLookup;
import io.countersign.client.ca.internal.Serials;
import io.countersign.deploy.cli.internal.options.DefaultOutput;
import io.countersign.deploy.cli.internal.options.Writes;
import io.countersign.deploy.cli.internal.terminal.Console;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign ca revoke}. */
@Writes(DefaultOutput.REVOCATION_LIST)
@Command(
    name = "revoke",
    description = {
      "Revoke certificates, by signing the next CRL.",
      "Name them by file or serial number, or revoke the unexpired ones that a search finds, as in 'ca list'.",
      "Example: countersign ca revoke www.pem --key ca --reason key-compromise -o ca.crl"
    },
    mixinStandardHelpOptions = true)
final class CaRevokeCommand implements Callable<Integer> {
  @Mixin private CaOptions options = new CaOptions();

  @Mixin private CrlOutput output = new CrlOutput();

  @Mixin private SearchOptions search = new SearchOptions();

  @Parameters(
      arity = "0..*",
      paramLabel = "FILE",
      description =
          "Certificates in PEM, DER or PKCS#7. Issuers that come with one in its file are left out.")
  private List<Path> files = new ArrayList<>();

  @Option(
      names = "--serial",
      paramLabel = "HEX",
      description = "A serial number. A long one of this CA may also be decimal. May be repeated.")
  private List<String> serials = new ArrayList<>();

  @Option(
      names = "--serials",
      paramLabel = "FILE",
      description = "A file with one serial number on each line.")
  private List<Path> serialFiles = new ArrayList<>();

  @Option(
      names = "--reason",
      paramLabel = "REASON",
      converter = Labels.Reasons.class,
      description =
          "One of unspecified (the default), key-compromise, ca-compromise, affiliation-changed,"
              + " superseded, cessation-of-operation and privilege-withdrawn.")
  private RevocationReason reason = RevocationReason.UNSPECIFIED;

  @Option(
      names = "--allow-unknown",
      description = "Accept serial numbers of which the ring has no certificate.")
  private boolean allowUnknown;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (search.isGiven()) {
      return revokeFound();
    }
    files = Leftovers.without(files, Leftovers::isPending);
    if (output.isSsh()) {
      return revokeSsh();
    }
    List<X509Certificate> certificates = CertificateFiles.subjects(files);
    List<Serials.Typed> typed = new ArrayList<>(serials.stream().map(Serials::typed).toList());
    for (Path file : serialFiles) {
      typed.addAll(Serials.read(file));
    }
    List<Path> inputs = new ArrayList<>(files);
    inputs.addAll(serialFiles);
    try (CertificateAuthority ca = options.open(output.patience())) {
      List<BigInteger> numbers = SerialLookup.resolve(ca, typed, allowUnknown, Console::say);
      return output.sign(
          options,
          ca,
          inputs,
          crl -> ca.revoke(certificates, numbers, reason, crl.withAllowUnknown(allowUnknown)));
    }
  }

  private int revokeFound() throws IOException, InterruptedException {
    if (!(files.isEmpty() && serials.isEmpty() && serialFiles.isEmpty())) {
      throw new IllegalArgumentException(
          "give either certificates and serial numbers, or the options of a search");
    }
    CertificateSearch wanted = search.search(output.isSsh(), options);
    try (CertificateAuthority ca = options.open(output.patience())) {
      options.warnIfIncomplete(ca);
      List<BigInteger> found =
          wanted.toRevoke(Searches.of(ca).inventory(), Instant.now(), Console::say);
      return output.sign(
          options,
          ca,
          List.of(),
          crl -> Searches.of(ca).revokeFound(wanted.identity(), found, reason, crl));
    }
  }

  private int revokeSsh() throws IOException, InterruptedException {
    SshRevocations revoked = new SshRevocations();
    serials.forEach(revoked::addSerials);
    for (Path file : serialFiles) {
      revoked.addSerialsIn(file);
    }
    List<BigInteger> typed = revoked.serials();
    for (Path file : files) {
      revoked.addCertificate(file, options.publicKey());
    }
    List<BigInteger> numbers = revoked.serials();
    try (CertificateAuthority ca = options.open(output.patience())) {
      if (!allowUnknown) {
        UnknownSshSerials.check(Searches.of(ca).inventory(), typed);
      }
      return output.signKrl(
          options,
          Stream.concat(files.stream(), serialFiles.stream()).toList(),
          revoked.ids(),
          crl ->
              numbers.isEmpty() && !revoked.ids().isEmpty()
                  ? ca.crl(crl)
                  : ca.revoke(List.of(), numbers, reason, crl.withAllowUnknown(true)));
    }
  }
}
